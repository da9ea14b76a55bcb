#include "git/workspace/landing.h"

#include <set>

#include "base/split.h"
#include "git/workspace/goal_branch.h"
#include "git/workspace/squash.h"

namespace ez::agents {
namespace {

Result<std::string> present_head(const Git& git, const Landing& landing) {
  if (!landing.origin.of_goal) return git.commit_of("refs/heads/" + landing.branch);
  // Without the run's time of creation, no other name is looked for.
  EZ_ASSIGN(RunBranch branch,
            find_run_branch(git, {landing.origin.run, landing.branch, landing.origin.head, "", 0, true}));
  return std::move(branch.head);
}

Result<bool> move_head(const Git& git, const Landing& landing, const FileLock& lock) {
  if (!landing.origin.of_goal)
    return git.move_branch(landing.branch, landing.head, landing.before, "ez: merge of " + landing.task,
                           lock);
  EZ_TRY(set_goal_head(git, landing.branch, landing.head, lock));
  return true;
}

}  // namespace

void drop_merged_branches(const Git& git, const std::vector<std::string>& branches, const std::string& head,
                          const FileLock& lock) {
  std::set<std::string> refs;
  for (const std::string& branch : branches) {
    if (!branch.empty()) refs.insert("refs/heads/" + branch);
  }
  if (refs.empty()) return;
  GitCall find;
  // A person who settled a conflict may still stand on the branch.
  find.arguments = {"for-each-ref", "--merged=" + head,
                    "--format=%(if)%(worktreepath)%(then)%(else)%(refname) %(objectname)%(end)"};
  find.arguments.insert(find.arguments.end(), refs.begin(), refs.end());
  const auto listed = git.text(find);
  if (!listed.ok()) return;
  GitCall drop;
  drop.arguments = {"update-ref", "--stdin"};
  drop.lock = &lock;
  for (const std::string& line : split_between(*listed, '\n')) {
    if (refs.contains(line.substr(0, line.find(' '))) && !line.ends_with(head))
      drop.input += "delete " + line + "\n";
  }
  if (drop.input.empty()) return;
  [[maybe_unused]] const auto gone = git.run(drop);
}

Result<bool> land(const Git& git, const Landing& landing, const FileLock& lock, const RecordLanding& record) {
  EZ_ASSIGN(const std::string now, present_head(git, landing));
  if (now != landing.before) return now == landing.head;
  if (!landing.origin.of_goal) {
    // A person may have checked it out while the check ran, and moving it would make their tree look changed.
    EZ_ASSIGN(const std::string where, git.checked_out_at(landing.branch, lock));
    if (!where.empty())
      return Error(Code::BranchCheckedOut,
                   "the run's branch " + landing.branch + " is checked out at " + where);
  }
  if (record) EZ_TRY(record(landing.head));
  auto moved = move_head(git, landing, lock);
  if (moved.ok() && *moved) {
    drop_merged_branches(git, landing.task_branches, landing.head, lock);
    if (landing.origin.of_goal) drop_squashed_branches(git, landing.task_branches, landing.head, lock);
  } else if (record) {
    [[maybe_unused]] const Status taken_back = record("");
  }
  return moved;
}

}  // namespace ez::agents
