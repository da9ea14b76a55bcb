// One command, read by the tables of all ecosystems (languages/commands.h). Pure.
#pragma once

#include "languages/ecosystem.h"

namespace ez::project {

// A command in pieces. Those before `tool` are empty or end with their separator.
struct ToolLine {
  std::string variables{};  // "A=b "
  std::string launchers{};  // with the folder of the program: "php vendor/bin/"
  std::string tool{};       // with its arguments
  std::string path{};       // of the program, as it was written
  bool changed = false;     // it differs from what was written
};

struct KnownTool {
  languages::ToolRole role;
  const languages::Ecosystem* ecosystem;  // for an unknown tool, that of any language
};

// Without wrappers, shards, and options whose values are unknown.
[[nodiscard]] ToolLine split_tool_line(std::string line);
// Also applies the ecosystem's changes to a check.
[[nodiscard]] KnownTool identify_tool(ToolLine& line);
// Browser tests whose settings take the Chromium that a sandbox names, and so can run there.
[[nodiscard]] bool uses_system_browser(const KnownTool& tool, const ToolLine& line,
                                       const languages::FileTree& top, const std::string& folder);
// Why it cannot run in a sandbox; empty: it can.
[[nodiscard]] std::string_view need_of(languages::ToolRole role);
[[nodiscard]] std::string_view need_of_line(const std::string& line);
[[nodiscard]] bool has_unknown_value(std::string_view text);
// Equal for commands that check the same: the tool with its files and filters, without other options.
[[nodiscard]] std::string tool_identity(const languages::FileTree& top, const std::string& folder,
                                        const std::string& tool);

[[nodiscard]] inline bool is_check(languages::ToolRole role) { return role <= languages::ToolRole::kCompile; }
[[nodiscard]] inline const languages::Ecosystem* any_ecosystem() {
  return &languages::all_ecosystems().back();
}

}  // namespace ez::project
