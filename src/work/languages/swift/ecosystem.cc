// Swift with its package manager.
#include "languages/ecosystem.h"

namespace ez::languages::swift {
namespace {

std::optional<Project> detect_swift(const FileTree& folder) {
  if (!folder.has("Package.swift")) return std::nullopt;
  Project out = tested_by("Swift", "Package.swift", "swift", {"swift test"});
  if (!folder.says("Package.swift", "testTarget")) out.evidence = Evidence::kSources;
  return out;
}

}  // namespace

std::vector<Ecosystem> ecosystems() {
  Ecosystem out;
  out.commands = command_rules();
  out.detect = detect_swift;
  return {out};
}

}  // namespace ez::languages::swift
