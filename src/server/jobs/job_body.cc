#include "jobs/job_body.h"

#include "base/ascii.h"

namespace ez::jobs {

Value job_body(const Request& request, const std::string& repository, const Repository& found) {
  Value body = Value::Map{{"repository", repository},
                          {"asker", kAskerWords[static_cast<std::size_t>(request.asker)]},
                          {"found", Value::Map{{"agent", request.agent}, {"check", check_of({}, found)}}},
                          {"reviewer", request.reviewer},
                          {"network", Value::List(request.network.begin(), request.network.end())},
                          {"pull_request", request.pull_request}};
  if (!request.review) body.set("review", false);
  if (request.budget_microusd > 0)
    body.set("cost_budget", static_cast<double>(request.budget_microusd) / 1e6);
  if (request.verify) {
    body.set(std::holds_alternative<Goal>(request.work) ? "suite" : "verify", *request.verify);
    body.set("unchecked", strip(*request.verify).empty());
  }
  return body;
}

}  // namespace ez::jobs
