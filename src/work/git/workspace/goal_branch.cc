#include "git/workspace/goal_branch.h"

#include "base/split.h"
#include "git/workspace/packed_refs.h"

namespace ez::agents {
namespace {

constexpr std::chrono::seconds kCatchUpLockWait{60};

// The record may be older than the last merge, and other runs may merge into the same branch.
Result<bool> is_later_merge(const Git& git, const std::string& recorded, const std::string& commit) {
  EZ_ASSIGN(const std::string committer, git.text({"log", "--max-count=1", "--format=%ce", commit, "--"}));
  return committer == kGitEmail ? git.is_ancestor(recorded, commit) : Result<bool>(false);
}

Result<bool> move_if_free(const Git& git, const std::string& branch, const std::string& head,
                          const FileLock& lock) {
  EZ_ASSIGN(const std::string tip, git.commit_of("refs/heads/" + branch));
  if (tip == head) return true;
  if (!tip.empty()) {
    EZ_ASSIGN(const bool behind, git.is_ancestor(tip, head));
    EZ_ASSIGN(const std::string where, git.checked_out_at(branch, lock));
    if (!behind || !where.empty()) return false;
  }
  return git.move_branch(branch, head, tip, "ez: work of a goal", lock);
}

}  // namespace

Result<std::string> goal_head(const Git& git, const std::string& recorded, const std::string& tip,
                              const std::string& ahead) {
  std::string newest = tip;
  if (!ahead.empty()) {
    EZ_ASSIGN(const bool caught_up, git.is_ancestor(ahead, tip));
    if (!caught_up) newest = ahead;
  }
  if (recorded.empty() || newest == recorded) return newest;
  EZ_ASSIGN(const std::string present, git.commit_of(recorded));
  if (present.empty()) return newest;
  EZ_ASSIGN(const bool later, is_later_merge(git, recorded, newest));
  return later ? newest : recorded;
}

Status set_goal_head(const Git& git, const std::string& branch, const std::string& head,
                     const FileLock& lock) {
  EZ_ASSIGN(const bool moved, move_if_free(git, branch, head, lock));
  const std::string ref = ahead_ref(branch);
  if (moved && !may_have_ref(git, ref)) return {};
  GitCall call;
  call.lock = &lock;
  call.arguments = {"update-ref", ref, head};
  if (moved) call.arguments = {"update-ref", "-d", ref};
  EZ_TRY(git.text(call));
  return {};
}

Status catch_up_branch(const Git& git, const RunOrigin& origin) {
  EZ_ASSIGN(const FileLock lock, git.lock_branches(kCatchUpLockWait));
  EZ_ASSIGN(const RunBranch branch, find_run_branch(git, origin));
  return branch.differs ? set_goal_head(git, branch.name, branch.head, lock) : Status();
}

Status finish_landing(const Git& git, const std::string& branch) {
  if (!may_have_ref(git, ahead_ref(branch))) return {};
  return catch_up_branch(git, {run_of_branch(branch), branch, "", "", 0, true});
}

Status finish_landings(const Git& git) {
  EZ_ASSIGN(const std::string listed,
            git.text({"for-each-ref", "--format=%(refname:lstrip=3)", ahead_ref("")}));
  for (const std::string& branch : split_ended(listed, '\n')) EZ_TRY(finish_landing(git, branch));
  return {};
}

Result<bool> has_other_commits(const Git& git, const std::string& branch, const std::string& head) {
  EZ_ASSIGN(const std::string other, git.text({"rev-list", "--max-count=1", "--ignore-missing",
                                               "refs/heads/" + branch, "^" + head, "--"}));
  return !other.empty();
}

}  // namespace ez::agents
