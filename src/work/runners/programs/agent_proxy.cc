#include "runners/programs/agent_proxy.h"

#include "base/ascii.h"
#include "config/network_list.h"
#include "environments/place.h"
#include "http/proxy.h"
#include "orchestration/agent_types/agent_types_cli.h"
#include "runners/programs/agent_sign_in.h"
#include "runners/programs/gateway_door.h"
#include "runners/programs/personal_account.h"
#include "sandbox/process_network.h"
#include "workplace/agent_network.h"
#include "workplace/environment/shared_network.h"

namespace ez::agents {

Result<std::unique_ptr<environments::Egress>> serve_agent_proxy(Workplace& place,
                                                                const orchestration::AgentType& type,
                                                                pid_t inside,
                                                                environments::HostRecord& vendor,
                                                                CallGate* gate) {
  environments::EgressRules rules;
  rules.refusal = [](const std::string& authority) {
    return "the agent asked for " + authority +
           ", which its type does not name (`hosts`), nor its task (`sandbox.network`)";
  };
  // A repository's settings could make a program send its token to any host that it reaches. Claude Code
  // can be told to ignore those, and needs the task's hosts for WebFetch.
  if (!orchestration::runs_apart(type) || sign_in_vendor_of(type)->program == personal::Program::kClaude) {
    rules.allow = place.item().sandbox.hosts;
    rules.reads_ecosystems_only = place.item().secrets.empty();
    rules.allows_any_host = place.item().sandbox.network;
    if (AgentNetwork* own = place.agent_network()) {
      rules = own->rules();
      own->share_with_program();
    }
  }
  rules.site = environments::site_of_process();
  const auto setup = personal_setup_of(type);
  const bool has_own_proxy = setup && !setup->proxy.empty();
  if (has_own_proxy) rules.site.proxy = setup->proxy;
  // The vendor may be within reach without a proxy of a kind that is not supported.
  if (const Status usable = environments::check_site(rules.site); !usable.ok() && rules.allow.empty()) {
    place.log().note("the agent connects directly: " + usable.error().message());
    rules.site = {};
  }
  for (const std::string& host : type.cli.hosts) {
    rules.allow.push_back(host.find(':') == std::string::npos ? host + ":443" : host);
    const std::string example = host.starts_with('*') ? "any" + host.substr(1) : host;
    // Who runs the worker has written the type, so its hosts may have addresses inside.
    if (rules.site.proxy.empty() || (!has_own_proxy && http::proxy_for("https://" + example).url.empty()))
      rules.site.internal.push_back(rules.allow.back());
  }
  EZ_ASSIGN(const auto of_vendor,
            config::NetworkList::parse({rules.allow.end() - std::ssize(type.cli.hosts), rules.allow.end()}));
  rules.on_connect = [of_vendor, &vendor](const std::string& host, std::uint16_t port, bool reached) {
    if (of_vendor.allows(host, port)) vendor.note(host, reached);
  };
  rules.watch = [of_vendor, gate](const std::string& host, std::uint16_t port, int stop) {
    return gate != nullptr && of_vendor.allows(host, port)
               ? gate->watch(stop, environments::EgressLimits().idle)
               : nullptr;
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
  for (auto& variable : environments::egress_variables(kProxyDoorPort, spec.environment)) {
    if (lower(variable.first) == "no_proxy") spec.environment.push_back(std::move(variable));
  }
}

}  // namespace ez::agents
