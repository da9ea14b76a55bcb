#include "checks/plan/pre_commit.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/display_text.h"
#include "base/json.h"
#include "base/name_list.h"
#include "base/re2_text.h"
#include "base/value_members.h"
#include "checks/reading/check_text.h"
#include "config/source_tree.h"
#include "expression/expression.h"

namespace ez::checks {
std::string_view hook_files_script();  // hook_files.sh
}

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxPreCommitBytes = 256 * 1024;
constexpr std::size_t kMaxLocalHooks = 40;
constexpr std::size_t kMaxHookName = 40;
constexpr std::string_view kTypesNamedAsExtension =
    "c css go graphql java json jsx less lua php proto pyi rst scala scss sql svelte swift toml tsx vue xml "
    "zig";
constexpr std::pair<std::string_view, std::string_view> kExtensionsOfType[] = {
    {"python", "py"},   {"jupyter", "ipynb"},   {"javascript", "[cm]?js"},
    {"ts", "[cm]?ts"},  {"rust", "rs"},         {"ruby", "rb"},
    {"kotlin", "kts?"}, {"c#", "cs"},           {"c++", "cc|hh|[ch]pp|[ch]xx"},
    {"elixir", "exs?"}, {"shell", "(ba|z)?sh"}, {"yaml", "ya?ml"},
    {"markdown", "md"}, {"html", "html?"}};

// Each after a blank.
std::string hook_arguments(const std::vector<std::string>& words) {
  std::string line;
  for (const std::string& word : words) append_shell_word(line += ' ', word);
  return line;
}

// An entry has the quotes of a shell, but no expansions or operators.
std::vector<std::string> words_of_hook_entry(std::string_view entry) {
  std::vector<std::string> words;
  char quote = 0;
  bool in_word = false;
  for (std::size_t i = 0; i < entry.size(); ++i) {
    const char c = entry[i];
    if (quote == 0 && contains(" \t\r\n", entry.substr(i, 1))) {
      in_word = false;
      continue;
    }
    if (!std::exchange(in_word, true)) words.emplace_back();
    if (c == quote) {
      quote = 0;
    } else if (quote == 0 && (c == '"' || c == '\'')) {
      quote = c;
    } else if (c == '\\' && i + 1 < entry.size() &&
               (quote == 0 || (quote == '"' && contains("\"\\", entry.substr(i + 1, 1))))) {
      words.back() += entry[++i];
    } else {
      words.back() += c;
    }
  }
  return words;
}

// grep takes a pattern of one line.
std::string hook_pattern(std::string_view written) {
  static const RE2 kComment(R"((?m)(^|\s)#.*)");
  std::string pattern(strip(written));
  if (languages::has_match(pattern, R"(\(\?[a-z]*x)")) RE2::GlobalReplace(&pattern, kComment, "");
  std::ranges::replace(pattern, '\n', ' ');
  return hook_arguments({"-e", pattern});
}

std::string hook_path_filters(const Value& settings) {
  const std::string_view files = settings.string_or("files", ""), exclude = settings.string_or("exclude", "");
  return (files.empty() ? "" : "ez_keep" + hook_pattern(files) + "\n") +
         (exclude.empty() ? "" : "ez_keep -v" + hook_pattern(exclude) + "\n");
}

// Nullopt: it names a type that only pre-commit knows.
std::optional<std::string> hook_type_filters(const Value& hook) {
  std::string script;
  bool all_known = true;
  const auto filter = [&](const std::string& command, const std::vector<std::string>& types) {
    std::string extensions;
    for (const std::string& type : types) {
      std::string_view known =
          languages::is_listed(kTypesNamedAsExtension, type) ? std::string_view(type) : "";
      for (const auto& [name, pattern] : kExtensionsOfType) {
        if (name == type) known = pattern;
      }
      all_known = all_known && !known.empty();
      extensions.append(extensions.empty() ? "" : "|").append(known);
    }
    if (!types.empty()) script += command + hook_pattern("\\.(" + extensions + ")$") + "\n";
  };
  for (const std::string& type : texts_at(hook, "types")) {
    if (type == "text") {
      script += "ez_keep_text\n";
    } else if (type != "file") {
      filter("ez_keep", {type});
    }
  }
  filter("ez_keep", texts_at(hook, "types_or"));
  filter("ez_keep -v", texts_at(hook, "exclude_types"));
  return all_known ? std::optional(script) : std::nullopt;
}

// Empty: it needs pre-commit.
std::string local_hook_call(const Value& hook) {
  const std::string entry(hook.string_or("entry", "")), language(hook.string_or("language", "-"));
  const std::vector<std::string> arguments = texts_at(hook, "args");
  const std::string with_files = R"(< "$ez_files" xargs -0)";
  if (language == "fail") return "echo" + hook_arguments({entry}) + "\n" + with_files + " -n1\nexit 1";
  if (language == "pygrep" && arguments.empty())
    return with_files + R"( sh -c 'grep -HnP "$@"; [ $? = 1 ]' sh)" + hook_pattern(entry) + " --";
  std::vector<std::string> words = words_of_hook_entry(entry);
  if (words.empty() || !list_at(hook, "additional_dependencies").empty() ||
      !languages::is_listed("system unsupported script unsupported_script python node ruby golang rust",
                            language))
    return "";
  if (language.ends_with("script") && !words[0].starts_with('/')) words[0].insert(0, "./");
  return (hook.bool_or("pass_filenames", true) ? with_files : "env") + hook_arguments(words) +
         hook_arguments(arguments);
}

// pre-commit fetches all repositories of its file before it runs anything, so it gets only those needed.
std::string pre_commit_call(Value settings, Value::List repositories) {
  settings.set("repos", std::move(repositories));
  return "printf %s" + hook_arguments({to_json(settings)}) +
         " > \"$EZ_STAGE/hooks.yaml\"\npre-commit run -c \"$EZ_STAGE/hooks.yaml\"";
}

std::string local_hook_command(const Value& hook) {
  std::string command(strip(hook.string_or("entry", "")));
  for (const std::string& word : texts_at(hook, "args")) command += " " + word;
  return command;
}

ProjectStep pre_commit_step(const std::string& name, const std::string& command, const std::string& script) {
  return {orchestration::StepKind::kHooks, name, command, script, {}, kPreCommitFile};
}

ProjectStep local_hook_step(const Value& settings, const Value& hook) {
  const std::optional<std::string> types = hook_type_filters(hook);
  std::string script = std::string(ez::checks::hook_files_script()) + hook_path_filters(settings) +
                       hook_path_filters(hook) + types.value_or("");
  if (!hook.bool_or("always_run", false))
    script += R"([ -s "$ez_files" ] || exec echo ')" + std::string(kHookHasNoFiles) + "'\n";
  std::string call = types ? local_hook_call(hook) : "";
  if (call.empty())
    call = pre_commit_call(settings,
                           Value::List(1, Value::Map{{"repo", "local"}, {"hooks", Value::List(1, hook)}}));
  return pre_commit_step("the hook " + clipped(printable(hook.string_or("id", "")), kMaxHookName),
                         local_hook_command(hook), script + call);
}

bool runs_before_commit(const Value& settings, const Value& hook) {
  std::vector<std::string> stages = texts_at(hook, "stages");
  if (stages.empty()) stages = texts_at(settings, "default_stages");
  return stages.empty() ||
         std::ranges::count(stages, "commit") + std::ranges::count(stages, "pre-commit") > 0;
}

// The id of a remote hook names its tool: `ruff-format` is `ruff format`, and `ruff` is not.
bool is_command_of_hook(const std::string& command, std::string_view id) {
  const std::vector<std::string_view> words = words_of(command, " -/@");
  const auto has = [&](std::string_view word) { return std::ranges::count(words, word) > 0; };
  return std::ranges::all_of(words_of(id, "-"), has) &&
         (contains(id, "format") || !contains(command, " format"));
}

bool is_step_already(const std::vector<orchestration::ProjectPart>& parts, const Value& hook, bool is_local) {
  return std::ranges::any_of(parts, [&](const orchestration::ProjectPart& part) {
    return std::ranges::any_of(part.steps, [&](const orchestration::PartStep& step) {
      return is_local ? part.folder.empty() && strip(step.command) == local_hook_command(hook)
                      : is_command_of_hook(step.command, hook.string_or("id", ""));
    });
  });
}

}  // namespace

std::vector<ProjectStep> pre_commit_steps(const std::string& text,
                                          const std::vector<orchestration::ProjectPart>& parts) {
  config::SourceError error;
  const auto tree = config::SourceTree::parse(text, error, {kMaxPreCommitBytes, 16, 10'000});
  if (tree == nullptr) return {pre_commit_step("pre-commit", "pre-commit run", "pre-commit run")};
  const Value settings = tree->to_value(tree->root());
  std::vector<ProjectStep> steps;
  Value::List others;
  std::vector<std::string> linters;
  for (Value repository : list_at(settings, "repos")) {
    const std::string address(repository.string_or("repo", ""));
    const bool is_local = address == "local";
    Value::List left;
    for (const Value& hook : list_at(repository, "hooks")) {
      if (!runs_before_commit(settings, hook) || is_step_already(parts, hook, is_local)) continue;
      if (is_local && steps.size() < kMaxLocalHooks) {
        steps.push_back(local_hook_step(settings, hook));
        continue;
      }
      left.push_back(hook);
      if (address != "meta" && !contains(address, "pre-commit/pre-commit-hooks"))
        linters.emplace_back(hook.string_or("id", ""));
    }
    if (left.empty()) continue;
    repository.set("hooks", std::move(left));
    others.push_back(std::move(repository));
  }
  if (others.empty()) return steps;
  const std::string names =
      linters.empty() ? "standard hooks" : clipped(printable(name_list(linters)), kMaxHookName);
  steps.push_back(pre_commit_step("pre-commit (" + names + ")", "pre-commit run",
                                  pre_commit_call(settings, std::move(others))));
  steps.back().is_optional = linters.empty();
  return steps;
}

}  // namespace ez::agents::checks
