// How the programs of an ecosystem are installed on a machine; sandbox/tool_chains.h finds them by it.
//
// Threads: any.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

namespace ez::languages {

using Paths = std::vector<std::filesystem::path>;

// A program of which a tree may ask for a version.
struct ManagedTool {
  std::string_view program;
  std::string_view names;            // in asdf, mise and SDKMAN
  std::string_view version_option;   // empty: it is not asked
  std::size_t series;                // so many numbers of a version decide about compatibility
  std::string_view version_files{};  // at the top of a tree
  Paths (*stores)() = nullptr;       // of its own version managers: each has a folder for each version
  // What a version file asks for; without it, or if it answers nothing, the first line counts.
  std::string (*version_in_file)(std::string_view text) = nullptr;
  std::string (*resolve_alias)(std::string version) = nullptr;
  std::string_view same_version{};           // programs that come with it, and have its version
  std::string_view bound{};                  // programs that work only with the installation that they lie in
  std::string_view home_variable{};          // names its installation, for programs that prefer that to PATH
  std::string_view ci_action{}, ci_input{};  // with which a CI sets a version up
  std::string_view range_file{}, range_setting{};  // where a manifest says which versions will do
  std::string_view conda_package{};
};

// Settings that may hold credentials must be in none of the parts.
struct InstallationKind {
  std::string_view mark;   // below its top; a star is allowed at the end
  std::string_view parts;  // that are shown
};

// What a version manager runs outside of any project.
struct DefaultVersion {
  std::filesystem::path store;
  std::string version;
};

// Shell commands that have to run before a program, and the files that they need.
struct ToolPrelude {
  std::string script;
  Paths shown;
};

// None of these fails: what is absent is empty.
[[nodiscard]] std::string own_variable(const char* name);
[[nodiscard]] std::filesystem::path real_path_of(const std::filesystem::path& path);
[[nodiscard]] bool is_program_file(const std::filesystem::path& path);
[[nodiscard]] std::string head_of_file(const std::filesystem::path& path);
[[nodiscard]] std::vector<std::filesystem::path> entries_of_folder(const std::filesystem::path& folder);
[[nodiscard]] bool is_present(const std::filesystem::path& path);
// A relative `usual` is below the home folder.
[[nodiscard]] std::filesystem::path folder_named_by(const char* variable, const std::filesystem::path& usual);
[[nodiscard]] std::filesystem::path user_data_folder();
// The folders of the version managers whose shims are on PATH.
[[nodiscard]] Paths roots_of_shims();
[[nodiscard]] std::vector<std::string> lines_without_comments(std::string_view text);

}  // namespace ez::languages
