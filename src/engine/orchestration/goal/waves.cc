#include "orchestration/goal/waves.h"

#include <algorithm>

#include "base/ascii.h"
#include "expression/expression.h"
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
    if (step.role == Role::kWork && !step.agent.empty() && !step.is_job && step.candidates <= 1 &&
        step.dependencies.empty() && !step.checks.empty() && std::ranges::all_of(step.checks, awaits_writer))
      step.beside = step.drafting = true;
  }
}

bool is_of_wave(const Step& step) { return step.role == Role::kWork && (step.beside || step.is_job); }

std::string with_test_files(std::string command, const std::vector<std::string>& paths) {
  std::string words;
  for (const std::string& path : paths) {
    if (!words.empty()) words += ' ';
    if (is_alphanumeric_or(path, "/._-")) {
      words += path;
    } else {
      append_shell_word(words, path);
    }
  }
  for (std::size_t at = 0; (at = command.find(kFileInTestCommand, at)) != std::string::npos;
       at += words.size())
    command.replace(at, kFileInTestCommand.size(), words);
  return command;
}

std::string starter_test_command(const Goal& goal, const std::vector<std::string>& paths) {
  const std::string command(goal.design.starter.string_or("test_file", ""));
  return command.find(kFileInTestCommand) == std::string::npos ? "" : with_test_files(command, paths);
}

bool only_runs_its_file(const Goal& goal, const Requirement& requirement) {
  return requirement.of_job ||
         (requirement.test_count > 0 && requirement.check == starter_test_command(goal, {requirement.test}));
}

bool is_read_from_suite(const Goal& goal, const Requirement& requirement) {
  return goal.knows_jobs && has_starter(goal) &&
         (requirement.is_optional || only_runs_its_file(goal, requirement));
}

bool is_shown_by_suite(const Goal& goal, const Step& step) {
  return is_of_wave(step) && (step.verify.empty() || step.is_job) &&
         std::ranges::all_of(step.requirements,
                             [&](Index index) { return only_runs_its_file(goal, goal.requirements[index]); });
}

}  // namespace ez::orchestration::goals
