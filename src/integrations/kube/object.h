// Objects of Kubernetes as Values: their kinds, addresses, metadata and conditions.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "base/value.h"

namespace ez::kube {

struct Kind {
  std::string_view api;
  std::string_view name;
  std::string_view plural;
  // Of one object, of those of a namespace, or of all.
  [[nodiscard]] std::string path(const std::string& name_space = "", const std::string& object = "") const;
  [[nodiscard]] std::string path_of(const Value& object) const;
  [[nodiscard]] Value make(const std::string& name_space, const std::string& object) const;
};

inline constexpr Kind kAgent{"ez-aigent.io/v1", "Agent", "agents"};
inline constexpr Kind kWorkflow{"ez-aigent.io/v1", "Workflow", "workflows"};
inline constexpr Kind kRun{"ez-aigent.io/v1", "Run", "runs"};
inline constexpr Kind kPod{"v1", "Pod", "pods"};
inline constexpr Kind kEvent{"v1", "Event", "events"};
inline constexpr Kind kSecret{"v1", "Secret", "secrets"};
inline constexpr Kind kLease{"coordination.k8s.io/v1", "Lease", "leases"};
inline constexpr Kind kBudget{"policy/v1", "PodDisruptionBudget", "poddisruptionbudgets"};
inline constexpr std::string_view kSandboxApi = "extensions.agents.x-k8s.io/v1beta1";
inline constexpr Kind kClaim{kSandboxApi, "SandboxClaim", "sandboxclaims"};
inline constexpr Kind kSandboxTemplate{kSandboxApi, "SandboxTemplate", "sandboxtemplates"};
inline constexpr Kind kWarmPool{kSandboxApi, "SandboxWarmPool", "sandboxwarmpools"};

inline constexpr const char* kOperatorName = "ez-operator";
inline constexpr const char* kAgentLabel = "ez-aigent.io/agent";

// By a path such as "metadata.name". What is absent or of another type is null, or empty.
[[nodiscard]] const Value& at(const Value& object, std::string_view path);
[[nodiscard]] std::string text_at(const Value& object, std::string_view path);
[[nodiscard]] std::span<const Value> items_at(const Value& object, std::string_view path);
void set_at(Value& object, std::string_view path, Value value);

[[nodiscard]] std::string name_of(const Value& object);
[[nodiscard]] std::string namespace_of(const Value& object);
[[nodiscard]] std::string uid_of(const Value& object);
[[nodiscard]] std::string key_of(const Value& object);  // "namespace/name"
[[nodiscard]] bool is_deleted(const Value& object);
[[nodiscard]] bool is_dns_label(std::string_view text);

[[nodiscard]] const Value& condition_of(const Value& object, std::string_view type);
[[nodiscard]] bool holds(const Value& object, std::string_view type);
// For the object's next status; it keeps the time of the present one unless it changes.
[[nodiscard]] Value make_condition(const Value& object, std::string_view type, bool is_true,
                                   std::string_view reason, std::string_view message);

}  // namespace ez::kube
