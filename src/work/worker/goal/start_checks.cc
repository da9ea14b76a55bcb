#include "worker/goal/start_checks.h"

#include "base/name_list.h"
#include "base/shortened.h"
#include "checks/run/baseline.h"
#include "checks/trials/given_tests.h"
#include "project/description.h"
#include "worker/goal/check_group.h"
#include "worker/goal/roles.h"
#include "workplace/environment/described.h"
#include "workplace/visit.h"

namespace ez::agents {
namespace {

Result<std::vector<GroupedCheck>> run_before_task(const Job& job, const Value::List& asked) {
  EZ_ASSIGN(const Git git, Git::open(job.item.workspace.repository));
  EZ_ASSIGN(const std::string commit, checks::with_given_tests(git, job.item.goal->commit, *job.item.goal));
  return run_check_group(job, commit, asked, {kRequirementCheckTime});
}

}  // namespace

std::optional<protocol::TaskResult> refuse_passing_checks(const Job& job) {
  const Value::List& asked = job.item.goal->must_fail;
  if (asked.empty()) return std::nullopt;
  protocol::TaskResult result = unfinished_result(job);
  std::vector<std::string> passing;
  const auto group = run_before_task(job, asked);
  if (!group.ok()) {
    conclude(job, group.error(), result);
    return result;
  }
  for (const GroupedCheck& check : *group) {
    const bool passes = check.run->passed();
    job.log.note("the check of " + check.id() + (passes ? " passes" : " fails") + " before this task");
    if (passes) passing.push_back(check.id());
  }
  if (passing.empty()) return std::nullopt;
  conclude(job,
           Error(Code::CheckRefused, "the check of " + name_list(passing) +
                                         " passes before this task has begun, so it cannot show its work"),
           result);
  result.final = true;
  result.evidence = Value::Map{{"passed_before", Value::List(passing.begin(), passing.end())}};
  return result;
}

std::optional<protocol::TaskResult> refuse_without_check(const Job& job) {
  constexpr std::size_t kMaxAskedBytes = 60'000;  // of a variable
  // A product of jobs has passed its tests here, and a verification runs them beside its planner.
  if (job.item.goal->leads || job.item.goal->job || job.item.goal->judge) return std::nullopt;
  const std::string_view asked = job.item.goal->description;
  if (asked.empty() || !job.item.workspace.run_head.empty() || !learns_from_repository(job.item))
    return std::nullopt;
  const auto described = described_at_base(job.item);
  const std::string check = described.ok() ? project::test_script(*described) : "";
  if (check.empty()) return std::nullopt;
  const auto git = Git::open(job.item.workspace.repository);
  const auto start = git.ok() ? WorkspaceManager::start_of(*git, workspace_of(job.item)) : git.error();
  if (!start.ok()) return std::nullopt;
  checks::Baseline baseline = checks::run_baseline(job, {check, shortened(asked, kMaxAskedBytes)}, *start);
  protocol::TaskResult result = unfinished_result(job);
  result.remarks = std::move(baseline.remarks);
  const Status& works = baseline.end.status;
  // Other failures are the attempt's own to report, and a goal may be there to repair tests that hang.
  if (works.ok() || works.error().code() != Code::CommandFailed) return std::nullopt;
  conclude(job, works.error().in("no agent was started, because the project's tests cannot work here"),
           result);
  result.final = true;
  return result;
}

}  // namespace ez::agents
