// The versions of tools that a tree asks for, and those that version managers have installed. It reads the
// managers' folders and settings, and never runs them. Thread-safe.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "languages/toolchain.h"
#include "sandbox/tool_chains.h"

namespace ez::agents {

using languages::entries_of_folder;
using languages::head_of_file;
using languages::is_program_file;
using languages::own_variable;
using languages::real_path_of;

[[nodiscard]] const std::vector<languages::ManagedTool>& managed_tools();

// The names of the files that version_wishes() reads.
[[nodiscard]] const std::vector<std::string>& version_file_names();
// At most one for each tool.
[[nodiscard]] std::vector<VersionWish> version_wishes(const TreeReader& tree);

// The folders of PATH, where those of shims and proxies are replaced by the folders of the versions that the
// managers use outside of any project.
[[nodiscard]] std::vector<std::filesystem::path> folders_of_path();
// Whether that file only asks a manager, which cannot work in a sandbox.
[[nodiscard]] bool is_manager_proxy(const std::filesystem::path& program);
// The folder of one version, in which a manager has put that file; empty: no manager has.
[[nodiscard]] std::filesystem::path managed_folder_of(const std::filesystem::path& file);
// The interpreters among which that program chooses by itself, the newest first.
[[nodiscard]] std::vector<std::filesystem::path> interpreters_of(std::string_view program);

struct VersionChoice {
  std::filesystem::path program;  // empty: the tool is not installed at all
  bool fits = false;              // false: it is the nearest version, or else `usual`
};
// `usual`: the program that is used when nothing is asked for; may be empty.
[[nodiscard]] VersionChoice choose_version(const VersionWish& wish, const std::filesystem::path& usual);
// "22.3.0", of a compiler or interpreter, which is run once to tell. Empty: unknown, or another program.
[[nodiscard]] std::string version_of_program(const std::filesystem::path& program);

[[nodiscard]] std::vector<std::string> words_between(std::string_view text, std::string_view separators);

}  // namespace ez::agents
