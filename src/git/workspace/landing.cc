#include "git/workspace/landing.h"

namespace ez::agents {
namespace {

// Its work is safe in the run's branch; a failure to tidy up is no failure of the merge. A person who settled
// a conflict may still stand on it.
void drop_task_branch(const Git& git, const Landing& landing, const FileLock& lock) {
  if (landing.task_branch.empty()) return;
  const auto where = git.checked_out_at(landing.task_branch, lock);
  if (!where.ok() || !where->empty()) return;
  [[maybe_unused]] const auto gone =
      git.move_branch(landing.task_branch, "", landing.task_commit, "ez: merged", lock);
}

}  // namespace

Result<bool> land(const Git& git, const Landing& landing, const FileLock& lock, const RecordLanding& record) {
  EZ_ASSIGN(const std::string now, git.commit_of("refs/heads/" + landing.branch));
  if (now != landing.before) return now == landing.head;
  // A person may have checked it out while the check ran, and moving it would make their tree look changed.
  EZ_ASSIGN(const std::string where, git.checked_out_at(landing.branch, lock));
  if (!where.empty())
    return Error(Code::BranchCheckedOut,
                 "the run's branch " + landing.branch + " is checked out at " + where);
  if (record) EZ_TRY(record(landing.head));
  auto moved =
      git.move_branch(landing.branch, landing.head, landing.before, "ez: merge of " + landing.task, lock);
  if (moved.ok() && *moved) {
    drop_task_branch(git, landing, lock);
  } else if (record) {
    [[maybe_unused]] const Status taken_back = record("");
  }
  return moved;
}

}  // namespace ez::agents
