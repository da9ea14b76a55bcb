#include "checks/judge/joint_check.h"

#include <algorithm>

#include "base/json.h"
#include "base/name_list.h"
#include "checks/compare/test_report.h"
#include "checks/plan/colleagues.h"
#include "checks/run/check_memory.h"
#include "checks/run/clean_check.h"
#include "checks/run/sandbox_runs.h"
#include "git/workspace/three_way.h"

namespace ez::agents::checks {
namespace {

// As `ez apply` merges them, so that it comes to the same tree.
Result<JointPass> merge_joint_works(const Job& job, const Git& git, const std::string& base,
                                    const JointWorks& works) {
  JointPass out;
  EZ_ASSIGN(std::string tree, tree_of(git, base));
  for (const auto& [run, commit] : works) {
    EZ_ASSIGN(MergeProblem merged, merge_three_way(git, {base, tree, commit}));
    if (!merged.text.empty()) {
      EZ_ASSIGN(const std::optional<Settlement> settled, job.host.memory->settle(git, merged));
      if (!settled) continue;
      merged.tree = settled->tree;
    }
    tree = merged.tree;
    out.works[run] = commit;
  }
  EZ_ASSIGN(out.commit, write_scratch_commit(git, tree, {base}, "Jobs that are checked together"));
  return out;
}

Status run_joint_steps(const Job& job, const std::string& base, JointPass& pass) {
  // A review's evidence is as complete as that of a merge, and it also notices changed settings.
  EZ_ASSIGN(const StepReport steps, judge_steps(job, base, pass.commit, Occasion::kReview));
  if (!steps.failure.empty()) return Error(Code::VerifyFailed, steps.failure);
  if (!steps.flags.empty() || !steps.remarks.empty())
    return Error(Code::VerifyFailed, "one of the jobs changes how a step runs");
  if (steps.evidence) pass.steps = evidence_value(*steps.evidence);
  return {};
}

Status run_joint_tests(const Job& job, const CheckRun& before, JointPass& pass) {
  protocol::WorkItem item = side_item(job.item);
  item.verify = job.item.verify;
  pass.run = check_tree(job.of(item), {.tree = workspace_of(item, pass.commit), .certain = true},
                        {item.verify, limited_by(before.process.duration).timeout, false, Reuse::kPassed});
  pass.run.demand_tests();
  EZ_TRY(pass.run.verdict());
  if (!pass.run.lists_all_tests()) return Error(Code::VerifyFailed, "the runner has not listed all tests");
  for (const TestResult& test : before.tests->with(TestOutcome::kPassed)) {
    const TestResult* same = pass.run.tests->find(test);
    if (same == nullptr || same->outcome != TestOutcome::kPassed)
      return Error(Code::VerifyFailed, test.id() + " no longer runs");
  }
  return {};
}

std::string name_of_joint_pass(const Job& job, const std::string& tree) {
  return "joint " + run_key(job) + " " + job.item.task + " " + std::to_string(job.item.attempt) + " " + tree;
}

}  // namespace

std::vector<std::string> other_jobs_in(const JointWorks& works, const Job& job) {
  std::vector<std::string> names;
  for (const auto& work : works) names.push_back(ez::to_text(work.first));
  std::erase(names, job.item.run);
  return names;
}

std::shared_ptr<const JointPass> check_together(const Job& job, const Git& git, const std::string& base,
                                                const CheckRun& before, const JointWorks& works) {
  const auto check = [&]() -> Result<JointPass> {
    EZ_ASSIGN(JointPass pass, merge_joint_works(job, git, base, works));
    if (pass.works.size() < 2) return JointPass();
    job.log.note("running a joint check with " + name_list(other_jobs_in(pass.works, job)));
    EZ_TRY(run_joint_steps(job, base, pass));
    EZ_TRY(run_joint_tests(job, before, pass));
    return pass;
  };
  Result<JointPass> pass = check();
  if (job.cancel.cancelled()) return nullptr;
  if (pass.ok()) return std::make_shared<const JointPass>(std::move(*pass));
  job.log.note("the joint check is halved, and counts against no job: " + pass.error().message());
  return nullptr;
}

void keep_joint_pass(const Job& job, const std::string& tree, const JointPass& pass, std::size_t affected) {
  verdict::CheckRecord record = check_record(pass.run);
  if (!record.tests) return;
  record.tests->joint = {pass.commit, other_jobs_in(pass.works, job), static_cast<std::int64_t>(affected)};
  Value evidence = evidence_value(record);
  evidence.set("environment", pass.run.environment.empty() ? Value() : Value(pass.run.environment));
  evidence.set("took_ms", std::max<std::int64_t>(pass.run.process.duration.count(), 1));
  evidence.set("cached", true);
  if (!pass.steps.is_null()) evidence.set("steps", pass.steps);
  std::ignore = job.host.memory->results.keep(name_of_joint_pass(job, tree), to_json(evidence));
}

Value joint_merge_evidence(const Job& job, const std::string& tree) {
  const auto is_own = [&](const protocol::MergeCheck& check) {
    return check.script == std::string_view(job.item.verify);
  };
  if (job.host.memory == nullptr || job.item.checks.find("shares_with") == nullptr ||
      !std::ranges::all_of(job.item.merge.checks, is_own))
    return {};
  return parsed_or_null(job.host.memory->results.find(name_of_joint_pass(job, tree)));
}

}  // namespace ez::agents::checks
