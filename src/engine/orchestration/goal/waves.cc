#include "orchestration/goal/waves.h"

#include <algorithm>

#include "orchestration/goal/starter.h"
#include "orchestration/goal/test_writers.h"

namespace ez::orchestration::goals {

void begin_drafts(Goal& goal) {
  if (!goal.wide || !has_starter(goal)) return;
  const auto awaits_writer = [&](Index check) {
    return relays_test(goal.steps[check]) && goal.steps[check].outcome == Outcome::kOpen;
  };
  for (auto i = static_cast<Index>(goal.tests.begun_steps); i < goal.steps.size(); ++i) {
    Step& step = goal.steps[i];
    // The tests of a task that waits for others are ready in time.
    if (step.role == Role::kWork && !step.agent.empty() && step.candidates <= 1 &&
        step.dependencies.empty() && !step.checks.empty() && std::ranges::all_of(step.checks, awaits_writer))
      step.beside = step.drafting = true;
  }
}

bool is_of_wave(const Step& step) { return step.role == Role::kWork && step.beside; }

bool is_shown_by_suite(const Goal& goal, const Step& step) {
  const auto only_runs_file = [&](Index index) {
    const Requirement& one = goal.requirements[index];
    std::string command(goal.design.starter.string_or("test_file", ""));
    const std::size_t at = command.find(kFileInTestCommand);
    return at != std::string::npos && one.test_count > 0 &&
           one.check == command.replace(at, kFileInTestCommand.size(), one.test);
  };
  return is_of_wave(step) && step.verify.empty() && std::ranges::all_of(step.requirements, only_runs_file);
}

}  // namespace ez::orchestration::goals
