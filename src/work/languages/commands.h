// What an ecosystem knows of the commands in a CI or a task runner: which tools check, and how they run in a
// sandbox. Folders are relative to the top, and are empty or end with a slash. Pure.
#pragma once

#include <functional>
#include <optional>
#include "languages/file_tree.h"

namespace ez::languages {

inline constexpr std::string_view kTopInSandbox = "/workspace";
// Stands in a script for a value that cannot be told without running something.
inline constexpr std::string_view kUnknownValue = "$EZ_CI_UNKNOWN";

enum class ToolRole {
  // Checks.
  kTest,
  kTypes,
  kLint,
  kFormat,
  kBuild,
  kCompile,  // a build whose output later checks may import
  // Checks that are named, but not run.
  kNeedsBrowser,
  kNeedsDocker,
  kNeedsNetwork,
  kMeasures,  // a benchmark or a fuzzer
  kSubset,    // some tests, which must not take the place of the whole suite
  // No checks.
  kGenerate,  // writes code that later checks need
  kHarmless,
  kRewrite,  // changes the sources
  kLeftOut,  // installs, serves or reports
  kPublish,
  kUnknown,
};

struct ToolRule {
  ToolRole role;
  std::string_view pattern;  // of the first whole words of a command without its launchers
};

struct TextRule {
  std::string_view pattern;
  std::string_view replacement;
};

// A command without its launchers.
struct Invocation {
  const FileTree& top;
  std::string folder;
  std::vector<std::string> words;  // with their quotes; at least one

  [[nodiscard]] FileTree files() const { return top.in(folder); }
  // Without quotes; empty after the last.
  [[nodiscard]] std::string word(std::size_t index) const;
  // The words from there on, each after a blank.
  [[nodiscard]] std::string rest(std::size_t index) const;
  // Removes these options before `--`, and gives their values: `-C a` and `-C=a`.
  std::vector<std::string> take_values(std::string_view names);
  bool take_flag(std::string_view names);
  // Removes `--` and what follows it, and gives the latter as rest() does.
  std::string take_passed_on();
  // The words after the program that are no options.
  [[nodiscard]] std::vector<std::string> operands() const;
};

struct TaskScript {
  std::string text;
  std::string folder;
};

// What a task runner would run.
struct Expansion {
  std::vector<TaskScript> scripts{};
  bool replaces = false;   // the runner itself cannot run in a sandbox
  bool is_rare = false;    // the machine may lack it
  bool workspace = false;  // it runs the scripts of a workspace's members
  bool is_test = false;    // by the runner's own convention, as `npm test` is
};

struct TaskRunner {
  std::string_view programs;
  std::optional<Expansion> (*expand)(Invocation call);                     // nullopt: it names no task
  std::vector<std::string> (*declared)(const FileTree& folder) = nullptr;  // a command for each task
};

struct CommandRules {
  std::string_view name{};           // of a part at the top
  std::string_view sources{};        // as in .gitignore: what such a part consists of
  std::vector<TextRule> wrappers{};  // what stands before a tool, and what it is read as
  std::string_view launchers{};      // a pattern of what stands before it and stays
  std::vector<ToolRule> tools{};     // the first that fits counts
  std::vector<TextRule> changes{};   // make a guessed check offline, whole and read-only
  std::vector<TextRule> actions{};   // names of GitHub actions, and their commands with `${{ inputs.NAME }}`
  std::vector<TextRule> needs{};     // commands that cannot run in a sandbox, each with the reason
  std::vector<TaskRunner> runners{};
  // Where the programs of that folder's packages are; empty: on PATH.
  std::string (*program_folder)(const FileTree& top, const std::string& folder) = nullptr;
  // A guessed command so that it finds the installed packages.
  std::string (*with_packages)(const FileTree& top, const std::string& folder,
                               const std::string& command) = nullptr;
  // The type check and the build of a project that has no tests.
  std::vector<std::string> (*compilers)(const FileTree& folder) = nullptr;
};

#define EZ_LANGUAGE(name)                     \
  namespace name {                            \
  [[nodiscard]] CommandRules command_rules(); \
  }
#include "languages/list.def"
EZ_LANGUAGE(tasks)  // those of any language
#undef EZ_LANGUAGE

// With their quotes.
[[nodiscard]] std::vector<std::string> command_words(std::string_view line);
[[nodiscard]] std::string without_quotes(std::string_view word);
// Where `cd path` leads. Outside of the tree, it is a folder that the tree does not have.
[[nodiscard]] std::string folder_after(const std::string& folder, std::string_view path);
// That folder or the nearest above it with one of these files.
[[nodiscard]] std::optional<std::string> folder_with(const FileTree& top, std::string folder,
                                                     std::string_view names);
// Replaces each `open` NAME `close`. A result of more than 64 KiB is kUnknownValue.
[[nodiscard]] std::string fill_between(std::string_view text, std::string_view open, std::string_view close,
                                       const std::function<std::string(const std::string&)>& value_of);
// Likewise $NAME, ${NAME} and ${NAME:-default} outside of single quotes; those without a value stay.
[[nodiscard]] std::string fill_variables(std::string_view text, const Value& variables);
[[nodiscard]] std::string export_line(const std::string& name, const std::string& value);

}  // namespace ez::languages
