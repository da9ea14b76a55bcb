#include "api/own_worker.h"

#include "security/tls/authority.h"

namespace ez::api {
namespace {

struct NamedAgent {
  std::string name;
  std::string type;
};

std::vector<NamedAgent> claimed_agents(const core::State& state, const WorkerClaim& claim) {
  std::vector<NamedAgent> named;
  const auto add = [&](AgentId id) {
    if (const auto found = state.agents.find(id); found != state.agents.end())
      named.push_back({found->second.name, found->second.type});
  };
  add(claim.agent);
  for (const Fence fence : claim.leases) {
    if (const auto found = state.leases.find(fence); found != state.leases.end()) add(found->second.agent);
  }
  if (claim.name.empty()) return named;
  named.push_back({claim.name, claim.type});
  // A registration replaces the agent of that name.
  if (const auto earlier = state.agent_names.find(claim.name); earlier != state.agent_names.end())
    add(earlier->second);
  return named;
}

bool belongs_to_worker(const security::Authority& authority, const NamedAgent& agent,
                       const std::string& worker) {
  if (agent.name == worker) return true;
  return agent.name == worker + "-" + agent.type && !authority.has_closer_worker(agent.name, worker);
}

}  // namespace

bool has_certificate(const Deferred& answer) { return answer.principal().starts_with("agent:"); }

void as_own_worker(Context& context, const DeferredPtr& answer, WorkerClaim claim,
                   std::function<void()> go_on) {
  if (context.services.authority == nullptr || !has_certificate(*answer)) return go_on();
  context.services.engine.read([&context, answer, wanted = std::move(claim),
                                next = std::move(go_on)](const core::State& state) mutable {
    render(context, answer,
           [&context, answer, agents = claimed_agents(state, wanted), then = std::move(next)] {
             const std::string& worker = answer->caller().name;
             for (const NamedAgent& agent : agents) {
               if (belongs_to_worker(*context.services.authority, agent, worker)) continue;
               const Error refusal(
                   Code::PermissionDenied,
                   "the certificate of the worker " + worker + " does not speak for " + agent.name,
                   "Start it with `--name " + worker +
                       "`, or join with a token for the other name: `ez tls invite NAME`.");
               security::AuditEvent event = answer->audit_event();
               event.action = "certificate.use";
               event.resource = "worker/" + agent.name;
               event.allowed = false;
               event.reason = refusal.message();
               (void)context.services.authorizer->audit().record(event);  // it is refused either way
               answer->problem(refusal);
               return;
             }
             then();
           });
  });
}

}  // namespace ez::api
