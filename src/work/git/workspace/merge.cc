// Merging an attempt into the run's branch; see workspace.h. The branch moves in one compare-and-swap.
#include <algorithm>

#include "base/sha256.h"
#include "git/workspace/file_lock.h"
#include "git/workspace/git_diff.h"
#include "git/workspace/goal_branch.h"
#include "git/workspace/squash.h"
#include "git/workspace/tree_merge.h"

namespace ez::agents {
namespace {

constexpr int kMaxRounds = 8;  // the branch moved under us that often

// What the first merge of a run goes onto: the commit with which the run began.
Result<std::string> first_base(const Git& git, const MergeRequest& request, const RunBranch& branch) {
  if (!request.run_head.empty() || !request.base.empty()) {
    auto start = run_start(git, request.origin(), branch);
    if (start.ok()) return start;
  }
  // Or as far as it can be told: the one with which the work began.
  EZ_ASSIGN(const std::string parent, git.commit_of(request.commit + "^"));
  return parent.empty() ? request.commit : parent;
}

}  // namespace

std::string merge_turn_path(const Git& git, const std::string& branch) {
  return git.common_dir() + "/ez-merge-" + sha256_hex(branch).substr(0, 16) + ".lock";
}

// The merged tree; with `files` where it conflicts.
Result<MergeProblem> WorkspaceManager::merge_trees(const Git& git, const MergeRequest& request,
                                                   const std::string& base, bool for_resolver) {
  EZ_ASSIGN(Workspace scratch, create(WorkspaceRequest{WorkspaceMode::kNone, request.run, request.task,
                                                       request.attempt, "", "", "", "", ""}));
  const auto merge = [&]() -> Result<MergeProblem> {
    TreeMerger merger(git, scratch.home(), scratch.tree());
    EZ_ASSIGN(MergeProblem problem, merger.merge(base, request.commit));
    if (problem.text.empty()) return problem;
    EZ_TRY(merger.add_hunks(problem));
    if (for_resolver && problem.may_settle) EZ_TRY(mark_conflicts(git, problem, scratch));
    return problem;
  };
  auto problem = merge();
  EZ_TRY(remove(std::move(scratch)));
  return problem;
}

Result<Workspace> WorkspaceManager::create_for_merge(const MergeRequest& request, const std::string& commit) {
  std::optional<WorkspaceGround> ground;
  if (request.ground) {
    EZ_ASSIGN(ground, request.ground(commit));
  }
  return create(WorkspaceRequest{WorkspaceMode::kRead, request.run, request.task, request.attempt,
                                 request.repository, "", "", "", commit},
                std::move(ground));
}

Result<MergeChain> WorkspaceManager::begin_chain(const Git& git, const MergeRequest& request) {
  MergeChain chain;
  EZ_ASSIGN(chain.branch, find_run_branch(git, request.origin()));
  if (chain.branch.differs) EZ_TRY(catch_up_branch(git, request.origin()));
  chain.base = chain.branch.head;
  if (chain.base.empty()) {
    EZ_ASSIGN(chain.base, first_base(git, request, chain.branch));
  }
  chain.head = chain.base;
  return chain;
}

Status WorkspaceManager::check_free(const Git& git, const RunBranch& branch) const {
  if (branch.head.empty()) return {};
  EZ_ASSIGN(const std::string where, git.checked_out_at(branch.name, options_.lock_wait));
  if (where.empty()) return {};
  return Error(Code::BranchCheckedOut, "the run's branch " + branch.name + " is checked out at " + where);
}

Result<bool> WorkspaceManager::move_run_branch(const Git& git, const MergeRequest& request,
                                               const Landing& landing) const {
  if (git.is_cache()) return true;  // the merge is pushed to the server
  if (request.land) return request.land(git, landing);
  EZ_ASSIGN(const FileLock lock, git.lock_branches(options_.lock_wait));
  return land(git, landing, lock, {});
}

// A person who is to settle a conflict merges the run's branch: it has to be there, also before a first
// merge.
Status WorkspaceManager::show_branch(const Git& git, const RunBranch& branch,
                                     const std::string& commit) const {
  if (!branch.head.empty()) return {};
  EZ_ASSIGN(const FileLock lock, git.lock_branches(options_.lock_wait));
  EZ_ASSIGN([[maybe_unused]] const bool made,
            git.move_branch(branch.name, commit, "", "ez: for the one who settles a conflict", lock));
  return {};
}

// One round; nullopt when the branch moved before ours could.
Result<std::optional<MergeResult>> WorkspaceManager::try_merge(const Git& git, const MergeRequest& request,
                                                               const Verify& verify,
                                                               MergeResolver* resolver) {
  EZ_ASSIGN(const MergeChain start, begin_chain(git, request));
  const RunBranch& branch = start.branch;
  MergeResult result;
  if (branch.moved) result.into = branch.name;
  result.head = result.base = start.base;
  // False: VERIFY_FAILED, which is `red` then.
  Status red;
  const auto passes = [&](const MergedTree& merged) -> Result<bool> {
    red = verify ? verify(git, merged) : Status();
    if (!red.ok() && red.error().code() != Code::VerifyFailed) return red.error();
    return red.ok();
  };
  EZ_ASSIGN(const bool already, branch.head.empty() ? Result<bool>(false)
                                : request.of_goal && !request.of_people
                                    ? has_landed_in(git, request.commit, result.base)
                                    : git.is_ancestor(request.commit, result.base));
  if (already) {
    // Its verdict died with the worker that merged, or a person merged it unchecked.
    EZ_ASSIGN(const bool green, passes({result.base, result.head, "", false}));
    result.check_failed = !green;
    return std::optional(result);
  }
  if (!request.of_goal) EZ_TRY(check_free(git, branch));
  const auto commit = [&](MergedTree merged) -> Result<MergedTree> {
    EZ_ASSIGN(merged.commit, commit_merge(git, request, result.base, merged.tree));
    return merged;
  };
  const auto land_it = [&](const MergedTree& merged) -> Result<std::optional<MergeResult>> {
    EZ_ASSIGN(const std::vector<Change> changed, diff_trees(git, result.base, merged.tree));
    EZ_ASSIGN(
        const bool moved,
        move_run_branch(
            git, request,
            {branch.name, branch.head, merged.commit, request.task, {request.branch}, request.origin()}));
    if (!moved) return std::optional<MergeResult>();
    return std::optional(MergeResult{true, result.into, result.base, merged.commit, std::ssize(changed), ""});
  };
  EZ_ASSIGN(MergeProblem problem, merge_trees(git, request, result.base, resolver != nullptr));
  result.conflict = problem.text;
  std::optional<std::string> tree;
  if (problem.text.empty()) {
    tree = problem.tree;
  } else if (request.settle) {
    EZ_ASSIGN(const std::optional<Settlement> settled, request.settle(git, problem));
    if (settled) {
      EZ_ASSIGN(const MergedTree merged, commit({result.base, "", settled->tree, true, settled}));
      EZ_ASSIGN(const bool green, passes(merged));
      if (green) return land_it(merged);
    }
  }
  while (true) {
    const bool by_resolver = !tree;
    if (by_resolver && resolver != nullptr && problem.may_settle) {
      EZ_ASSIGN(tree, settle(git, request, problem, *resolver));
    }
    if (!tree) break;
    EZ_ASSIGN(const MergedTree merged, commit({result.base, "", *tree, true, std::nullopt, by_resolver}));
    EZ_ASSIGN(const bool green, passes(merged));
    if (green) return land_it(merged);
    if (resolver == nullptr) return red.error();
    if (by_resolver) resolver->refused(red.error());
    problem.check_failed = true;
    problem.tree = *std::exchange(tree, std::nullopt);
    result.check_failed = true;
    result.conflict = "The texts merge; the check fails on the merged tree.";
  }
  if (resolver != nullptr && !problem.may_settle) {
    result.conflict = "No resolver was asked: " +
                      (problem.why_not.empty() ? "there is too much to settle" : problem.why_not) + ".\n" +
                      result.conflict;
  }
  EZ_TRY(show_branch(git, branch, result.base));
  return std::optional(result);
}

Status WorkspaceManager::in_merge_turn(const Git& git, const MergeRequest& request,
                                       const std::function<Result<bool>()>& round) const {
  auto lock =
      FileLock::acquire_revocable(merge_turn_path(git, request.into), options_.merge_wait, request.cancel);
  if (!lock.ok()) return lock.error();
  struct Release {
    FileLock& turn;
    ~Release() { turn.remove(); }  // one file for each run would pile up in the user's repository
  } release{*lock};
  for (int rounds = 0; rounds < kMaxRounds; ++rounds) {
    EZ_ASSIGN(const bool done, round());
    if (done) return {};
  }
  return Error(Code::RepositoryBusy, "the branch " + request.into + " was moved by others during each of " +
                                         std::to_string(kMaxRounds) + " merges");
}

Result<MergeResult> WorkspaceManager::merge(const MergeRequest& request, const Verify& verify,
                                            MergeResolver* resolver) {
  EZ_ASSIGN(const Git git, Git::open(request.repository));
  EZ_TRY(git.check_branch_name(request.into));
  MergeRequest exact = request;
  EZ_ASSIGN(exact.commit, git.commit_of(request.commit));
  if (exact.commit.empty())
    return Error(Code::GitFailed, "no commit " + request.commit + " in " + request.repository);
  MergeResult result;
  EZ_TRY(in_merge_turn(git, request, [&]() -> Result<bool> {
    EZ_ASSIGN(const std::optional<MergeResult> tried, try_merge(git, exact, verify, resolver));
    if (tried) result = *tried;
    return tried.has_value();
  }));
  return result;
}

}  // namespace ez::agents
