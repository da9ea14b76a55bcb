// What an ecosystem answers about a folder: how it is tested, installed and started. Pure.
#pragma once

#include <optional>
#include <utility>
#include "languages/file_tree.h"

namespace ez::languages {

// How sure it is that the tests of a folder are those of one ecosystem.
enum class Evidence {
  kTools,  // its files may only configure tools for a project in another language
  kSources,
  kTests,
};

struct Project {
  std::string language;               // "Python"; empty: none that is known
  std::string known_by;               // the file that tells it: "pyproject.toml"
  std::string manager;                // of packages: "pnpm"; empty: none
  std::vector<std::string> test;      // lines of a script that runs the tests; empty: there are none
  std::string test_name;              // the one to tell people: "pnpm test"
  bool network = false;               // packages are installed first
  bool passes_empty = false;          // the last line of `test` may end with 0 when it finds no test
  bool only_builds = false;           // there are no test files, and `test` builds the project
  std::vector<std::string> programs;  // that the tests need, the one that starts them first: "cargo"
  // The same tests as a check, which has no network.
  std::string verify;
  std::vector<std::string> setup;  // lines that install what it needs; empty: a worker finds that itself
  std::string registry;            // the ecosystems that they ask: "npm"
  Evidence evidence = Evidence::kTools;
  bool tests_at_top = false;  // without a manifest; a project two folders down is then one of its tools

  // Empty when it has no tests.
  [[nodiscard]] std::string check() const { return test.empty() ? "" : verify; }
};

// The last of `lines` runs the tests, with `program`.
[[nodiscard]] Project tested_by(const char* language, const std::string& known_by, const char* program,
                                std::vector<std::string> lines);
// All lines of the tests but the last install packages from that registry.
[[nodiscard]] Project installed_from(const char* registry, Project project);

struct InstallPlace {
  FileTree files;
  std::function<bool(std::string_view)> has_program;
  std::string_view commands;      // that will run in the tree
  bool installed_at_top = false;  // the top of the tree has an installer of the same ecosystem
  std::string steps{};            // of the parts in this folder, with the scripts that they call
  // The scripts of the CI's jobs in this folder, one text for each job. Set when there are steps.
  std::function<std::vector<std::string>()> ci_jobs{};
  bool has_packages = false;  // the person's checkout has some installed
  bool only_tools = false;    // the folder has no project of this ecosystem, but its steps may need its tools
};

// How a project is installed again beside the packages of an earlier setup.
struct Renewal {
  std::string command;                 // fails if those packages do not serve; empty: there is no such way
  std::vector<std::string> folders{};  // of the tree, that hold them
  // Files of the key, each with the part of it that decides the packages.
  std::vector<std::pair<std::string, std::string>> manifests{};
};

struct Installer {
  std::string file;     // that asks for it
  bool locked = false;  // the file stands for itself, also inside another project of its language
  std::string program{};
  std::string network{};  // registries (config/network_list.h) or hosts, with commas between them
  std::string title{};
  std::string setup{};             // one shell command
  std::string build{};             // a script for afterwards that fills the caches of build tools
  bool leaves_programs = false;    // `build` does, in the tree
  std::vector<std::string> key{};  // more files that decide what is installed
  std::vector<std::pair<std::string, std::string>> offline{};  // variables of later commands
  Renewal renewal{};
  std::string
      package_folder{};  // that `setup` fills; it begins with a slash if it is below the top of the tree
  std::string with_packages{};  // what is left of `setup` when a checkout's packages are there already
};

// A shell command that runs `command`, and on failure says that `what` could not be installed and goes on.
[[nodiscard]] std::string or_pass_over(const std::string& command, const std::string& what);

// For `Installer::build`: removes a cache that holds a second copy of each package, unless the commands match
// `installs` and so need it.
[[nodiscard]] std::string without_cache(const InstallPlace& place, const char* installs, const char* paths);

struct ProductGuess {
  std::string run;        // a shell script that listens on $PORT, or on a port of its own
  std::string by;         // the file that says so
  std::string seed = "";  // runs before the first start
  bool is_frontend = false;
  std::string join_options = "";  // of a frontend: how `ez-join` connects it to a backend
};

// Paths that need no quotes, without tests and examples; those nearest to the top first. `extensions` is a
// pattern.
[[nodiscard]] std::vector<std::string> product_sources(const FileTree& folder, const std::string& extensions);
[[nodiscard]] std::string procfile_command(const FileTree& folder, const std::string& process);
[[nodiscard]] std::optional<ProductGuess> procfile_product(const FileTree& folder);
// The `web` of a Procfile that starts a program which the platform has compiled, with `command` in its place.
[[nodiscard]] std::optional<ProductGuess> compiled_in_procfile(const FileTree& folder,
                                                               const std::string& program_pattern,
                                                               const std::string& command);

}  // namespace ez::languages
