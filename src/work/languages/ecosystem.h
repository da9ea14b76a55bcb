// All that ez knows of an ecosystem beside its syntax (docs/contributing/languages.md). Every member may be
// left out. A list is one text with blanks between its entries; a pattern is a regular expression of RE2.
//
// Threads: any.
#pragma once

#include "languages/checkout.h"
#include "languages/commands.h"
#include "languages/dependencies.h"
#include "languages/manifests.h"
#include "languages/mutants.h"
#include "languages/projects.h"
#include "languages/runners.h"
#include "languages/toolchain.h"

namespace ez::languages {

using TextPairs = std::vector<std::pair<std::string_view, std::string_view>>;

// In the order in which the rules of all ecosystems are tried. A Procfile counts on a platform, which
// collects the assets of a framework or compiles the program. kMigrations gives only a seed.
enum class ProductKind { kFramework, kCompiled, kProcfile, kScript, kMigrations };
struct ProductRule {
  ProductKind kind;
  std::optional<ProductGuess> (*find)(const FileTree& folder);
};

struct Ecosystem {
  // Projects.
  std::string_view manifests;  // names of files that make a subfolder a project
  std::optional<Project> (*detect)(const FileTree& folder) = nullptr;
  // Other ways to run the tests, for when the usual one cannot pass.
  std::vector<Project> (*plainer_checks)(const FileTree& folder, const Project& usual) = nullptr;
  CommandRules commands;
  std::vector<ProductRule> products;
  // In a package, a server further down is its documentation or a test project. Left out: it has a manifest.
  bool (*is_package)(const FileTree& folder) = nullptr;
  bool (*is_library)(const FileTree& top) = nullptr;  // other projects may call its functions

  // Packages.
  CheckoutRules checkout;
  std::string_view registry;  // its name in a network list (config/network_list.h)
  std::vector<DependencyList> dependency_lists;
  std::string_view package_folders;  // as in .gitignore: what an agent's installs leave in the tree
  std::optional<Installer> (*installer)(const InstallPlace& place) = nullptr;
  std::string_view lock_files;         // that the installer reads
  std::string_view install_settings;   // more files that decide what it installs
  std::string_view without_installer;  // files for which the user is told to write a `setup`
  std::string_view needs_network;      // a pattern of commands that cannot run in a check
  TextPairs lock_tools;                // a lock file, and the command that updates it after a merge
  TextPairs lock_checks;  // one that its installer takes although it is stale, and a command that fails then
  // A file's text without the settings that no installer reads.
  std::string (*installer_text)(std::string_view name, std::string text) = nullptr;
  TextPairs few_retries;                 // variables, for a setup that nobody has asked for
  std::string_view authority_variables;  // that name a file of trusted certificates
  // Names of folders, with stars, that a setup leaves and no commit takes. NAME/FILE: only if it has that
  // file.
  std::string_view installed;
  TextPairs entering_linters;  // programs that would read all of an installed folder, and that folder
  std::string_view caches;     // names of folders that are not kept among a task's loose files

  // What files are to a check: lists as in .gitignore (checks/reading/protected_paths.h).
  std::string_view generated_files;
  std::string_view test_settings;
  std::string_view linter_settings;
  std::string_view build_files;
  std::string_view protected_manifests;
  std::string_view protected_locks;
  std::string_view test_files;
  // Whether a change of a protected manifest leaves alone what is run, and how. Left out: it does.
  bool (*keeps_settings)(const ManifestChange& change) = nullptr;
  // A pattern of what follows a package's name in a manifest when other code is to stand in for it.
  std::string_view redirects_package;
  std::string_view hiding_manifests;  // names; a new one in a subfolder takes that folder out of the check
  // The files that would be run in place of what that word of a check names.
  std::vector<std::string> (*stand_ins)(std::string_view word) = nullptr;
  std::string_view command_files;  // names of other files than `test_settings` that hold test commands
  // Lists of programs, and of the files from which they take commands without being told to:
  TextPairs read_in_checks;     // their texts are searched for runners and reports
  TextPairs read_in_git_hooks;  // with stars

  // Test runners.
  std::optional<RunnerOptions> (*runner_options)(const RunnerCommand& command) = nullptr;
  RunnerHook hook;
  std::string_view measured_files;  // names, with stars, of the sources whose lines runners are asked about
  std::string_view
      starts_programs;  // a pattern of tests, for `grep -E`, that run code where no runner sees it
  std::vector<std::unique_ptr<ResultLines> (*)(RunnerOutput&)> result_lines;
  std::string_view report_folders;      // a pattern of the names of folders with JUnit or TAP reports
  std::string_view reports_in_modules;  // a pattern of commands that leave such folders in subfolders too
  std::string_view report_lookalikes;   // a pattern of XML that has <testsuite> and is no report
  std::string_view runs_no_tests;       // a pattern of commands that are meant to run none
  std::string_view found_no_tests;      // a pattern of a runner's summary, also for `grep -E`
  std::string_view build_failures;      // a pattern of output: something did not compile or load
  std::string_view test_is_file;  // a pattern of names: files that a runner lists when it ran no test of them
  std::string_view test_commands;  // a pattern of commands that start a runner
  std::string_view lacks_tests;    // a pattern of what they print when the tests do not exist
  std::string_view lacks_name;  // a pattern of a test's failure: the code has no such function or parameter
  std::string_view assertion_types;  // a pattern of the `type` of a JUnit failure that an assertion raised
  std::string_view before_data_set;  // in the name of a result, the text between its test and its data
  std::string_view load_failure;     // a pattern of the whole message of a JUnit failure: a file did not load
  std::string_view before_stack;     // in such a message, the text with which the stack trace begins
  std::string_view unordered_text;   // a pattern of the parts of a failure whose words vary in order
  std::vector<MutationTool> mutation_tools;
  // A variable, and an option to add to it, by which a runner within the `called` scripts runs only those
  // tests.
  std::optional<std::pair<std::string, std::string>> (*selection_variable)(std::string_view called,
                                                                           const TestList& only) = nullptr;
  std::string_view shared_state;  // a pattern of a test's line that may change what other test files see
  std::string_view tests_share_folder;  // a pattern of paths of test files that need not import each other
  // A folder in the home folder whose entries are named by their inputs, and a script that tidies its copy.
  TextPairs build_caches;

  // The toolchain.
  std::string_view programs;           // that sandboxes get from PATH
  std::string_view packaged_programs;  // parts of paths: links on PATH that lead there are taken too
  std::vector<ManagedTool> tools;
  std::vector<InstallationKind> installations;
  TextPairs libraries;  // how a program's name begins, and what it needs of a shared prefix such as ~/.local
  std::string_view proxies;  // programs of version managers that stand in for tools
  std::vector<DefaultVersion> (*behind_proxies)(const std::filesystem::path& folder_of_path) = nullptr;
  // Installed interpreters among which that program chooses by itself.
  Paths (*interpreters_of)(std::string_view program) = nullptr;
  ToolPrelude (*prelude)(const std::filesystem::path& program, std::string_view interpreter) = nullptr;
  std::string_view credentials;  // paths below the home folder that no sandbox sees
};

#define EZ_LANGUAGE(name)                            \
  namespace name {                                   \
  [[nodiscard]] std::vector<Ecosystem> ecosystems(); \
  }
#include "languages/list.def"
#undef EZ_LANGUAGE

// In the order of the list, and last what belongs to no language.
[[nodiscard]] const std::vector<Ecosystem>& all_ecosystems();
// By the ecosystem whose manifest it is.
[[nodiscard]] bool keeps_settings(const ManifestChange& change);
// One member of all ecosystems together.
[[nodiscard]] std::vector<std::string_view> list_of_all(std::string_view Ecosystem::*member);
[[nodiscard]] std::string pattern_of_all(std::string_view Ecosystem::*member);
// Up to the first place where `text` has that member of any ecosystem.
[[nodiscard]] std::string_view cut_at_any(std::string_view text, std::string_view Ecosystem::*member);
template <typename Entry>
[[nodiscard]] std::vector<Entry> list_of_all(std::vector<Entry> Ecosystem::*member) {
  std::vector<Entry> all;
  for (const Ecosystem& one : all_ecosystems())
    all.insert(all.end(), (one.*member).begin(), (one.*member).end());
  return all;
}

}  // namespace ez::languages
