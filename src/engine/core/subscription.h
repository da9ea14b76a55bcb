// Whom a subscription serves (docs/agents/command-line-agents.md). Its owner is whoever registered the
// worker.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "core/state.h"

namespace ez::core {

// For whom work is done.
struct Requester {
  std::string_view principal;
  std::string_view name_space;
  bool from_issue = false;
};

[[nodiscard]] Requester requester_of(const Run& run);

// `shared_with`: see config/subscriptions.h.
[[nodiscard]] bool may_use_subscription(std::string_view owner, std::span<const std::string> shared_with,
                                        const Requester& requester);
// A worker without a subscription serves all.
[[nodiscard]] bool may_serve(const Agent& agent, const Requester& requester);
[[nodiscard]] bool may_serve(const Agent& agent, const Run& run);
// Why the worker's subscription is closed to the requester, and how its owner opens it.
[[nodiscard]] std::string not_shared_text(const Agent& agent, const Requester& requester);

// How many more leases the worker may get.
[[nodiscard]] std::uint32_t free_places(const State& state, const Agent& agent);

// may_serve(), and the state's placement. For the leader's choices only.
[[nodiscard]] inline bool may_propose(const State& state, const Agent& agent, const Run& run) {
  return may_serve(agent, run) &&
         (state.placement == nullptr || state.placement->may_take(state, agent, run));
}

}  // namespace ez::core
