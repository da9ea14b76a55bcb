// What an Agent, a Workflow and a Run may say. Webhook and controllers ask the same functions, so a resource
// that got past a webhook that was down is refused in the same words. Errors name the field.
#pragma once

#include <optional>
#include <vector>

#include "fleet/keeper.h"
#include "kube/object.h"

namespace ez::kube {

struct AgentSpec {
  std::string type;
  std::vector<std::string> capabilities;
  std::int64_t replicas = 1;
  fleet::ScalePolicy policy{0, 0};  // without autoscaling both bounds are `replicas`
  bool vertical = false;
  std::int64_t drain_seconds = 86'400;
  std::int64_t warm_replicas = 0;
  std::string image;
  std::string token_secret;
  bool mount_token = false;
  std::string config_map;
  std::string service_account;
  std::int64_t user = 10'001;
  std::int64_t group = 10'001;
  std::int64_t volume_group = 0;  // 0: none
  std::string runtime_class;
  std::optional<bool> nested_sandbox;  // empty: if it turns out to be needed
  std::string seccomp_profile;
  std::string apparmor_profile;
  std::vector<std::string> arguments;
  Value::List env;
  Value::List pull_secrets;
  Value::List volumes;
  Value::List mounts;
  Value::Map annotations;
  Value::Map labels;
  Value resources;
  std::vector<fleet::Site> sites;
  std::vector<Value> placements;  // of each site: fields of a pod's spec
};

[[nodiscard]] Result<AgentSpec> read_agent(const Value& agent);
[[nodiscard]] Status check_workflow(const Value& workflow);
// The body of POST /v1/runs.
[[nodiscard]] Result<Value> read_run(const Value& run);
// "2Gi", "500m", 1: in bytes or cores.
[[nodiscard]] std::optional<double> parse_quantity(const Value& quantity);

}  // namespace ez::kube
