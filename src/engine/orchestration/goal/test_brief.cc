#include "orchestration/goal/test_brief.h"

#include <algorithm>
#include <set>

#include "base/name_list.h"
#include "base/shortened.h"
#include "orchestration/goal/access.h"
#include "orchestration/goal/briefs.h"
#include "orchestration/goal/starter.h"
#include "orchestration/goal/test_files.h"
#include "orchestration/goal/test_writers.h"
#include "prompts/prompts.h"

namespace ez::orchestration::goals {
namespace {

constexpr std::size_t kMaxAskedTestsText = 96 * 1024;
constexpr std::size_t kMaxTasksForWriter = 24 * 1024;
constexpr std::size_t kMaxShownTestsText = 24 * 1024;

// Whole test files, as many as fit. The worker adds the fixtures, which change as other tasks land.
std::string pending_texts(const Goal& goal, const Step& step) {
  std::string out;
  for (const TestFile* file : test_files_for(goal, step)) {
    if (!file->has_tests || file->mode.empty() || is_access_file(file->path) || file->lander != kNone)
      continue;
    out += "==> " + file->path + " <==\n";
    out += out.size() + file->text.size() < kMaxShownTestsText ? file->text + "\n" : "(not shown)\n\n";
  }
  return out;
}

std::string asked_test_text(const Goal& goal, const Requirement& requirement) {
  const std::string& complaint = goal.steps[requirement.check_step].prompt;
  return requirement_in_full(requirement) + "File: " + requirement.test +
         (requirement.guard ? " (its tests may pass already)\n" : "\n") +
         (complaint.empty() ? "" : "What was wrong with its earlier tests: " + complaint + "\n") + "\n";
}

// The tests of a task can rely only on their work.
std::string earlier_tasks_text(const Goal& goal, const Step& task) {
  std::string ids;
  for (const Index index : needs_of(goal, task)) {
    const Step& needed = goal.steps[index];
    if (needed.role == Role::kWork && !needed.skeleton) ids += (ids.empty() ? "" : ", ") + needed.id;
  }
  return " (depends on " + (ids.empty() ? "no other task" : ids) + ")";
}

}  // namespace

std::string test_writer_brief(const Goal& goal, Index writer, const std::string& description) {
  const bool knows_command = !goal.design.starter.string_or("test_file", "").empty();
  std::string out = prompts::text(
      "goal/test-writer", {{"tools", has_starter(goal) ? prompts::text("goal/test-tools-starter")
                                                       : prompts::text("goal/test-tools")},
                           {"sharing", goal.steps[writer].beside ? prompts::text("goal/test-fixtures-own")
                                                                 : prompts::text("goal/test-fixtures")},
                           {"command", knows_command ? ""
                                                     : prompts::text("goal/test-command",
                                                                     {{"commands_file", kTestCommandsFile}}) +
                                                           "\n\n"}});
  add_description(out, description);
  const std::vector<Index> indexes = asked_of(goal, writer);
  std::string asked, tasks;
  for (const Index index : indexes) asked += asked_test_text(goal, goal.requirements[index]);
  for (const RetiredTest& one : retired_by(goal, writer))
    asked += prompts::text("goal/test-retired", {{"requirement", one.id}, {"file", one.path}}) + "\n";
  for (const Step& step : goal.steps) {
    if (step.role == Role::kWork && step.outcome == Outcome::kOpen && !step.prompt.empty() &&
        std::ranges::find_first_of(step.requirements, indexes) != step.requirements.end())
      tasks += "- " + step.id + earlier_tasks_text(goal, step) + ": " + step.prompt + "\n";
  }
  add_section(out, "Your task", asked, kMaxAskedTestsText);
  add_section(out, "What the other agents are asked", tasks, kMaxTasksForWriter);
  add_section(out, "Files of earlier test writers in your tree", pending_texts(goal, goal.steps[writer]),
              2 * kMaxShownTestsText);
  return out + access_brief(goal, writer);
}

std::string own_tests_brief(const Goal& goal, const Step& task) {
  std::set<std::string> commands;
  for (const Index index : task.requirements) {
    const Requirement& one = goal.requirements[index];
    if (!one.test.empty()) commands.insert(task.beside ? one.test : one.check);
  }
  if (commands.empty()) return "";
  // The same words for the draft and for its check, so that the agent is not asked again.
  if (task.beside)
    return "\n\n## Your tests\n\n" +
           prompts::text("goal/tests-beside", {{"files", name_list({commands.begin(), commands.end()})}});
  std::string out, text = prompts::text("goal/own-tests") + "\n\n";
  for (const std::string& command : commands) text += "    " + command + "\n";
  add_section(out, "Your tests", text + "\n" + pending_texts(goal, task), 2 * kMaxShownTestsText);
  return out;
}

}  // namespace ez::orchestration::goals
