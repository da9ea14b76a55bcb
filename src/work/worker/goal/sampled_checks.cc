#include "worker/goal/sampled_checks.h"

#include "base/name_list.h"
#include "base/value_members.h"
#include "checks/compare/named_tests.h"
#include "worker/goal/check_group.h"
#include "worker/goal/roles.h"

namespace ez::agents {

Result<SampledChecks> run_sampled_checks(const Job& job, const std::string& commit, const std::string& before,
                                         const std::set<std::string>& conflicting) {
  using std::chrono::milliseconds;
  Value::List asked;
  std::vector<std::string> ids;
  for (const Value& check : job.item.goal->checks) {
    const std::string other(check.string_or("only_with", ""));
    if (!other.empty() && !conflicting.contains(job.item.run + "/" + other)) continue;
    asked.push_back(check);
    if (!conflicting.empty()) asked.back().set("spare", false);
    ids.emplace_back(check.string_or("requirement", ""));
  }
  job.log.note("verify on the merged tree: the checks of " + name_list(ids));
  const auto began = std::chrono::steady_clock::now();
  GroupLimits limits;
  // What does not fit into the last merge is left to tasks of its own.
  if (job.item.goal->final_tree) limits.reserve = job.time_left().value_or(milliseconds(0)) / 2;
  EZ_ASSIGN(const std::vector<GroupedCheck> group, run_check_group(job, commit, asked, limits));
  SampledChecks out;
  out.run.process.exit_code = 0;
  Value::List passed, shared, failed;
  for (const GroupedCheck& check : group) {
    if (!check.run) {
      job.log.note("the check of " + check.id() + " is left for later, since the others took long");
      continue;
    }
    (!check.run->passed() ? failed
     : check.shared       ? shared
                          : passed)
        .push_back(member_at(check.asked, "number"));
    if (check.run->passed() || check.repeats) continue;
    job.log.append(check.run->text);
    EZ_ASSIGN(checks::CheckRun without, run_on_commit(job, before, check.script(), milliseconds(0)));
    checks::demand_named_tests(without, member_at(check.asked, "test"));
    if (without.passed()) {
      out.run = *check.run;
      out.run.text.insert(0, "$ " + check.script());
      break;
    }
    job.log.note("the check of " + check.id() + " fails without this change too, and does not hold it back");
  }
  out.run.process.duration = std::chrono::ceil<milliseconds>(std::chrono::steady_clock::now() - began);
  out.evidence = Value::Map{{"passed", passed}, {"shared", shared}, {"failed", failed}};
  return out;
}

}  // namespace ez::agents
