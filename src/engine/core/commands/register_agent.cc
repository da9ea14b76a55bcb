#include <algorithm>
#include "core/attempt_end.h"

#include "core/commands/command.h"
#include "core/merge_line.h"

namespace ez::core {
namespace {

constexpr std::size_t kMaxCapabilities = 64;
constexpr std::uint32_t kMaxCapacity = 1024;

Status check_register_agent(const Context& context, const pb::RegisterAgent& command) {
  if (command.name().empty() || command.name().size() > 128) {
    return Error(Code::InvalidArgument, "an agent's name has 1 to 128 bytes");
  }
  if (command.type().empty() || command.type().size() > 63 || command.type() == "merge") {
    return Error(Code::InvalidArgument, "an agent's type has 1 to 63 bytes and is not the word merge");
  }
  if (command.capacity() == 0 || command.capacity() > kMaxCapacity) {
    return Error(Code::InvalidArgument, "an agent's capacity is 1 to " + std::to_string(kMaxCapacity));
  }
  if (static_cast<std::size_t>(command.capabilities_size()) > kMaxCapabilities) {
    return Error(Code::InvalidArgument,
                 "an agent has at most " + std::to_string(kMaxCapabilities) + " capabilities");
  }
  if (context.state.agents.size() >= kMaxAgents && !context.state.agent_names.contains(command.name())) {
    return Error(Code::Overloaded, std::to_string(kMaxAgents) + " agents are registered already");
  }
  return {};
}

void end_leases_of(Context& context, AgentId agent, const std::string& reason,
                   const std::set<Fence>& kept = {}) {
  std::vector<Fence> fences;
  for (const auto& [fence, lease] : context.state.leases) {
    if (lease.agent == agent && !kept.contains(fence)) fences.push_back(fence);
  }
  for (const Fence fence : fences) lose_lease(context, fence, reason);
}

std::set<Fence> leases_to_keep(const State& state, AgentId earlier, const pb::RegisterAgent& command) {
  std::set<Fence> kept;
  if (state.agents.at(earlier).type != command.type()) return kept;
  for (const std::uint64_t fence : command.keep_fences()) {
    const auto lease = state.leases.find(Fence{fence});
    if (lease != state.leases.end() && lease->second.agent == earlier && !lease->second.cancelled &&
        kept.size() < command.capacity())
      kept.insert(lease->first);
  }
  return kept;
}

void hand_lease_to(State& state, Fence fence, AgentId agent) {
  Lease lease = state.leases.at(fence);
  state.remove_lease(fence);
  lease.agent = agent;
  // The loss of another lease may have ended its run.
  if (!lease.cancelled) state.write_run(lease.run)->tasks.write(lease.task).agent = agent;
  state.add_lease(std::move(lease));
}

}  // namespace

Status apply_register_agent(Context& context, const pb::RegisterAgent& command) {
  Reply& reply = context.effects.reply;
  EZ_TRY(check_register_agent(context, command));
  std::set<Fence> kept;
  if (const auto earlier = context.state.agent_names.find(command.name());
      earlier != context.state.agent_names.end()) {
    const AgentId old = earlier->second;
    kept = leases_to_keep(context.state, old, command);
    end_leases_of(context, old, "agent " + command.name() + " was started again", kept);
    context.state.remove_agent(old);
    context.effects.removed_agents.push_back(old);
  }
  Agent agent;
  agent.id = AgentId{context.state.next_agent++};
  agent.name = command.name();
  agent.type = command.type();
  agent.capabilities.assign(command.capabilities().begin(), command.capabilities().end());
  std::sort(agent.capabilities.begin(), agent.capabilities.end());
  agent.capabilities.erase(std::unique(agent.capabilities.begin(), agent.capabilities.end()),
                           agent.capabilities.end());
  agent.capacity = command.capacity();
  agent.merges = command.merges() && context.semantics >= kMergeQueueSemantics;
  agent.metered = command.metered() && context.semantics >= kLongGoalSemantics;
  for (const pb::ModelOffer& offer : command.offers()) {
    if (agent.offers.size() < kMaxOffers) agent.offers.push_back(std::make_shared<pb::ModelOffer>(offer));
  }
  if (context.semantics >= kSpendingSemantics) {
    agent.principal = command.principal();
    agent.subscription_agents = command.subscription_agents();
    agent.shared_with.assign(command.shared_with().begin(), command.shared_with().end());
  }
  agent.registered_ms = context.now_ms;
  reply.agent = agent.id;
  reply.created = true;
  context.state.add_agent(std::move(agent));
  for (const Fence fence : kept) hand_lease_to(context.state, fence, reply.agent);
  return {};
}

Status apply_remove_agent(Context& context, const pb::RemoveAgent& command) {
  const AgentId id{command.agent()};
  const auto agent = context.state.agents.find(id);
  if (agent == context.state.agents.end()) return Error(Code::AgentNotFound, "no agent " + to_text(id));
  end_leases_of(context, id, "agent " + agent->second.name + " left: " + command.reason());
  context.state.remove_agent(id);
  context.effects.reply.agent = id;
  context.effects.removed_agents.push_back(id);
  return {};
}

}  // namespace ez::core
