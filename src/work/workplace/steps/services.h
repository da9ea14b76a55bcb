// Step: the network that the commands of a workplace share, and the services of its environment on it.
#pragma once

#include "workplace/environment/environment_plan.h"
#include "workplace/environment/services.h"
#include "workplace/environment/shared_network.h"
#include "workplace/job/job.h"

namespace ez::agents {

struct ServicesRequest {
  const EnvironmentPlan* plan;   // null: there is no prepared environment
  Services::MakeSpec make_spec;  // the sandbox of a command, joined to the response so far
  bool only_variables = false;   // commands get their addresses, but no service starts
};

// They run until it is reset or destroyed.
struct ServicesResponse {
  std::optional<SharedNetwork> network;  // nullopt: each command has a loopback of its own
  std::unique_ptr<Services> services;
  const orchestration::Environment* wish = nullptr;  // of the plan; null: it has no services
  AbsentServices absent;

  [[nodiscard]] bool lacks(const std::string& service) const;
  // Those that run and have a `migrate`.
  [[nodiscard]] std::vector<const orchestration::Service*> with_migrations() const;
  // For a command whose variables are complete.
  void join(SandboxSpec& spec) const;
};

// Does nothing when it is open.
[[nodiscard]] Status open_network(const Job& job, const SandboxSpec& command, ServicesResponse& response);
// Whether its commands listen and connect on the machine itself, and so reach nothing of a shared network.
[[nodiscard]] bool has_machine_ports(const protocol::SandboxLimits& limits);
// May be called again after `services` was reset; the network stays.
[[nodiscard]] Status start_services(const Job& job, const ServicesRequest& request,
                                    ServicesResponse& response);

}  // namespace ez::agents
