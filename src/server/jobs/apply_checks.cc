#include "jobs/apply_checks.h"

#include <algorithm>

#include "base/job_record.h"
#include "base/shell_word.h"
#include "base/shortened.h"
#include "base/split.h"
#include "base/value_members.h"
#include "git/workspace/git_changes.h"
#include "jobs/job.h"
#include "jobs/workflow_text.h"
#include "orchestration/applied_check.h"
#include "orchestration/each_job.h"
#include "orchestration/labels.h"
#include "verdict/verdict.h"

namespace ez::jobs {
namespace {

constexpr std::size_t kMaxCheckReasonBytes = 300;

std::string as_one_check(std::vector<std::string> checks) {
  if (checks.size() == 1) return checks[0];
  for (std::string& check : checks) check = "bash -eo pipefail -c " + pasteable_word(check);
  return join_texts(checks, " &&\n");
}

Value applies_label(std::vector<std::string> runs) {
  while (join_texts(runs, " ").size() > orchestration::kMaxLabelValueBytes) runs.pop_back();
  return Value::Map{{std::string(orchestration::kAppliesLabel), join_texts(runs, " ")}};
}

}  // namespace

Result<ChecksOfRun> checks_of_run(const ApiRead& get, const Value& run) {
  const std::string id(run.string_or("id", ""));
  const Error unknown(Code::VerifyFailed,
                      "your branch has new commits, and the checks of " + id + " cannot run outside of it",
                      "Merge " + std::string(run.string_or("branch", "")) + " yourself, and run them.");
  EZ_ASSIGN(const auto workflow, stored_workflow(get, run));
  std::vector<std::string> checks;
  const auto add = [&](std::string_view check) {
    std::erase(checks, check);
    if (!check.empty()) checks.emplace_back(check);
  };
  const auto add_rendered = [&](const std::optional<Template>& script) -> Status {
    if (!script) return {};
    const auto check = script->render([](std::string_view) { return nullptr; }, Template::Quoting::kShell);
    if (!check.ok()) return unknown;
    add(*check);
    return {};
  };
  if (member_at(run, "goal").is_map()) {
    EZ_ASSIGN(const Value goal, get("/v1/runs/" + id + "/goal"));
    for (const Value& requirement : list_at(goal, "requirements")) {
      if (requirement.string_or("state", "") == "holds") add(requirement.string_or("check", ""));
    }
    for (const Value& suite : list_at(member_at(run, "goal"), "tests")) add(suite.string_or("command", ""));
  } else if (!job_of_run(run).is_change()) {
    for (const orchestration::Task& task : workflow->tasks) {
      if (task.workspace == orchestration::WorkspaceMode::kWrite) EZ_TRY(add_rendered(task.verify));
    }
  }
  EZ_TRY(add_rendered(workflow->gate));
  const auto environment = workflow->tasks.empty() ? nullptr : workflow->tasks.front().environment;
  const bool are_found = job_of_run(run).is_change() && environment &&
                         environment->find("parts") == nullptr &&
                         environment->string_or("found_check", "") == join_texts(checks, "\n");
  return ChecksOfRun{std::move(checks), are_found};
}

Status describe_merge_check(const ApiRead& get, const agents::Git& git, ApplyProgress& progress) {
  const ApplyPlan& plan = *progress.landing.plan;
  const Repository repository = look_at_repository(git.top());
  std::vector<std::string> commands, runs, works;
  std::string name_space;
  for (const PlanStep& step : plan.steps) {
    const Offer& offer = progress.landing.offers[step.offer];
    runs.push_back(offer.run);
    works.push_back(offer.work.tip);
    EZ_ASSIGN(const Value run, get("/v1/runs/" + offer.run));
    name_space = run.string_or("namespace", "default");
    EZ_ASSIGN(ChecksOfRun checks, checks_of_run(get, run));
    // The branch may have gained tests since the job began.
    if (checks.are_of_project) {
      EZ_ASSIGN(const bool with_changes, agents::is_snapshot(git, offer.work.base));
      const std::string present =
          check_of({}, with_changes ? look_at_repository(git.top(), true) : repository);
      if (!present.empty()) checks.commands = {present};
    }
    if (checks.commands.empty() && progress.landing.applying.allows_unchecked_as_shown)
      EZ_TRY(refuse_unchecked(progress.landing.applying, run));
    for (const std::string& command : checks.commands) {
      if (std::ranges::count(commands, command) == 0) commands.push_back(command);
    }
    const std::string list(orchestration::each::command_of(job_of_run(run), member_at(run, "inputs")));
    if (!list.empty())
      progress.landing.answers[step.offer].notes.push_back("Its list was not run again; `" + list +
                                                           "` shows whether your newer code has items.");
  }
  Request request;
  request.work = MergeCheck{};
  request.verify = progress.verify = as_one_check(commands);
  request.network = progress.network;
  EZ_ASSIGN(const Job job, make_job(request, repository));
  progress.workflow = workflow_text(job.workflow);
  Value::Map inputs{{"repo", progress.landing.applying.repository},
                    {"commit", plan.steps.back().merge},
                    {"base", plan.from},
                    {"works", join_texts(works, " ")}};
  std::erase_if(inputs, [&](const auto& input) {
    return member_at(job.workflow, "inputs").find(input.first) == nullptr;
  });
  progress.start = Value::Map{{"workflow", workflow_name(request)},
                              {"namespace", name_space},
                              {"inputs", std::move(inputs)},
                              {"labels", applies_label(runs)}};
  return {};
}

Result<verdict::TestCounts> outcome_of_merge_check(const Value& run) {
  const std::string id(run.string_or("id", "")), state(run.string_or("state", ""));
  if (state == "succeeded") {
    verdict::TestCounts all;
    for (const verdict::Step& step : verdict::verdict_in(run).value_or(verdict::Verdict()).steps) {
      if (!step.tests) continue;
      all.passed += step.tests->passed;
      all.failed += step.tests->failed;
    }
    return all;
  }
  if (state != "failed")
    return Error(Code::CallCancelled,
                 "the check " + id + (state == "cancelled" ? " was cancelled" : " cannot go on"),
                 "Apply the job again.");
  std::string_view reason = member_at(run, "error").string_or("message", "");
  for (const Value& task : list_at(run, "tasks"))
    reason = member_at(task, "error").string_or("message", reason);
  return Error(Code::VerifyFailed,
               "the check does not pass on your branch with this work (" +
                   shortened(take_until(reason, '\n'), kMaxCheckReasonBytes) + ")",
               "`ez logs " + id + " check` has its output.");
}

}  // namespace ez::jobs
