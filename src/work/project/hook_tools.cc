#include "project/hook_tools.h"
#include <algorithm>
#include "base/ascii.h"
#include "base/re2_text.h"
#include "base/shell_word.h"
#include "base/value_members.h"
#include "languages/foreign_yaml.h"
#include "languages/text.h"
#include "project/tool_installs.h"

namespace ez::project {
namespace {

using languages::is_listed;
using languages::ToolRole;

constexpr std::size_t kMaxHookTools = 12;

struct KnownHook {
  std::string_view repositories, ids;
  ToolRole role;
  std::string_view registry, name, options, types;
  std::string_view default_args{}, default_files{};
};

constexpr std::string_view kRuffHooks = "astral-sh/ruff-pre-commit charliermarsh/ruff-pre-commit";
constexpr KnownHook kKnownHooks[] = {
    {kRuffHooks, "ruff ruff-check", ToolRole::kLint, "pypi", "ruff", " check --no-fix --force-exclude",
     "python pyi"},
    {kRuffHooks, "ruff-format", ToolRole::kFormat, "pypi", "ruff", " format --check --force-exclude",
     "python pyi"},
    {"psf/black psf/black-pre-commit-mirror ambv/black python/black", "black", ToolRole::kFormat, "pypi",
     "black", " --check", "python pyi"},
    {"pycqa/isort timothycrosley/isort pre-commit/mirrors-isort", "isort", ToolRole::kFormat, "pypi", "isort",
     " --check-only", "python pyi", " --filter-files"},
    {"pycqa/flake8", "flake8", ToolRole::kLint, "pypi", "flake8", "", "python"},
    {"pycqa/bandit", "bandit", ToolRole::kLint, "pypi", "bandit", "", "python"},
    {"pre-commit/mirrors-mypy", "mypy", ToolRole::kTypes, "pypi", "mypy", "", "python pyi",
     " --ignore-missing-imports --scripts-are-modules"},
    {"pre-commit/mirrors-prettier rbubley/mirrors-prettier", "prettier", ToolRole::kFormat, "npm", "prettier",
     " --check --ignore-unknown", "text"},
    {"pre-commit/mirrors-eslint", "eslint", ToolRole::kLint, "npm", "eslint", "", "javascript", "",
     R"(\.js$)"}};

constexpr std::pair<std::string_view, std::string_view> kHookTypeEndings[] = {{"python", ".py"},
                                                                              {"jupyter", ".ipynb"},
                                                                              {"javascript", ".js .mjs .cjs"},
                                                                              {"markdown", ".md"},
                                                                              {"yaml", ".yml .yaml"}};

// Arguments of `git ls-files`. Nullopt: a type is unknown, or the tree has no such file.
std::optional<std::string> hook_pathspecs(const languages::FileTree& tree, const KnownHook& known,
                                          const Value& hook) {
  std::vector<std::string> types = texts_at(hook, hook.find("types_or") != nullptr ? "types_or" : "types");
  if (types.empty()) {
    for (const std::string_view type : languages::words_of(known.types, " ")) types.emplace_back(type);
  }
  if (types.size() > 1) std::erase(types, "file");
  std::string patterns;
  bool has_files = false;
  for (const std::string& type : types) {
    if (is_listed("file text", type)) return "";
    std::string endings =
        is_listed("pyi ts tsx jsx vue svelte css scss less html json json5 mdx graphql", type) ? "." + type
                                                                                               : "";
    for (const auto& [name, listed] : kHookTypeEndings) {
      if (name == type) endings = listed;
    }
    if (endings.empty()) return std::nullopt;
    for (const std::string_view ending : languages::words_of(endings, " ")) {
      patterns.append(" '*").append(ending) += "'";
      has_files = has_files || !tree.files("", ending).empty();
    }
  }
  return has_files ? std::optional(patterns) : std::nullopt;
}

// grep takes a pattern of one line.
std::string hook_file_filter(const std::string& options, std::string_view written) {
  static const RE2 kCommentOrIndent(R"((?m)(?:^|\s)#.*|^ +)");
  std::string pattern(strip(written));
  if (pattern.empty()) return "";
  if (languages::has_match(pattern, R"(\(\?[a-z]*x)")) RE2::GlobalReplace(&pattern, kCommentOrIndent, "");
  std::ranges::replace(pattern, '\n', ' ');
  return " | grep " + options + " " + pasteable_word(pattern);
}

// A tag, or a commit with the tag in a comment, as `pre-commit autoupdate --freeze` writes it.
std::string hook_version(const std::string& text, const std::string& revision) {
  const std::string tag = R"(v?(\d+\.\d[\w.-]*))";
  const std::string version = languages::captured(revision, R"(\A)" + tag + R"(\z)");
  return version.empty() && !revision.empty()
             ? languages::captured(text, RE2::QuoteMeta(revision) + R"(["']? +# *(?:frozen: *)?)" + tag)
             : version;
}

bool is_usual_hook(const Value& settings, const Value& hook) {
  const std::vector<std::string> stages =
      hook.find("stages") != nullptr ? texts_at(hook, "stages") : texts_at(settings, "default_stages");
  return hook.find("entry") == nullptr && hook.find("exclude_types") == nullptr &&
         (stages.empty() || std::ranges::any_of(stages, [](const std::string& one) {
            return is_listed("commit pre-commit", one);
          }));
}

std::string hook_options(const KnownHook& known, const Value& hook) {
  std::string options(known.options);
  if (hook.find("args") == nullptr) options += known.default_args;
  for (const std::string& word : texts_at(hook, "args")) {
    if (!is_listed("--fix --no-fix --write --list-different --install-types --non-interactive", word) &&
        !is_listed(known.options, word))
      options += " " + pasteable_word(word);
  }
  return options;
}

// Hooks with the same packages share a folder.
HookTool installed_hook(const KnownHook& known, const Value& hook, const std::string& version,
                        const std::vector<HookTool>& earlier) {
  HookTool out{known.role, std::string(known.name), std::string(known.registry), "", "", ""};
  const bool by_npm = known.registry == "npm";
  const std::vector<std::string> more = texts_at(hook, "additional_dependencies");
  const bool is_listed_again = by_npm && std::ranges::any_of(more, [&](const std::string& one) {
                                 return one.starts_with(out.name + "@");
                               });
  std::string packages = is_listed_again ? "" : " " + out.name + (by_npm ? "@" : "==") + version;
  for (const std::string& package : more) packages += " " + pasteable_word(package);
  const bool is_taken = std::ranges::any_of(
      earlier, [&](const HookTool& one) { return one.name == out.name && !one.install.ends_with(packages); });
  const std::string folder = "~/hooks/" + out.name + (is_taken ? std::to_string(earlier.size()) : "");
  out.install =
      (by_npm ? "npm install -g --no-audit --no-fund --prefix " + folder : pip_install_into(folder)) +
      packages;
  out.program = folder + "/bin/" + out.name;
  if (by_npm && !more.empty()) out.command = "NODE_PATH=" + folder + "/lib/node_modules ";
  return out;
}

}  // namespace

std::vector<HookTool> remote_hook_tools(const languages::FileTree& tree) {
  const std::string text = tree.text(kHookSettingsFile);
  const Value settings = languages::parse_foreign_yaml(text);
  std::vector<HookTool> tools;
  std::size_t seen = 0;
  for (const Value& repository : list_at(settings, "repos")) {
    static const RE2 kAddress(R"(git(?:hub|lab)\.com[/:](.*?)(?:\.git)?/?$)");
    std::string address;
    if (!RE2::PartialMatch(lower(repository.string_or("repo", "")), kAddress, &address)) continue;
    for (const Value& hook : list_at(repository, "hooks")) {
      const auto* known = std::ranges::find_if(kKnownHooks, [&](const KnownHook& one) {
        return is_listed(one.repositories, address) && is_listed(one.ids, hook.string_or("id", "-"));
      });
      if (known == std::end(kKnownHooks) || !is_usual_hook(settings, hook) || ++seen > kMaxHookTools)
        continue;
      const std::string version = hook_version(text, std::string(repository.string_or("rev", "")));
      const std::optional<std::string> pathspecs = hook_pathspecs(tree, *known, hook);
      if (version.empty() || !pathspecs) continue;
      HookTool tool = installed_hook(*known, hook, version, tools);
      const std::string call = tool.program + hook_options(*known, hook);
      const std::string files = "git ls-files -z" + *pathspecs +
                                hook_file_filter("-zPe", settings.string_or("files", "")) +
                                hook_file_filter("-zvPe", settings.string_or("exclude", "")) +
                                hook_file_filter("-zPe", hook.string_or("files", known->default_files)) +
                                hook_file_filter("-zvPe", hook.string_or("exclude", ""));
      tool.command +=
          hook.bool_or("pass_filenames", true) ? "xargs -0 " + call + " < <(" + files + ")" : call;
      tools.push_back(std::move(tool));
    }
  }
  return tools;
}

std::string local_hook_entries(const languages::FileTree& tree) {
  const Value settings = languages::parse_foreign_yaml(tree.text(kHookSettingsFile));
  std::string lines;
  for (const Value& repository : list_at(settings, "repos")) {
    if (repository.string_or("repo", "") != "local") continue;
    for (const Value& hook : list_at(repository, "hooks")) lines.append(hook.string_or("entry", "")) += '\n';
  }
  return lines;
}

}  // namespace ez::project
