// The workflow of `ez env setup`: one task that only reads. Its worker adds the rest (worker/setup).
#include <set>

#include "expression/expression.h"
#include "jobs/defaults.h"
#include "jobs/workflows.h"
#include "languages/ecosystem.h"
#include "orchestration/file/agent_network.h"
#include "orchestration/setup_job.h"
#include "prompts/prompts.h"

namespace ez::jobs {

void add_setup(Value& workflow, const Request& request, const Setup& setup) {
  // All registries, since the rules may have missed a language.
  std::set<std::string> hosts(request.network.begin(), request.network.end());
  const bool names_registries = hosts.erase(std::string(orchestration::kRegistries)) > 0;
  if ((hosts.erase("none") == 0 && defaults_of(request).registries) || names_registries) {
    for (const std::string_view registry : languages::list_of_all(&languages::Ecosystem::registry))
      hosts.emplace(registry);
  }
  std::string prompt = prompts::text("setup/task");
  if (!setup.wish.empty()) prompt += "\n\n" + prompts::text("setup/wish", {{"wish", setup.wish}});
  Value task = Value::Map{{"id", orchestration::kSetupTask},
                          {"agent", agent_value(request.agent)},
                          {"workspace", "read"},
                          {"prompt", Template::escape(prompt)},
                          {"timeout", Value::Map{{"start_to_close", "3h"}}},
                          {"retry", Value::Map{{"max_attempts", 1}}},
                          {"on_failure", "fail"}};
  if (!hosts.empty()) set_within(task, "sandbox", "network", Value::List(hosts.begin(), hosts.end()));
  if (!setup.wish.empty()) set_within(task, "env", orchestration::kSetupHasWish, "1");
  workflow.set("tasks", Value::List{task});
}

}  // namespace ez::jobs
