// The servers that ez knows by their kind: how they start, and how commands find them. Pure.
#pragma once

#include "orchestration/file/environment.h"
#include "sandbox/sandbox.h"

namespace ez::agents {

// An optional service that could not start or migrate.
struct AbsentService {
  orchestration::Service service;
  std::string reason;  // a sentence that names it
};
using AbsentServices = std::vector<AbsentService>;

// With `run` and `ready` filled in.
[[nodiscard]] orchestration::Service with_scripts(orchestration::Service service);
// What fetches its server from PyPI into the home folder. Empty: the machine has to have it.
[[nodiscard]] std::string install_script_of(const orchestration::Service& service);
// What an agent has to know to use these. Empty: nothing that is not common knowledge.
[[nodiscard]] std::string usage_of_services(const std::vector<orchestration::Service>& services);
// Gives a command the host names and the client variables of the services. It loses the variables of `wish`
// that lead to an absent one, so that a project which can do without it does.
void show_services(const orchestration::Environment& wish, const AbsentServices& absent, SandboxSpec& spec);
// The end of a pipeline that drops such lines NAME=VALUE. Empty: there are none.
[[nodiscard]] std::string settings_filter(const AbsentServices& absent);
// One line for each.
[[nodiscard]] std::string reasons_of(const AbsentServices& absent);

}  // namespace ez::agents
