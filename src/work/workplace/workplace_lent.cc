// What a workplace gets of a person's checkout besides its environment.
#include "sandbox/files.h"
#include "workplace/environment/finished_folders.h"
#include "workplace/environment/own_change.h"
#include "workplace/workplace.h"

namespace ez::agents {

Status Workplace::take_lent() {
  EZ_TRY(job_.secrets.add_guarded(plan()->settings.secrets, log()));
  if (plan()->extras && options_.is_check) {
    EZ_TRY(job_.secrets.add_guarded(plan()->extras->secrets, log()));
    EZ_TRY(plan()->extras->write_into(workspace_.tree()));
  }
  if (plan()->finished.folders.empty() || workspace_.ground() == nullptr) return {};
  const bool has_agent =
      !options_.is_check && (!item().prompt.empty() || workspace_.request().mode == WorkspaceMode::kWrite);
  finished_ = std::make_unique<FinishedFolders>(*plan(), workspace_, job_.host.workspaces.options().cloning);
  return finished_->mount(!has_agent && is_offline(item()) ? Recipient::kClosedCheck : Recipient::kOwnWork,
                          job_.host.sandbox, log());
}

void Workplace::show_lent(SandboxSpec& spec) const {
  if (plan() == nullptr) return;
  const bool is_closed = options_.is_check && is_offline(item());
  for (const auto& [path, text] : is_closed ? plan()->settings.for_checks : plan()->settings.for_agents) {
    if (!passes_link(workspace_.tree(), path)) spec.files.emplace_back("/workspace/" + path, text);
  }
  if (finished_) finished_->show_in(spec);
  if (is_closed && plan()->all_tools) {
    spec.tools = plan()->all_tools;
    spec.environment.emplace_back("PATH",
                                  search_path_in(spec.environment) + ":" + std::string(kOtherPrograms));
  }
  if (is_closed && plan()->extras) {
    const languages::NamedTexts& variables = plan()->extras->variables;
    spec.environment.insert(spec.environment.begin(), variables.begin(), variables.end());
  }
}

}  // namespace ez::agents
