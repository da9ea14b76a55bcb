#include "checks/steps/git_hooks.h"

#include <unistd.h>

#include <filesystem>

#include "base/json.h"
#include "base/value_members.h"
#include "checks/reading/check_text.h"
#include "checks/steps/commit_files.h"
#include "config/source_tree.h"
#include "expression/expression.h"
#include "sandbox/files.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxHookBytes = 256 * 1024;
constexpr std::string_view kLefthookFiles =
    "lefthook.yml lefthook.yaml .lefthook.yml .lefthook.yaml .config/lefthook.yml lefthook.toml "
    "lefthook.json";
constexpr const char* kPreCommitFile = ".pre-commit-config.yaml";

std::string hook_word(std::string_view text) {
  std::string word;
  append_shell_word(word, text);
  return word;
}

class HookFinder {
 public:
  HookFinder(const Git& git, const std::string& commit) : git_(git), commit_(commit) {}

  Result<std::vector<ProjectStep>> find() {
    const std::string set = git_.setting("core.hookspath");
    const std::filesystem::path folder =
        set.empty() ? git_.common_dir() + "/hooks" : (std::filesystem::path(git_.top()) / set).string();
    std::error_code failed;
    const std::filesystem::path installed = std::filesystem::weakly_canonical(folder / "pre-commit", failed);
    const std::string own = in_tree(installed);
    const std::size_t husky_at = own.find(".husky/");
    const std::string husky = own.substr(0, husky_at == own.npos ? 0 : husky_at) + ".husky/pre-commit";
    std::vector<std::string> wanted{husky, "package.json", kPreCommitFile};
    for (const std::string_view name : words_of(kLefthookFiles, " ")) wanted.emplace_back(name);
    if (!own.empty()) wanted.push_back(own);
    EZ_ASSIGN(const languages::FileTree files, files_in_commit(git_, commit_, wanted));
    add_husky(files, husky);
    add_of_package(files.document("package.json"));
    if (const std::string file = files.first(kLefthookFiles); contains(files.text(file), "pre-commit"))
      add("lefthook's pre-commit hooks", "lefthook run pre-commit", file);
    if (files.has(kPreCommitFile)) add_pre_commit(files.text(kPreCommitFile));
    if (git_.top().empty() || husky_at != own.npos || ::access(installed.c_str(), X_OK) != 0) return steps_;
    if (!own.empty() && files.has(own)) {
      add("the hook " + own, "./" + own, own).script = hook_word("./" + own);
    } else if (own.empty() && !installed.string().starts_with(git_.common_dir() + "/")) {
      // A repository must not bring other files of the machine into the sandbox.
      add("the pre-commit hook outside the repository", "git hook run pre-commit").script = "exit 127";
      steps_.back().is_optional = true;
    } else if (std::filesystem::is_regular_file(installed, failed)) {
      add_untracked(installed);
    }
    return steps_;
  }

 private:
  // Empty: it lies elsewhere.
  [[nodiscard]] std::string in_tree(const std::string& path) const {
    return !git_.top().empty() && path.starts_with(git_.top() + "/") ? path.substr(git_.top().size() + 1)
                                                                     : "";
  }

  ProjectStep& add(const std::string& name, const std::string& command, const std::string& file = "") {
    return steps_.emplace_back(
        ProjectStep{orchestration::StepKind::kHooks, name, command, command, {}, file});
  }

  // Older hooks load a file that only an installation of husky has.
  void add_husky(const languages::FileTree& files, const std::string& file) {
    if (!files.has(file)) return;
    add("the hook " + file, "sh -e " + file, file).script =
        "sh -ec \"$(grep -v '_/husky.sh' " + hook_word(file) + ")\" " + hook_word(file);
  }

  void add_of_package(const Value& package) {
    for (const Value* hooks : {&member_at(member_at(package, "husky"), "hooks"),
                               &member_at(package, "simple-git-hooks"), &member_at(package, "gitHooks")}) {
      if (const std::string command(hooks->string_or("pre-commit", "")); !command.empty())
        add("the pre-commit hook of package.json", command);
    }
  }

  // pre-commit fetches all repositories before it runs anything, so hooks that need none run by themselves.
  void add_pre_commit(const std::string& text) {
    config::SourceError error;
    const auto tree = config::SourceTree::parse(text, error, {kMaxHookBytes, 16, 10'000});
    Value settings = tree == nullptr ? Value() : tree->to_value(tree->root());
    Value::List local;
    std::string skipped;
    bool has_remote = !settings.is_map();
    for (const Value& repository : list_at(settings, "repos")) {
      for (const Value& hook : list_at(repository, "hooks")) {
        if (repository.string_or("repo", "") != "local" ||
            !languages::is_listed("system script pygrep fail unsupported unsupported_script",
                                  hook.string_or("language", "-"))) {
          has_remote = true;
          continue;
        }
        local.push_back(hook);
        skipped.append(hook.string_or("id", "")) += ',';
      }
    }
    if (!local.empty()) {
      settings.set("repos", Value::List{Value(Value::Map{{"repo", "local"}, {"hooks", std::move(local)}})});
      ProjectStep& step = add("pre-commit's local hooks", "pre-commit run", kPreCommitFile);
      step.script = "printf %s " + hook_word(to_json(settings)) +
                    " > \"$EZ_STAGE/local.yaml\"\npre-commit run -c \"$EZ_STAGE/local.yaml\"";
      step.is_optional = true;
    }
    if (!has_remote) return;
    ProjectStep& step = add("pre-commit's remote hooks", "pre-commit run", kPreCommitFile);
    step.script = "SKIP=" + hook_word(skipped) + " pre-commit run";
    step.is_optional = true;
  }

  void add_untracked(const std::string& path) {
    const Result<std::string> text = read_file(path, kMaxHookBytes);
    const bool is_script = text.ok() && text->find('\0') == std::string::npos;
    constexpr std::string_view kOfManager =
        "generated by pre(-commit|k)|LEFTHOOK|^# ?(husky|yorkie)|SIMPLE_GIT_HOOKS";
    if (is_script && languages::has_match(*text, kOfManager)) return;
    add("the pre-commit hook", "git hook run pre-commit").script =
        !is_script ? "exit 126"
                   : "hook=$EZ_STAGE/git/hooks/pre-commit\nprintf %s " + hook_word(*text) +
                         " > \"$hook\"\nchmod +x \"$hook\"\n\"$hook\"";
  }

  const Git& git_;
  const std::string& commit_;
  std::vector<ProjectStep> steps_;
};

}  // namespace

Result<std::vector<ProjectStep>> find_commit_hooks(const Git& git, const std::string& commit) {
  return HookFinder(git, commit).find();
}

}  // namespace ez::agents::checks
