// A folder of shell scripts.
#include "languages/ecosystem.h"

namespace ez::languages::shell {
namespace {

std::optional<Project> detect_scripts(const FileTree& folder) {
  if (folder.files("", ".sh").empty()) return std::nullopt;
  Project out;
  out.language = "shell";
  out.known_by = "*.sh";
  out.programs = {"bash"};
  return out;  // without tests: the syntax of scripts says nothing about a change
}

}  // namespace

std::vector<Ecosystem> ecosystems() {
  Ecosystem out;
  out.commands = command_rules();
  out.detect = detect_scripts;
  out.linter_settings = ".shellcheckrc";
  return {out};
}

}  // namespace ez::languages::shell
