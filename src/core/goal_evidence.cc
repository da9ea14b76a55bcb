#include "core/goal_evidence.h"

#include "core/goal_run.h"
#include "core/goal_view.h"
#include "core/merge_line.h"
#include "core/view_queue.h"

namespace ez::core {
namespace {

// The task whose merge is the head of the run's branch, if its checks have passed.
const Task* last_checked_merge(const Run& run) {
  for (std::uint32_t i = 0; i < run.tasks.size() && !run.head.empty(); ++i) {
    const Task& task = run.tasks[i];
    if (task.get().head == run.head && merge_check_view(task).bool_or("passed", false)) return &task;
  }
  return nullptr;
}

}  // namespace

std::string goal_commit(const Run& run) { return moment_of(run, 0).head; }

Value::List requirement_evidence(const Run& run) {
  const Task* merge = last_checked_merge(run);
  const auto with_commit = [&](Value seen) {
    if (seen.is_map() && seen.string_or("commit", "").empty()) seen.set("commit", run.start_commit);
    return seen;
  };
  Value::List all = requirements_view(run);
  for (std::size_t i = 0; i < all.size(); ++i) {
    const goals::Requirement& requirement = run.goal->requirements[i];
    Value verdict = with_commit(requirement.verdict);
    if (requirement.state == goals::Standing::kHolds && merge != nullptr &&
        verdict.string_or("commit", "") != run.head) {
      verdict.set("commit", checked_commit(*merge));
      verdict.set("repeated_by", run.key_of(*merge));
    }
    all[i].set("seen_to_fail", with_commit(requirement.probe));
    all[i].set("verdict", std::move(verdict));
  }
  return all;
}

}  // namespace ez::core
