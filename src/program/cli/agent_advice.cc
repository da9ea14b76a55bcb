#include "cli/agent_advice.h"

#include "base/clock.h"
#include "base/split.h"
#include "base/value_members.h"
#include "cli/session.h"
#include "cli/text.h"
#include "models/config/glob.h"
#include "models/config/ready_made.h"
#include "orchestration/file/definition.h"

namespace ez::cli {
namespace {

// An agent of a server that has just started is about to come.
constexpr std::int64_t kPatienceMs = 2'000;

// The variable that holds the key for that model; empty when no ready-made provider has it.
std::string key_of(const std::string& model) {
  for (const models::ReadyMade& made : models::ready_made()) {
    if (!made.key_names.empty() && models::matches_any(made.provider.models, model))
      return made.key_names.back();
  }
  return {};
}

}  // namespace

std::string serving_advice(const std::string& type, const std::vector<std::string>& capabilities,
                           const orchestration::AgentTypes& types) {
  if (type == orchestration::kAutoType)
    return "`ez agents --scores` shows what there is to choose from, `ez models` which models have a key.";
  std::string agent = "ez agent";
  if (type != "exec") agent += " --type " + type;
  if (!capabilities.empty()) agent += " --capabilities " + join_texts(capabilities, ",");
  const orchestration::AgentType* known = types.find(type);
  if (type != "exec" && known == nullptr)
    return "`ez agent --list-types` shows the types that there are; agents.yaml adds others.";
  if (known != nullptr && capabilities.empty()) {
    if (known->runner == "cli" && !known->cli.command.empty())
      return "Install " + known->cli.command[0] + ", then `" + agent + "` serves it.";
    const std::string key = known->models.empty() ? "" : key_of(known->models[0]);
    if (!key.empty()) {
      return "Its models need a key: `ez down`, then `" + key +
             "=… ez up` serves it. With a key at the server, `" + agent + "` does.";
    }
  }
  return "`" + agent + "` serves it.";
}

std::string nobody_can(Api& api, const std::string& run, const std::string& task,
                       const orchestration::AgentTypes& types) {
  const auto why = api.get(task_target(run, task, "/why"));
  const Value* reasons = why.ok() ? why->find("reasons") : nullptr;
  if (reasons == nullptr || !reasons->is_list()) return {};
  const std::string label = printable(why->string_or("label", task));
  for (const Value& reason : reasons->as_list()) {
    if (reason.string_or("kind", "") == "worker_down")
      return label + " waits: " + printable(reason.string_or("text", "")) + "\n  `ez health` shows it.";
  }
  for (const Value& reason : reasons->as_list()) {
    if (reason.string_or("kind", "") != "no_agent") continue;
    std::vector<std::string> capabilities;
    for (const Value& one : list_at(reason, "capabilities")) {
      if (one.is_string()) capabilities.emplace_back(one.as_string());
    }
    return label + " waits: " + printable(reason.string_or("text", "")) + "\n  " +
           printable(serving_advice(std::string(reason.string_or("type", "exec")), capabilities, types));
  }
  return {};
}

std::string nobody_can_in(Api& api, const Value& run, const orchestration::AgentTypes& types) {
  const Value* counts = run.find("counts");
  if (counts == nullptr || run.string_or("state", "") != "running") return {};
  const std::string state = counts->int_or("ready", 0) > 0 ? "ready" : "merge_ready";
  if (counts->int_or(state, 0) == 0) return {};
  if (system_clock().now_ms() - parse_time(run.string_or("created_at", "")) < kPatienceMs) return {};
  const std::string id(run.string_or("id", ""));
  const auto ready = api.get(run_target(id, "/tasks?state=" + state + "&limit=3"));
  const Value* items = ready.ok() ? ready->find("items") : nullptr;
  if (items == nullptr || !items->is_list()) return {};
  for (const Value& task : items->as_list()) {
    if (std::string said = nobody_can(api, id, std::string(task.string_or("id", "")), types); !said.empty())
      return said;
  }
  return {};
}

}  // namespace ez::cli
