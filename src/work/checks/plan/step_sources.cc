#include "checks/plan/step_sources.h"

#include <algorithm>
#include <filesystem>

#include "base/ascii.h"
#include "base/re2_text.h"
#include "base/split.h"
#include "base/value_members.h"
#include "checks/reading/check_text.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxFollowedScripts = 64;
constexpr std::string_view kShellWords =
    "cd echo printf set export unset exit true if then else fi for while do done case esac [ [[";
constexpr std::string_view kWordsBeforeScript =
    ". source sh bash python python3 node tsx ts-node bun ruby perl php run exec entry: run: --config "
    "--config-file --configuration --rcfile --ignore-path --project";

// Of a Makefile or a justfile, with a command for each prerequisite.
std::string recipe_text(std::string_view file, std::string_view runner, std::string_view target) {
  std::string recipe;
  bool inside = false;
  for (const std::string_view line : lines_of(file)) {
    if (line.empty() || line.front() == '\t' || line.front() == ' ') {
      if (inside) recipe.append(line) += '\n';
      continue;
    }
    const std::size_t colon = line.find(':');
    inside = colon != line.npos && languages::is_listed(line.substr(0, colon), target);
    if (!inside) continue;
    for (const std::string_view needed : words_of(line.substr(colon, line.find('#', colon) - colon), ": \t"))
      recipe.append(runner).append(" ").append(needed) += '\n';
  }
  return recipe;
}

class SourceFollower {
 public:
  SourceFollower(const languages::FileTree& tree, const std::string& folder)
      : tree_(tree), folder_(folder.empty() ? "" : folder + "/") {}

  void read(const std::string& script) {
    if (seen_.size() == kMaxFollowedScripts || !seen_.insert(script).second) return;
    for (const std::string_view line : lines_of(script)) {
      if (strip(line).starts_with('#')) continue;
      for (const std::string_view command : words_of(line, ";&"))
        read_command(words_of(command, " \t\r\"'=(){}@!,"));
    }
  }

  StepSources found;

 private:
  void read_command(const std::vector<std::string_view>& words) {
    if (words.empty() || is_digit(words[0].front())) return;  // the end of 2>&1
    bool followed = false;
    std::string_view before;
    for (std::size_t i = 0; i < words.size(); ++i) {
      found.words.emplace(file_name(words[i]));
      std::string inner = i == 0 ? "" : script_named(words[0], words[i]);
      const bool is_run = i == 0 || languages::is_listed(kWordsBeforeScript, before) ||
                          languages::is_listed(kWordsBeforeScript, words[i - 1]);
      if (inner.empty() && is_run) inner = take_file(words[i]);
      if (i > 0 && words[i - 1] == "-m") {
        std::string module(words[i]);
        std::ranges::replace(module, '.', '/');
        take_file(module + ".py");
      }
      // `node --check FILE` and `sh -n FILE` do not run it.
      if (!words[i].starts_with('-') || languages::is_listed("--check -c -n -l", words[i])) before = words[i];
      followed = followed || !inner.empty();
      read(inner);
    }
    if (followed || languages::is_listed(kShellWords, words[0])) return;
    const bool runs_several = std::ranges::any_of(words, [](std::string_view word) {
      return languages::is_listed(
          "make just task tox nox turbo nx lerna run-s run-p npm-run-all lint-staged hook", word);
    });
    found.commands += runs_several ? 2 : 1;
  }

  std::string script_named(std::string_view runner, std::string_view name) const {
    const languages::FileTree part = tree_.in(folder_);
    if (runner == "make")
      return recipe_text(part.text(part.first("GNUmakefile makefile Makefile")), runner, name);
    if (runner == "just")
      return recipe_text(part.text(part.first("justfile Justfile .justfile")), runner, name);
    if (!languages::is_listed("npm pnpm yarn bun composer run-s run-p npm-run-all", runner)) return "";
    const Value manifest = part.document(runner == "composer" ? "composer.json" : "package.json");
    return std::string(member_at(manifest, "scripts").string_or(name, ""));
  }

  // Returns its text if it is a shell script.
  std::string take_file(std::string_view word) {
    const std::string path = std::filesystem::path(folder_ + std::string(word)).lexically_normal();
    if (path.ends_with('/') || !tree_.has(path)) return "";
    found.files.insert(path);
    const std::string text = tree_.text(path);
    const bool is_shell = text.starts_with("#!") ? languages::has_match(text, R"(\A.*sh\b)")
                                                 : path.ends_with(".sh") || !contains(file_name(path), ".");
    return is_shell ? text : "";
  }

  const languages::FileTree& tree_;
  const std::string folder_;
  std::set<std::string> seen_;
};

}  // namespace

StepSources sources_of_step(const ProjectStep& step, const languages::FileTree& tree) {
  SourceFollower follower(tree, step.part.folder);
  follower.read(step.command);
  const std::size_t commands = follower.found.commands;
  follower.read(step.hook_file.empty() ? step.script : tree.text(step.hook_file));
  return {std::move(follower.found.files), commands, std::move(follower.found.words)};
}

std::vector<int> silencing_lines(std::string_view patch) {
  static const RE2 kDirective(R"((?i)(?:#|//|/\*) *(?:(?:\w+: *)?(?:noqa|nolint|nosec)\b|)"
                              R"(\w+: *(?:ignore|disable)|fmt: *(?:off|skip)|)"
                              R"(@?\w+-(?:disable|ignore|nocheck|expect-error))|#!?\[allow\(|@Suppress)");
  static const RE2 kHunkHead(R"(^@@ \S+ \+(\d+))");
  std::vector<int> added;
  std::size_t removed = 0;
  int number = 0;
  for (const std::string_view line : split_ended<std::string_view>(patch, '\n')) {
    if (line.starts_with('\\') || RE2::PartialMatch(re2_text(line), kHunkHead, &number)) continue;
    const bool silences = RE2::PartialMatch(re2_text(line), kDirective);
    if (silences && line.starts_with('+')) added.push_back(number);
    if (silences && line.starts_with('-')) ++removed;
    if (!line.starts_with('-')) ++number;
  }
  if (added.size() <= removed) added.clear();
  return added;
}

bool is_tool_setting(std::string_view path) {
  static const std::vector<std::string_view> patterns = words_of(
      "*.config.?s *.config.[cm]?s *.ini *lintrc *-baseline.* *suppressions.* jsconfig.json turbo.json "
      "deno.json* knip.* staticcheck.conf checkstyle*.xml detekt*.yml",
      " ");
  return path.starts_with('.') || contains(path, "/.") || languages::fits_any(patterns, file_name(path));
}

}  // namespace ez::agents::checks
