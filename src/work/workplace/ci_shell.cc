#include "workplace/ci_shell.h"

#include "project/ci_job_script.h"
#include "workplace/environment/described.h"

namespace ez::workplace {
std::string_view ci_job_script();      // ci_job.sh
std::string_view ci_machine_script();  // ci_machine.sh
}  // namespace ez::workplace

namespace ez::agents {

void show_ci_job_file(const protocol::WorkItem& item, SandboxSpec& spec) {
  if (!item.workspace.repository.empty())
    spec.files.emplace_back(project::kCiJobFile, ez::workplace::ci_job_script());
}

std::string on_ci_machine(const protocol::WorkItem& item, const std::string& script, SandboxSpec& spec) {
  if (!learns_from_repository(item)) return script;
  std::string settings = item.environment.find("found_check") == nullptr ? "" : "ez_check=1\n";
  if (!spec.limits.network && spec.limits.hosts.empty()) settings += "ez_offline=1\n";
  spec.files.emplace_back("/ez/machine.sh", settings.append(ez::workplace::ci_machine_script()));
  return ". /ez/machine.sh; " + script;  // its lines keep their numbers
}

}  // namespace ez::agents
