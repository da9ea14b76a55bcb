// The objects that an Agent owns, and what their status says of a worker. Pure.
#pragma once

#include "kube/agent_rules.h"
#include "kube/resources.h"

namespace ez::kube {

// Begins the failure of a worker that could not make a sandbox.
inline constexpr std::string_view kNoSandbox = "SANDBOX_UNAVAILABLE";

struct WorkerDefaults {
  std::string image;
  std::string server;
  AgentRules rules;
};

struct Blueprint {
  const Value& agent;
  const AgentSpec& spec;
  const WorkerDefaults& defaults;
  bool warm;  // workers are claimed from a warm pool of Agent Sandbox

  // Changes whenever the workers of that site have to be replaced.
  [[nodiscard]] std::string revision(std::size_t site) const;
  // A pod, or a claim. `needed`: what attempts have used; zero when it is not known.
  [[nodiscard]] Value worker(std::size_t site, const std::string& suffix,
                             const fleet::Resources& needed) const;
  // The disruption budget; when warm, also the template and its pool.
  [[nodiscard]] std::vector<std::pair<const Kind*, Value>> companions(std::int64_t workers) const;
};

[[nodiscard]] std::string companion_name(const Value& agent);
[[nodiscard]] bool is_claim(const Value& worker);
[[nodiscard]] bool is_owned_by(const Value& object, const std::string& uid);
// `revisions`: by site.
[[nodiscard]] fleet::Member member_of(const Value& worker,
                                      const std::map<std::string, std::string>& revisions,
                                      std::int64_t wall_ms);

}  // namespace ez::kube
