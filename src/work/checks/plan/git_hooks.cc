#include "checks/plan/git_hooks.h"

#include <unistd.h>

#include <filesystem>

#include "base/re2_text.h"
#include "base/value_members.h"
#include "checks/plan/commit_files.h"
#include "checks/plan/pre_commit.h"
#include "checks/plan/repeated_commands.h"
#include "checks/reading/check_text.h"
#include "expression/expression.h"
#include "project/commit_tree.h"
#include "sandbox/files.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxHookBytes = 256 * 1024;
constexpr std::string_view kLefthookFiles =
    "lefthook.yml lefthook.yaml .lefthook.yml .lefthook.yaml .config/lefthook.yml lefthook.toml "
    "lefthook.json";

std::string hook_word(std::string_view text) {
  std::string word;
  append_shell_word(word, text);
  return word;
}

class HookFinder {
 public:
  HookFinder(const Git& git, const std::string& commit, const std::vector<orchestration::ProjectPart>& parts)
      : git_(git), commit_(commit), parts_(parts) {}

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
    if (files.has(kPreCommitFile)) {
      for (ProjectStep& step : pre_commit_steps(files.text(kPreCommitFile), parts_)) {
        if (step.command.empty() || !unrepeated(step.command).empty()) steps_.push_back(std::move(step));
      }
    }
    if (git_.top().empty() || husky_at != own.npos || ::access(installed.c_str(), X_OK) != 0) return steps_;
    if (!own.empty() && files.has(own)) {
      add_tracked(own, files.text(own));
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

  std::string unrepeated(const std::string& script) {
    if (!repeated_) {
      const auto tree = project::commit_tree(git_, commit_);
      if (!tree.ok()) return script;
      repeated_.emplace(*tree, parts_);
    }
    return repeated_->removed_from(script);
  }

  void add_tracked(const std::string& file, const std::string& text) {
    const std::string rest = unrepeated(text), path = hook_word("./" + file);
    if (rest.empty() && !text.empty()) return;
    const std::string shell = text.starts_with("#!") ? languages::captured(text, R"(\A#!(.*))") : "sh";
    add("the hook " + file, "./" + file, file).script =
        rest == text ? path : shell + " -c " + hook_word(rest) + " " + path;
  }

  // Older hooks load a file that only an installation of husky has.
  void add_husky(const languages::FileTree& files, const std::string& file) {
    if (!files.has(file)) return;
    std::string text = files.text(file);
    RE2::GlobalReplace(&text, R"(.*_/husky\.sh.*)", "");
    if (const std::string rest = unrepeated(text); !rest.empty())
      add("the hook " + file, "sh -e " + file, file).script =
          "sh -ec " + hook_word(rest) + " " + hook_word(file);
  }

  void add_of_package(const Value& package) {
    for (const Value* hooks : {&member_at(member_at(package, "husky"), "hooks"),
                               &member_at(package, "simple-git-hooks"), &member_at(package, "gitHooks")}) {
      const std::string command(hooks->string_or("pre-commit", ""));
      if (const std::string rest = command.empty() ? "" : unrepeated(command); !rest.empty())
        add("the pre-commit hook of package.json", command).script = rest;
    }
  }

  void add_untracked(const std::string& path) {
    const Result<std::string> text = read_file(path, kMaxHookBytes);
    const bool is_script = text.ok() && text->find('\0') == std::string::npos;
    constexpr std::string_view kOfManager =
        "generated by pre(-commit|k)|LEFTHOOK|^# ?(husky|yorkie)|SIMPLE_GIT_HOOKS";
    if (is_script && languages::has_match(*text, kOfManager)) return;
    const std::string rest = is_script ? unrepeated(*text) : "";
    if (is_script && rest.empty()) return;
    add("the pre-commit hook", "git hook run pre-commit").script =
        !is_script ? "exit 126"
                   : "hook=$EZ_STAGE/git/hooks/pre-commit\nprintf %s " + hook_word(rest) +
                         " > \"$hook\"\nchmod +x \"$hook\"\n\"$hook\"";
  }

  const Git& git_;
  const std::string& commit_;
  const std::vector<orchestration::ProjectPart>& parts_;
  std::optional<RepeatedCommands> repeated_;  // made for the first hook
  std::vector<ProjectStep> steps_;
};

}  // namespace

Result<std::vector<ProjectStep>> find_commit_hooks(const Git& git, const std::string& commit,
                                                   const std::vector<orchestration::ProjectPart>& parts) {
  return HookFinder(git, commit, parts).find();
}

}  // namespace ez::agents::checks
