#include "checks/judge/apply_check.h"

#include "base/sha256.h"
#include "base/shortened.h"
#include "checks/compare/test_report.h"
#include "checks/judge/merged_check.h"
#include "checks/run/sandbox_runs.h"
#include "workplace/environment/described_item.h"

namespace ez::agents::checks {

namespace {

Result<CheckRun> check_merge_commit(const Job& of_merge) {
  EZ_ASSIGN(const Git git, Git::open(of_merge.item.workspace.repository));
  EZ_ASSIGN(const std::string merge, git.start_of(of_merge.item.workspace.base));
  EZ_ASSIGN(const std::string head, git.text({"rev-parse", merge + "^1"}));
  EZ_ASSIGN(const std::string work, git.text({"rev-parse", merge + "^2"}));
  protocol::WorkItem from_head = of_merge.item;
  from_head.workspace.base = head;
  from_head = described_item(from_head).item;
  const Job job = of_merge.of(from_head);
  const std::string& script = job.item.verify;
  job.log.note("verify: " + check_name(script));
  EZ_ASSIGN(const StepReport steps, judge_steps(job, head, merge, Occasion::kMerge));
  if (!steps.failure.empty()) return steps.as_failed_run();

  const Value agent_work(Value::Map{{work, Value::Map{{"protected", true}, {"check", sha256_hex(script)}}}});
  MergedRequest request{.commit = merge,
                        .before = head,
                        .script = script,
                        .of_change = true,
                        .certain = true,
                        .agent_work = &agent_work};
  // A test that the work has fixed may not fail again.
  std::optional<CheckRun> of_work, of_fork;
  request.may_stay = [&](const TestResult& test) {
    if (!of_work) of_work = check_tree(job, {view_of(job.item, work)}, {script, {}, false, Reuse::kAny});
    const TestResult* there = of_work->tests ? of_work->tests->find(test) : nullptr;
    if (there == nullptr || there->outcome != TestOutcome::kPassed) return of_work->ran.ok();
    const Result<std::string> fork = git.text({"merge-base", head, work});
    if (!fork.ok()) return false;
    if (!of_fork) of_fork = check_tree(job, {view_of(job.item, *fork)}, {script, {}, false, Reuse::kAny});
    const TestResult* at_fork = of_fork->tests ? of_fork->tests->find(test) : nullptr;
    return at_fork != nullptr && at_fork->outcome == TestOutcome::kPassed;
  };
  CheckRun run = check_merged(job, request).run;
  if (run.tests && run.tests->unfinished) run.demand_tests();
  return run;
}

}  // namespace

protocol::TaskResult check_apply(const Job& job) {
  protocol::TaskResult result = unfinished_result(job);
  const Result<CheckRun> ran = check_merge_commit(job);
  conclude(job, ran.ok() ? ran->verdict() : ran.error(), result);
  if (!ran.ok()) return result;
  result.exit_code = ran->failed_with.value_or(0);
  result.remarks = test_remarks(*ran);
  if (!ran->passed()) result.findings = shortened(ran->text, protocol::kMaxFindings / 2);
  return result;
}

}  // namespace ez::agents::checks
