// Runs the scripts that prepare an environment: the setup, and then the services, which are started, filled,
// and ended so that what they keep is whole.
//
// Threads: one.
#pragma once

#include "workplace/environment/setup_secrets.h"
#include "workplace/environment/setup_trouble.h"
#include "workplace/environment/setup_watch.h"

namespace ez::agents {

// Of a script, as one short line.
[[nodiscard]] std::string first_lines(std::string_view text);

struct SetupScripts {
  const Sandbox& sandbox;
  const protocol::WorkItem& item;
  const EnvironmentPlan& plan;
  bool renews;  // the plan's `renewal` runs in place of its setup
  LogSpool& log;
  const Cancellation& cancel;
  std::function<SandboxSpec()> make_spec;
  decltype(environments::EgressRules::on_connect) on_connect;
  SetupTrouble& trouble;
  bool lacks_service = false;  // afterwards: an optional one did not start

  // `written`: the folders that secrets are cut from. ENVIRONMENT_FAILED with the end of what was printed;
  // TASK_CANCELLED; SANDBOX_UNAVAILABLE.
  [[nodiscard]] Status run(SetupWatch& watch, const SetupSecrets& secrets,
                           const std::vector<std::string>& written, Workspace& place);
};

}  // namespace ez::agents
