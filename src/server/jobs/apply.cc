#include "jobs/apply.h"

#include <unistd.h>

#include <algorithm>
#include <cstdlib>

#include "base/ascii.h"
#include "base/display_text.h"
#include "base/name_list.h"
#include "base/split.h"
#include "base/value_members.h"
#include "git/workspace/goal_branch.h"
#include "jobs/hook_files.h"
#include "sandbox/process.h"
#include "sandbox/system_program.h"

namespace ez::jobs {
namespace {

constexpr std::chrono::minutes kHookPatience{30};  // a pre-commit hook may run the tests
constexpr int kMaxMergeChecks = 3;
constexpr std::size_t kMaxOwnGitBytes = 256 << 20;  // the names of all files

Result<std::string> own_git(const std::string& repository, const std::vector<std::string>& arguments,
                            const std::string& input = "") {
  const char* path = std::getenv("PATH");
  agents::ProcessSpec spec;
  spec.argv = {agents::find_program("git", path == nullptr ? "/usr/bin" : path)};
  // The person's git may be too old for merge-tree, which runs no hook.
  if (spec.argv[0].empty() || arguments[0] == "merge-tree") {
    EZ_ASSIGN(spec.argv[0], agents::usable_git());
  }
  spec.argv.insert(spec.argv.end(), arguments.begin(), arguments.end());
  for (char** variable = environ; *variable != nullptr; ++variable) spec.environment.emplace_back(*variable);
  spec.directory = repository;
  spec.input = input;
  spec.timeout = kHookPatience;
  spec.max_capture_bytes = kMaxOwnGitBytes;
  EZ_ASSIGN(agents::ProcessOutcome ended, agents::run_process(spec));
  if (ended.succeeded() && !ended.cut) return std::move(ended.out);
  return Error(Code::GitFailed,
               "git " + arguments[0] + ": " + clipped(printable(strip(ended.err + ended.out)), 600));
}

bool is_ancestor_in(const std::string& repository, const std::string& older, const std::string& newer) {
  return own_git(repository, {"merge-base", "--is-ancestor", older, newer}).ok();
}

// The person's commit now, if it continues the one at which the run began.
Result<std::string> continued_head(const Applying& began) {
  Applying now = began;
  EZ_TRY(prepare_applying(now));
  if (now.ref != began.ref) return Error(Code::RepositoryInvalid, "you have switched branches meanwhile");
  if (!is_ancestor_in(began.repository, began.commit, now.commit))
    return Error(Code::RepositoryInvalid, "the commit on which the work is based has left your branch");
  return now.commit;
}

// The tree of the person's branch with the work, once it has passed the check.
Result<std::string> checked_merge_tree(const Applying& applying, const std::string& ref,
                                       const CommitCheck& check) {
  const std::string& repository = applying.repository;
  EZ_ASSIGN(std::string head, continued_head(applying));
  if (is_ancestor_in(repository, head, ref)) return own_git_line(repository, {"rev-parse", ref + "^{tree}"});
  for (int round = 0; round < kMaxMergeChecks; ++round) {
    auto tree = own_git_line(repository, {"merge-tree", "--write-tree", head, ref});
    if (!tree.ok()) return Error(Code::RepositoryInvalid, "the work conflicts with your new commits");
    EZ_ASSIGN(const std::string merge,
              own_git_line(repository, {"commit-tree", "--no-gpg-sign", "-p", head, "-p", ref, "-m",
                                        "Merge " + ref + " to check it", *tree}));
    EZ_TRY(check(merge));
    EZ_ASSIGN(std::string now, continued_head(applying));
    if (now == head) return tree;
    head = std::move(now);
  }
  return Error(Code::RepositoryInvalid, "your branch has moved during each check");
}

// The person's git runs outside of the sandbox, and nobody has read the work yet.
Status refuse_hooks_of_work(const std::string& repository, const std::string& tree, bool commits) {
  const auto listed = [&](const std::vector<std::string>& arguments) -> Result<std::vector<std::string>> {
    EZ_ASSIGN(const std::string out, own_git(repository, arguments));
    return split_ended(out, '\0');
  };
  HookSetting setting;
  setting.top = repository;
  setting.commits = commits;
  EZ_ASSIGN(setting.hooks, own_git_line(repository, {"rev-parse", "--git-path", "hooks"}));
  EZ_ASSIGN(setting.config, listed({"config", "--null", "--list"}));
  EZ_ASSIGN(setting.tracked, listed({"ls-files", "-z"}));
  EZ_ASSIGN(const auto changed,
            listed({"diff-tree", "-r", "-z", "--name-only", "--no-renames", "HEAD", tree, "--"}));
  const std::vector<std::string> run = files_run_by_git(setting, changed);
  if (run.empty()) return {};
  return Error(Code::RepositoryInvalid,
               "the work changes what your git hooks or filters may run outside the sandbox. Read "
               "it first: " +
                   clipped(printable(name_list(run)), 600));
}

// Git protects untracked files from a merge, but overwrites ignored ones such as .env.
Status refuse_ignored_files(const std::string& repository, const std::string& tree) {
  EZ_ASSIGN(const std::string added,
            own_git(repository, {"diff-tree", "-r", "-z", "--name-only", "--no-renames", "--diff-filter=A",
                                 "HEAD", tree, "--"}));
  std::string present;
  for (const std::string& path : split_ended(added, '\0')) {
    if (::access(join_texts({repository, path}, "/").c_str(), F_OK) == 0) present += path + '\0';
  }
  if (present.empty()) return {};
  const auto ignored = own_git(repository, {"check-ignore", "-z", "--stdin"}, present);
  if (!ignored.ok()) return {};  // none of them
  return Error(Code::RepositoryInvalid, "a merge would overwrite your ignored files. Move them away first: " +
                                            clipped(printable(name_list(split_ended(*ignored, '\0'))), 600));
}

// The messages of the work, oldest first, without the trailers that name run and task.
Result<std::string> squashed_message(const std::string& repository, const std::string& branch) {
  EZ_ASSIGN(const std::string all,
            own_git(repository, {"log", "--no-merges", "--no-show-signature", "--reverse", "--format=%B",
                                 "HEAD.." + branch, "--"}));
  std::string message;
  for (const std::string& line : split_between(all, '\n')) {
    if (!line.starts_with("Ez-")) message += line + "\n";
  }
  return message;
}

std::string merge_advice(std::string_view ref) {
  constexpr std::string_view kBranches = "refs/heads/";
  if (ref.starts_with(kBranches)) ref.remove_prefix(kBranches.size());
  return "`git merge " + std::string(ref) + "` takes it over.";
}

// A goal leaves its branch behind while that is checked out.
std::string ref_of_work(const std::string& repository, const std::string& branch) {
  const std::string ref = "refs/heads/" + branch, ahead = agents::ahead_ref(branch);
  return is_ancestor_in(repository, ref, ahead) ? ahead : ref;
}

Status apply_branch(const Applying& applying, const std::string& branch, const std::string& ref,
                    const CommitCheck& check) {
  const std::string& repository = applying.repository;
  std::string message;  // of the commit that is still to be made
  const auto merge = [&]() -> Status {
    EZ_ASSIGN(const std::string checked, checked_merge_tree(applying, ref, check));
    const bool forward = !applying.squash && is_ancestor_in(repository, "HEAD", ref);
    EZ_ASSIGN(const std::string present, own_git_line(repository, {"rev-parse", "HEAD^{tree}"}));
    if (!forward && present == checked) return {};
    EZ_TRY(refuse_hooks_of_work(repository, checked, !forward));
    EZ_TRY(refuse_ignored_files(repository, checked));
    if (applying.squash) {
      EZ_ASSIGN(message, squashed_message(repository, ref));
    } else if (!forward) {
      message = "Merge branch '" + branch + "'\n";
    }
    EZ_TRY(own_git(repository, {"merge", forward ? "--ff-only" : "--ff", "--no-commit", "--no-autostash",
                                applying.squash ? "--squash" : "--no-squash", ref}));
    EZ_ASSIGN(const std::string staged, own_git_line(repository, {"write-tree"}));
    if (forward || staged == checked) return {};
    EZ_TRY(own_git(repository, {"reset", "--quiet", "--merge"}));
    return Error(Code::RepositoryInvalid, "your git merges into other files than those that were checked");
  };
  if (const Status merged = merge(); !merged.ok())
    return Error(merged.error().code(), merged.error().message(),
                 "Nothing was applied; " + merge_advice(ref));
  if (message.empty()) return {};
  const auto made =
      own_git(repository, {"commit", "--quiet", applying.signoff ? "--signoff" : "--no-signoff", "--file=-"},
              message);
  return made.ok()
             ? Status()
             : Error(Code::GitFailed, made.error().message(), "The work is staged; `git commit` commits it.");
}

bool has_setup_failures(const Value& task) {
  return !list_at(member_at(member_at(task, "evidence"), "tests"), "setup_failures").empty();
}

Status refuse_unfinished(const Value& run) {
  const std::string id(run.string_or("id", "")), state(run.string_or("state", ""));
  const std::string hint = "Nothing was applied. `ez review " + id + "` shows its work and what you can do.";
  if (member_at(run, "verdict").string_or("outcome", "") == "needs_review")
    return Error(Code::WrongState, id + " needs review", hint);
  if (state != "succeeded")
    return Error(Code::WrongState, id + " has not succeeded: its state is " + state, hint);
  if (run.string_or("head", "").empty())
    return Error(Code::WrongState, id + " changed nothing", "There is nothing to apply.");
  return {};
}

}  // namespace

Result<std::string> own_git_line(const std::string& repository, const std::vector<std::string>& arguments) {
  EZ_ASSIGN(const std::string out, own_git(repository, arguments));
  return std::string(strip(out));
}

Status prepare_applying(Applying& applying) {
  const std::string& repository = applying.repository;
  if (!own_git(repository, {"diff", "--cached", "--quiet"}).ok() ||
      own_git(repository, {"rev-parse", "--quiet", "--verify", "MERGE_HEAD"}).ok()) {
    return Error(Code::RepositoryInvalid, "changes are staged, or a merge is under way",
                 "Commit them first, or take them back.");
  }
  if (applying.squash && !own_git(repository, {"var", "GIT_COMMITTER_IDENT"}).ok()) {
    return Error(Code::RepositoryInvalid, "--squash: git does not know who commits",
                 "Set user.name and user.email with `git config`.");
  }
  EZ_ASSIGN(applying.commit, own_git_line(repository, {"rev-parse", "HEAD"}));
  EZ_ASSIGN(applying.ref, own_git_line(repository, {"rev-parse", "--symbolic-full-name", "HEAD"}));
  return {};
}

Status apply_run(Applying applying, const Value& run, const CommitCheck& check) {
  EZ_TRY(refuse_unfinished(run));
  const std::string id(run.string_or("id", "")), branch(run.string_or("branch", "")),
      head(run.string_or("head", ""));
  const std::string ref = ref_of_work(applying.repository, branch);
  const auto tip = own_git_line(applying.repository, {"rev-parse", "--verify", ref});
  if (!tip.ok() || *tip != head) {
    if (is_applied(applying.repository, head)) return {};
    return Error(Code::RepositoryInvalid,
                 tip.ok() ? "the branch " + branch + " is not at the commit that " + id + " checked"
                          : "this repository has no branch " + branch,
                 "Nothing was applied. The work of " + id + " is the commit " + head.substr(0, 12) + " of " +
                     std::string(run.string_or("repository", "")) + ".");
  }
  if (std::ranges::any_of(list_at(run, "tasks"), has_setup_failures)) {
    return Error(Code::VerifyFailed,
                 "some tests failed before their assertions, so they did not check the change",
                 "Nothing was applied. Run those tests on the branch yourself; " + merge_advice(ref));
  }
  if (!applying.allows_unchecked && member_at(run, "verdict").string_or("outcome", "") == "not_checked") {
    return Error(Code::VerifyFailed, "there are no tests, and no other step has checked the change",
                 "Nothing was applied; " + merge_advice(ref));
  }
  if (applying.ref.empty()) {
    if (is_applied(applying.repository, head)) return {};
    const std::string base = applying.commit;
    EZ_TRY(prepare_applying(applying));
    if (!base.empty()) applying.commit = base;
  }
  return apply_branch(applying, branch, ref, check);
}

}  // namespace ez::jobs
