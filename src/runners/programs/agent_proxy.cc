#include "runners/programs/agent_proxy.h"

#include "environments/place.h"
#include "runners/programs/gateway_door.h"
#include "sandbox/process_network.h"
#include "workplace/environment/shared_network.h"

namespace ez::agents {

Result<std::unique_ptr<environments::Egress>> serve_agent_proxy(Workplace& place,
                                                                const std::vector<std::string>& hosts,
                                                                pid_t inside) {
  environments::EgressRules rules;
  rules.allow = place.item().sandbox.hosts;
  if (!rules.allow.empty()) rules.site = environments::site_of_process();
  for (const std::string& host : hosts) {
    rules.allow.push_back(host + ":443");
    rules.site.internal.push_back(host + ":443");  // who runs the worker has written the type
  }
  rules.refusal = [](const std::string& authority) {
    return "the agent asked for " + authority +
           ", which its type does not name (`hosts`), nor its task (`sandbox.network`)";
  };
  EZ_ASSIGN(const ProcessNetwork network, ProcessNetwork::of(inside));
  EZ_ASSIGN(UniqueFd listener, environments::listen_in(network.door(), kProxyDoorPort));
  return environments::Egress::serve(std::move(listener), rules,
                                     [&place](const std::string& line) { place.log().note(line); });
}

void use_agent_proxy(SandboxSpec& spec) {
  const auto url = [](std::uint16_t port) { return "http://127.0.0.1:" + std::to_string(port); };
  for (auto& [name, value] : spec.environment) {
    if (value == url(kListProxyPort)) value = url(kProxyDoorPort);
  }
}

}  // namespace ez::agents
