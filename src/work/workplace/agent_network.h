// What the agent of an attempt reaches beyond its checks (docs/agents/sandbox.md).
//
// Threads: any.
#pragma once

#include <mutex>

#include "environments/egress.h"
#include "workplace/workplace.h"

namespace ez::agents {

class AgentNetwork {
 public:
  // Gives `options` one if the item asks for it and none of its checks runs in this workspace. What package
  // managers install is then kept out of the workspace's commits. GIT_FAILED, IO_FAILED.
  [[nodiscard]] static Status provide(const Job& job, Workspace& workspace, PlaceOptions& options);

  explicit AgentNetwork(std::vector<std::string> hosts,
                        std::shared_ptr<const environments::RegistryProxy> registries = {})
      : hosts_(std::move(hosts)), registries_(std::move(registries)) {}

  // With those of `sandbox.network`.
  [[nodiscard]] const std::vector<std::string>& hosts() const { return hosts_; }
  // For a proxy that this outlives.
  [[nodiscard]] environments::EgressRules rules();
  // The agent's program talks to its vendor through the same proxy, and tries hosts for its own purposes.
  // From then on, a refused host counts only if the agent names it.
  void share_with_program();
  // As entries of a network list. If `words` name some of them, only those. A browser's own
  // services count only then.
  [[nodiscard]] std::vector<std::string> refused(std::string_view words) const;

 private:
  [[nodiscard]] std::string refuse(const std::string& authority);

  const std::vector<std::string> hosts_;
  const std::shared_ptr<const environments::RegistryProxy> registries_;
  mutable std::mutex mutex_;
  std::vector<std::string> refused_;
  bool is_shared_ = false;
};

}  // namespace ez::agents
