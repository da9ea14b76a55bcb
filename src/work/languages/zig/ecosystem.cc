// Zig with its build system.
#include "languages/ecosystem.h"

namespace ez::languages::zig {
namespace {

std::optional<Project> detect_zig(const FileTree& folder) {
  if (!folder.has("build.zig")) return std::nullopt;
  Project out = tested_by("Zig", "build.zig", "zig", {"zig build test"});
  out.network = false;
  if (!folder.says("build.zig", "\"test\"")) out.evidence = Evidence::kSources;
  return out;
}

}  // namespace

std::vector<Ecosystem> ecosystems() {
  Ecosystem out;
  out.commands = command_rules();
  out.detect = detect_zig;
  out.programs = "zig";
  out.installations = {{"lib/std/std.zig", "zig lib"}};
  return {out};
}

}  // namespace ez::languages::zig
