#include "checks/judge/apply_check.h"

#include <algorithm>
#include <map>

#include "base/sha256.h"
#include "base/shortened.h"
#include "base/split.h"
#include "checks/compare/test_report.h"
#include "checks/judge/merged_check.h"
#include "checks/run/sandbox_runs.h"
#include "orchestration/applied_check.h"
#include "workplace/environment/described_item.h"

namespace ez::agents::checks {

namespace {

constexpr int kMaxAppliedTogether = 256;

struct AppliedWork {
  std::string head;                // the person's commit
  std::vector<std::string> works;  // that are merged onto it
};

Result<AppliedWork> read_applied_work(const Git& git, const std::string& merge) {
  EZ_ASSIGN(const std::string log,
            git.text({"log", "--first-parent", "--format=%P %s",
                      "--max-count=" + std::to_string(kMaxAppliedTogether), merge, "--"}));
  AppliedWork applied;
  for (std::string_view line : split_ended<std::string_view>(log, '\n')) {
    const std::string_view first = take_until(line, ' '), second = take_until(line, ' ');
    if (!is_object_id(second) || (!applied.works.empty() && line != orchestration::kMergeToCheck)) break;
    applied.head = first;
    applied.works.emplace_back(second);
  }
  if (applied.works.empty()) return Error(Code::GitFailed, merge + " is no merge");
  return applied;
}

Result<CheckRun> check_merge_commit(const Job& of_merge) {
  EZ_ASSIGN(const Git git, Git::open(of_merge.item.workspace.repository));
  EZ_ASSIGN(const std::string merge, git.start_of(of_merge.item.workspace.base));
  EZ_ASSIGN(const AppliedWork applied, read_applied_work(git, merge));
  const std::string& head = applied.head;
  protocol::WorkItem from_head = of_merge.item;
  from_head.workspace.base = head;
  from_head = described_item(from_head).item;
  const Job job = of_merge.of(from_head);
  const std::string& script = job.item.verify;
  job.log.note("verify: " + check_name(script));
  EZ_ASSIGN(const StepReport steps, judge_steps(job, head, merge, Occasion::kMerge));
  if (!steps.failure.empty()) return steps.as_failed_run();

  Value agent_work;
  for (const std::string& work : applied.works)
    agent_work.set(work, Value::Map{{"protected", true}, {"check", sha256_hex(script)}});
  MergedRequest request{.commit = merge,
                        .before = head,
                        .script = script,
                        .of_change = true,
                        .certain = true,
                        .agent_work = &agent_work};
  // A test that the work has fixed may not fail again.
  std::map<std::string, CheckRun> runs;
  const auto run_on = [&](const std::string& commit) -> const CheckRun& {
    if (!runs.contains(commit))
      runs.emplace(commit, check_tree(job, {view_of(job.item, commit)}, {script, {}, false, Reuse::kAny}));
    return runs.at(commit);
  };
  const auto passes_on = [&](const std::string& commit, const TestResult& test) {
    const CheckRun& run = run_on(commit);
    const TestResult* there = run.tests ? run.tests->find(test) : nullptr;
    return there != nullptr && there->outcome == TestOutcome::kPassed;
  };
  request.may_stay = [&](const TestResult& test) {
    return std::ranges::all_of(applied.works, [&](const std::string& work) {
      if (!passes_on(work, test)) return run_on(work).ran.ok();
      const Result<std::string> fork = git.text({"merge-base", head, work});
      return fork.ok() && passes_on(*fork, test);
    });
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
