#include "verdict/project_steps.h"

#include <algorithm>
#include <set>

#include "base/script_summary.h"
#include "base/shell_word.h"
#include "verdict/steps.h"

namespace ez::verdict {
namespace {

void add_ran_step(const StepRecord& entry, const std::string& commit, bool decides, ProjectSteps& out) {
  const std::string& name = entry.name;
  Step step{entry.kind, entry.result, "", entry.command, entry.reason, commit};
  step.text = name + (step.kind == StepKind::kHooks ? "" : " (" + std::string(to_text(entry.kind)) + ")");
  if (!step.reason.empty()) step.text += "; " + step.reason;
  if (entry.red_before) {
    step.text += ", except for what it reported before";
    out.has_old_failures = true;
  }
  if (!entry.rewrites.empty()) step.text += "; its changes to " + entry.rewrites + " were undone";
  if (step.result == StepResult::kPassed) {
    if (decides && step.kind != StepKind::kHooks && step.kind != StepKind::kFormat)
      out.passed.push_back(name);
  } else if (!decides) {
    out.has_untried = true;
  } else if (out.shortfall.empty()) {
    out.shortfall = name + (step.result == StepResult::kFailed ? " fails" : " gave no result");
  }
  out.steps.push_back(std::move(step));
}

std::string commit_of_steps(const RunFacts& run) {
  for (const TaskFacts& task : run.tasks) {
    for (const CheckFacts& check : task.checks) {
      if (const auto& tests = check.last_run.tests; tests && tests->joint) return tests->joint->commit;
    }
  }
  return run.commit;
}

// One finding for all steps that lower the outcome because of this machine.
void add_remedy(const StepsEvidence& steps, const std::set<std::string>& deciding, ProjectSteps& out) {
  std::vector<SkippedCommand> untried;
  for (const StepRecord& entry : steps.ran) {
    if (entry.result == StepResult::kNotTried && deciding.contains(entry.name) &&
        (entry.reason.ends_with("is not installed") || entry.reason.ends_with("the network")))
      untried.push_back({entry.command, entry.reason});
  }
  std::ranges::copy_if(steps.not_run, std::back_inserter(untried), &SkippedCommand::decides);
  if (untried.empty()) return;
  const SkippedCommand& first = untried.front();
  const std::string cure = first.command == "pre-commit run"
                               ? "`ez env allow github.com` installs its hooks, or "
                           : first.reason.ends_with("not installed") ? "Install it, or "
                                                                     : "";
  out.findings.push_back(
      {"steps_not_tried", Severity::kNote, "",
       name_of({first.command}) + " has no result: " + first.reason + ". " + cure + "`ez env skip " +
           pasteable_word(leading_words(first.command)) + "` leaves the step to CI" +
           (untried.size() > 1 ? " (" + std::to_string(untried.size() - 1) + " more without a result)"
                               : "")});
}

}  // namespace

bool has_remark(const RunFacts& run, std::string_view kind) {
  return std::ranges::any_of(run.tasks, [&](const TaskFacts& task) {
    return task.progress == Progress::kMerged && std::ranges::count(task.remarks, kind, &Finding::kind) > 0;
  });
}

ProjectSteps project_steps_of(const RunFacts& run) {
  ProjectSteps out;
  if (!run.is_settled || std::ranges::count(run.tasks, Progress::kMerged, &TaskFacts::progress) == 0)
    return out;
  // A resumed run begins with work that only the evidence of its tasks tells of.
  std::set<std::string> deciding, uncovered;
  const auto take = [&](const StepsEvidence& steps) {
    for (const StepRecord& entry : steps.ran) {
      if (entry.decides) deciding.emplace(entry.name);
    }
    uncovered.insert(steps.uncovered.begin(), steps.uncovered.end());
  };
  const StepsEvidence last = run.steps.value_or(StepsEvidence());
  take(last);
  for (const TaskFacts& task : run.tasks) {
    // A goal gains steps as it goes, which cover its earlier work.
    if (task.progress == Progress::kMerged && !(run.goal && run.steps) && task.evidence.steps)
      take(*task.evidence.steps);
  }
  const std::string commit = commit_of_steps(run);
  for (const StepRecord& entry : last.ran) add_ran_step(entry, commit, deciding.contains(entry.name), out);
  if (out.steps.empty() && !deciding.empty())
    out.shortfall = *deciding.begin() + " did not run on the final tree";
  if (!uncovered.empty()) {
    const std::string files = first_names({uncovered.begin(), uncovered.end()});
    out.findings.push_back({"not_covered", Severity::kWarning, "", "no step covers " + files});
    if (out.shortfall.empty())
      out.shortfall = "no step covers " + (uncovered.size() == 1 ? files : "some changed files");
  }
  for (const TaskFacts& task : run.tasks) {
    if (out.shortfall.empty() && task.progress == Progress::kMerged && !task.evidence.tests_not_run.empty())
      out.shortfall = "the new " + first_names(task.evidence.tests_not_run) + " did not run";
  }
  if (out.shortfall.empty() && has_remark(run, "service_absent")) out.shortfall = "a service was missing";
  if (out.shortfall.empty() && has_remark(run, "packages_unmatched"))
    out.shortfall = "with packages that differ from those that it asks for";
  if (out.shortfall.empty() && has_remark(run, "extras_lent"))
    out.shortfall = "with your ignored files or variables";
  add_remedy(last, deciding, out);
  for (const SkippedCommand& entry : last.not_run) {
    Step step{.command = entry.command, .reason = entry.reason};
    step.text = name_of({step.command}) + "; " + step.reason;
    if (entry.decides && out.shortfall.empty()) out.shortfall = name_of({step.command}) + " did not run";
    out.has_untried = true;
    out.steps.push_back(std::move(step));
  }
  return out;
}

}  // namespace ez::verdict
