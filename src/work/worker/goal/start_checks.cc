#include "worker/goal/start_checks.h"

#include "base/name_list.h"
#include "worker/goal/roles.h"

namespace ez::agents {

std::optional<protocol::TaskResult> refuse_passing_checks(const Job& job) {
  const Value* asked = job.item.goal.find("must_fail");
  if (asked == nullptr || !asked->is_list()) return std::nullopt;
  const std::string commit(job.item.goal.string_or("commit", ""));
  protocol::TaskResult result = unfinished_result(job);
  std::vector<std::string> passing;
  for (const Value& check : asked->as_list()) {
    const std::string id(check.string_or("requirement", ""));
    const auto ran =
        run_on_commit(job, commit, std::string(check.string_or("script", "false")), kRequirementCheckTime);
    if (!ran.ok()) {
      conclude(job, ran.error(), result);
      return result;
    }
    job.log.note("the check of " + id + (ran->passed() ? " passes" : " fails") + " before this task");
    if (ran->passed()) passing.push_back(id);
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

}  // namespace ez::agents
