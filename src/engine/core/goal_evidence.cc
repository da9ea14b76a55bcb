#include "core/goal_evidence.h"

#include <algorithm>

#include "core/goal_run.h"
#include "core/goal_view.h"
#include "core/merge_line.h"
#include "core/view_queue.h"

namespace ez::core {
namespace {

// The task whose merge is the head of the run's branch, if its checks have passed.
const Task* last_checked_merge(const Run& run) {
  const std::string head = goal_commit(run);  // an earlier run may have merged it
  for (std::uint32_t i = 0; i < run.tasks.size() && !head.empty(); ++i) {
    const Task& task = run.tasks[i];
    if (task.get().head == head && merge_check_view(task).bool_or("passed", false)) return &task;
  }
  return nullptr;
}

}  // namespace

std::string goal_commit(const Run& run) { return moment_of(run, 0).head; }

Value::List requirement_evidence(const Run& run) {
  const Task* merge = last_checked_merge(run);
  // Only the merges that follow a goal, for its pull request, have all checks in their gate.
  if (merge != nullptr && run.goal->samples && merge->definition < run.goal->steps.size()) merge = nullptr;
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

Value::List project_test_evidence(const Run& run) {
  const Task* merge = last_checked_merge(run);
  const Value check = merge == nullptr ? Value() : merge_check_view(*merge);
  Value::List all;
  if (const Value* ran = check.find("project_tests"); ran != nullptr && ran->is_list()) all = ran->as_list();
  std::erase_if(all, [](const Value& one) { return !one.is_map(); });
  const auto is_given = [](const Value& one) { return !one.bool_or("found", false); };
  const auto suite = std::ranges::find_if(run.goal->requirements, &goals::Requirement::is_optional);
  if (suite != run.goal->requirements.end() && !suite->verdict.is_null() &&
      std::ranges::none_of(all, is_given) &&
      ((run.head.empty() && run.goal->earlier_runs.empty()) ||
       suite->verdict.string_or("commit", "") == goal_commit(run))) {
    all.insert(all.begin(), Value::Map{{"command", suite->check},
                                       {"found", false},
                                       {"passed", suite->verdict.bool_or("passed", false)}});
  }
  for (Value& one : all) one.set("commit", goal_commit(run));
  return all;
}

}  // namespace ez::core
