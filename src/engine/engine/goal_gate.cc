#include "engine/goal_gate.h"

#include <algorithm>
#include <set>

#include "base/name_list.h"
#include "base/random.h"
#include "core/goal_evidence.h"
#include "core/goal_run.h"
#include "core/goal_sync.h"
#include "engine/goal_items.h"
#include "engine/test_items.h"
#include "orchestration/file/scenarios.h"
#include "orchestration/goal/check_sequence.h"
#include "orchestration/goal/starter.h"
#include "orchestration/goal/waves.h"

namespace ez::engine {
namespace {

namespace goals = orchestration::goals;
using RequirementSet = std::set<goals::Index>;

constexpr std::size_t kSampledChecks = 5;  // for each task

// Nothing would follow the merges for a pull request.
bool takes_samples(const core::Run& run) { return run.goal && run.goal->samples && !run.goal->finished; }

RequirementSet completed_by(const core::Run& run, std::span<const std::uint32_t> tasks) {
  RequirementSet completed;
  for (const std::uint32_t index : tasks) {
    if (const goals::Step* step = core::step_of(run, index))
      completed.insert(step->requirements.begin(), step->requirements.end());
  }
  return completed;
}

RequirementSet kept_green(const core::Run& run, std::span<const std::uint32_t> ahead) {
  // No other change is checked while a sync step is at the front.
  if (!run.merge_queue.empty() && core::is_forced_sync(run, run.merge_queue.front())) return {};
  const RequirementSet completed = completed_by(run, ahead);
  const bool reads_suite = takes_samples(run) && goals::has_starter(*run.goal) && project_tests_request(run);
  RequirementSet green;
  for (goals::Index i = 0; i < run.goal->requirements.size(); ++i) {
    const goals::Requirement& one = run.goal->requirements[i];
    if (reads_suite && goals::is_read_from_suite(*run.goal, one)) continue;
    // A guard that has passed on an earlier head is kept green while it waits for its verdict on this one.
    const bool has_passed = one.state == goals::Standing::kOpen && one.awaits_verdict &&
                            one.verdict.is_null() && one.probe.bool_or("held_before", false);
    if (one.state == goals::Standing::kHolds || has_passed || (one.accepted && completed.contains(i)))
      green.insert(i);
  }
  return green;
}

std::string sequence_of(const goals::Goal& goal, const RequirementSet& indexes) {
  std::vector<goals::NamedCheck> checks;
  std::vector<std::string> scenarios, accepted;  // they share one start of the product and the browser
  for (const goals::Index index : indexes) {
    const goals::Requirement& requirement = goal.requirements[index];
    if (const auto own = orchestration::scenarios_of_check(requirement.check); !own.empty()) {
      scenarios.insert(scenarios.end(), own.begin(), own.end());
      accepted.push_back(requirement.id);
      continue;
    }
    checks.push_back({"the check of requirement " + requirement.id, ""});
    append_shell_word(checks.back().word, requirement.check);
  }
  if (!scenarios.empty()) {
    checks.push_back({"a scenario of " + name_list(accepted), ""});
    append_shell_word(checks.back().word, orchestration::replay_command(scenarios));
  }
  return goals::check_sequence(goals::distinct_checks(checks));
}

// A task draws in the same order at each attempt, so that it cannot escape a check by trying again.
// Test files are left to the project's tests, which every merge runs.
void draw_sample(const core::Run& run, goals::Index task, const RequirementSet& pool, RequirementSet& drawn) {
  const goals::Goal& goal = *run.goal;
  const bool runs_tests =
      !core::project_test_evidence(run).empty() ||
      std::ranges::any_of(pool, [&](goals::Index index) { return goal.requirements[index].is_optional; });
  const goals::Step& step = goal.steps[task];
  const std::uint64_t seed = step.requirements.empty() ? task : step.requirements[0];
  std::vector<std::pair<std::uint64_t, goals::Index>> order;
  for (const goals::Index index : pool) {
    if (!goal.requirements[index].is_optional && (!runs_tests || goal.requirements[index].test.empty()))
      order.emplace_back(SeededRandom(seed << 32U | index).next(), index);
  }
  std::ranges::sort(order);
  for (std::size_t i = 0; i < std::min(order.size(), kSampledChecks); ++i) drawn.insert(order[i].second);
  if (!step.repairs) return;
  // The easiest repair would take that change back.
  for (const goals::Index culprit : step.dependencies) {
    for (const goals::Index index : goal.steps[culprit].requirements) {
      if (pool.contains(index)) drawn.insert(index);
    }
  }
}

// By requirement, the task whose work the merged tasks have not seen, and may conflict with.
std::map<goals::Index, std::string> unseen_work(const core::Run& run, std::span<const std::uint32_t> own,
                                                std::span<const std::uint32_t> ahead) {
  std::int64_t began_ms = INT64_MAX;
  for (const std::uint32_t index : own) began_ms = std::min(began_ms, run.tasks[index].started_ms);
  std::map<goals::Index, std::string> owners;
  for (std::uint32_t i = 0; i < std::min<std::size_t>(run.goal->steps.size(), run.tasks.size()); ++i) {
    const core::Task& task = run.tasks[i];
    if ((task.finished_ms < began_ms || task.get().head.empty()) && std::ranges::count(ahead, i) == 0)
      continue;
    for (const goals::Index index : run.goal->steps[i].requirements) owners[index] = run.goal->steps[i].id;
  }
  return owners;
}

}  // namespace

std::string requirement_checks(const core::Run& run, std::span<const std::uint32_t> ahead) {
  RequirementSet green = kept_green(run, ahead);
  if (takes_samples(run))
    std::erase_if(green, [&](goals::Index index) { return !run.goal->requirements[index].is_optional; });
  return sequence_of(*run.goal, green);
}

CheckSample check_sample(const core::Run& run, std::span<const std::uint32_t> own,
                         std::span<const std::uint32_t> ahead) {
  if (!takes_samples(run)) return {};
  const goals::Goal& goal = *run.goal;
  RequirementSet pool = kept_green(run, ahead), drawn;
  for (const goals::Index index : completed_by(run, own)) pool.erase(index);
  const bool records = std::ranges::any_of(
      own, [&](std::uint32_t task) { return goal.steps[task].role == goals::Role::kRecord; });
  for (const std::uint32_t task : own) {
    if (goal.steps[task].role != goals::Role::kWork) drawn = pool;
    draw_sample(run, task, pool, drawn);
  }
  if (drawn.empty()) return {};
  const bool is_sample = std::ranges::all_of(own, [&](std::uint32_t task) {
    return goal.steps[task].role == goals::Role::kWork && !goal.steps[task].repairs;
  });
  const auto unseen = unseen_work(run, own, ahead);
  Value::List checks;
  for (const goals::Index index : pool) {
    if (!drawn.contains(index) && !unseen.contains(index)) continue;
    const goals::Requirement& requirement = goal.requirements[index];
    checks.push_back(Value::Map{{"requirement", requirement.id},
                                {"number", std::int64_t{requirement.check_step}},
                                {"script", goals::check_script(requirement)},
                                {"held", true},
                                {"test", demanded_tests(requirement)},
                                {"heavy", !requirement.test.empty()},
                                {"spare", is_sample},
                                {"shares", !records}});
    if (!drawn.contains(index)) checks.back().set("only_with", unseen.at(index));
  }
  return {std::move(checks), sequence_of(goal, drawn)};
}

}  // namespace ez::engine
