#include "core/subscription.h"

#include <algorithm>

#include "config/subscriptions.h"
#include "orchestration/publishing.h"

namespace ez::core {

Requester requester_of(const Run& run) {
  // Runs of older logs have only the label.
  return {
      run.principal, run.workflow->namespace_name,
      run.from_issue || orchestration::find_label(run.get_labels(), orchestration::kIssueLabel) != nullptr};
}

bool may_use_subscription(std::string_view owner, std::span<const std::string> shared_with,
                          const Requester& requester) {
  if (!requester.from_issue && requester.principal == owner) return true;
  const std::string_view group = requester.from_issue ? config::kShareIssues : config::kShareEveryone;
  return std::ranges::any_of(shared_with, [&](std::string_view other) {
    const std::size_t at = other.find('@');
    if (other.substr(0, at) == group) return at == other.npos || other.substr(at + 1) == requester.name_space;
    return !requester.from_issue && other == requester.principal;
  });
}

bool may_serve(const Agent& agent, const Requester& requester) {
  return agent.subscription_agents == 0 ||
         may_use_subscription(agent.principal, agent.shared_with, requester);
}

bool may_serve(const Agent& agent, const Run& run) {
  return agent.subscription_agents == 0 || may_serve(agent, requester_of(run));
}

std::string not_shared_text(const Agent& agent, const Requester& requester) {
  const std::string other(requester.from_issue ? config::kShareIssues : requester.principal);
  return "the subscription at the worker " + agent.name + " belongs to " + agent.principal +
         " and takes no work from " + other + "; its owner can allow that with `ez agent --share " + other +
         "`";
}

std::uint32_t free_places(const State& state, const Agent& agent) {
  const std::uint32_t own = agent.capacity - std::min(agent.capacity, agent.running);
  if (agent.subscription_agents == 0) return own;
  const auto all = state.subscription_leases.find({agent.principal, agent.type});
  const std::uint32_t taken = all == state.subscription_leases.end() ? 0 : all->second;
  return std::min(own, agent.subscription_agents - std::min(agent.subscription_agents, taken));
}

}  // namespace ez::core
