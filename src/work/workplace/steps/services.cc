#include "workplace/steps/services.h"

#include <algorithm>

#include "sandbox/sandbox_network.h"

namespace ez::agents {

void ServicesResponse::join(SandboxSpec& spec) const {
  if (network) network->join(spec);
  if (services) spec.services_process = services->process();
  if (wish == nullptr) return;
  show_services(*wish, absent, spec);
  std::string script;
  for (const orchestration::Service* service : with_migrations())
    script += "(\n" + service->migrate + "\n)\n";
  if (!script.empty()) spec.files.emplace_back("/ez/migrate.sh", "set -e\ncd /workspace\n" + script);
}

bool ServicesResponse::lacks(const std::string& service) const {
  return std::ranges::any_of(absent, [&](const AbsentService& one) { return one.service.name == service; });
}

std::vector<const orchestration::Service*> ServicesResponse::with_migrations() const {
  std::vector<const orchestration::Service*> found;
  if (!services) return found;
  for (const orchestration::Service& service : wish->services) {
    if (!service.migrate.empty() && !lacks(service.name)) found.push_back(&service);
  }
  return found;
}

Status open_network(const Job& job, const SandboxSpec& command, ServicesResponse& response) {
  if (response.network) return {};
  environments::EgressRules rules{job.item.sandbox.hosts, "sandbox.network", {}};
  rules.reads_ecosystems_only = job.item.secrets.empty();  // a secret may be the login for one
  EZ_ASSIGN(SharedNetwork network, SharedNetwork::open(command.place, std::move(rules), job.log));
  response.network.emplace(std::move(network));
  return {};
}

bool has_machine_ports(const protocol::SandboxLimits& limits) {
  return limits.network && (limits.shared_ports || !SandboxNetwork::why_not().empty());
}

Status start_services(const Job& job, const ServicesRequest& request, ServicesResponse& response) {
  using std::chrono::milliseconds;
  const auto& sandbox = job.item.sandbox;
  const bool has_services = request.plan != nullptr && !request.plan->wish.services.empty();
  if (has_services || !sandbox.hosts.empty()) EZ_TRY(open_network(job, request.make_spec(), response));
  if (!has_services) return {};
  response.wish = &request.plan->wish;
  if (request.only_variables) return {};
  std::vector<orchestration::Service> wanted = response.wish->services;
  std::erase_if(wanted, [&](const auto& service) { return response.lacks(service.name); });
  if (has_machine_ports(sandbox)) {
    for (const orchestration::Service& service : wanted) {  // their variables would lead to the person's own
      if (service.is_optional)
        response.absent.push_back({service, "the service " + service.name + " is not started"});
    }
    job.log.note(
        "no services are started: this task has the machine's own ports. With a list as its "
        "`sandbox.network` it reaches them");
    return {};
  }
  const auto began = std::chrono::steady_clock::now();
  const auto make_spec = [of_command = request.make_spec] {
    SandboxSpec spec = of_command();
    spec.limits.network = false;
    return spec;
  };
  response.services = std::make_unique<Services>(job.host.sandbox, make_spec, milliseconds(0), &job.secrets);
  EZ_TRY(response.services->start(wanted, job.cancel, response.absent));
  std::erase_if(wanted, [&](const auto& service) { return response.lacks(service.name); });
  if (wanted.empty()) return {};
  std::string names;
  for (const orchestration::Service& service : wanted) names += (names.empty() ? "" : ", ") + service.name;
  const auto took = (std::chrono::steady_clock::now() - began) / milliseconds(1);
  job.log.note("ready after " + std::to_string(took) + " ms: " + names);
  return {};
}

}  // namespace ez::agents
