#include "workplace/agent_network.h"

#include <algorithm>

#include "base/value_members.h"
#include "config/network_list.h"
#include "languages/ecosystem.h"
#include "orchestration/file/agent_network.h"
#include "project/commit_tree.h"
#include "project/description.h"
#include "project/own_description.h"
#include "project/setup_guess.h"
#include "workplace/checkout/lender.h"
#include "workplace/environment/described.h"
#include "workplace/environment/environments.h"

namespace ez::agents {
namespace {

// Chromium calls these by itself, and works without them.
constexpr std::string_view kBrowserServices[] = {
    "update.googleapis.com", "clients2.google.com", "android.clients.google.com",
    "content-autofill.googleapis.com", "optimizationguide-pa.googleapis.com"};

// Otherwise the setup has only the registries from which it installs something now.
Result<bool> has_written_network(const protocol::WorkItem& item, const Workspace& workspace) {
  Value said = item.environment;
  if (said.is_null() || learns_from_repository(item)) {
    EZ_ASSIGN(const std::string file, project::description_file_at(*workspace.git(), workspace.start()));
    EZ_ASSIGN(said, project::written_description(file, item.environment));
  }
  return !member_at(said, "network").is_null();
}

Result<std::vector<std::string>> registries_for(const Job& job, const Workspace& workspace,
                                                const EnvironmentPlan* plan) {
  std::vector<std::string> all = plan != nullptr ? plan->wish.network : std::vector<std::string>();
  if (!all.empty() && !plan->guessed) {
    EZ_ASSIGN(const bool is_written, has_written_network(job.item, workspace));
    if (is_written) return all;
  }
  // Of the run's start: a product that began in an empty folder may get a part in another language.
  EZ_ASSIGN(const std::string start, workspace.git()->start_of(job.item.workspace.base));
  EZ_ASSIGN(
      const project::FileTree tree,
      project::commit_tree(*workspace.git(), start.empty() ? workspace.start() : start, project::kNearTop));
  const std::vector<std::string> usual = project::usual_registries(tree);
  all.insert(all.end(), usual.begin(), usual.end());
  return all;
}

RegistryAccess registries_of_person(const Job& job, const Workspace& workspace, const EnvironmentPlan* plan) {
  if (plan != nullptr) return plan->registries;
  if (job.host.environments == nullptr) return {};
  const auto own = checkout_for(job.item, *workspace.git(), job.host.environments->person_data(), {});
  return own ? Lender(*own).registries() : RegistryAccess();
}

}  // namespace

Status AgentNetwork::provide(const Job& job, Workspace& workspace, PlaceOptions& options) {
  const protocol::WorkItem& item = job.item;
  std::vector<std::string> hosts = orchestration::agent_network_of(item.conversation);
  if (hosts.empty() || item.prompt.empty() || item.sandbox.network ||
      workspace.request().mode != WorkspaceMode::kWrite)
    return {};
  if (item.checks.is_null()) {
    job.log.note(
        "`agent_network` has no effect: the check is not protected, and runs in the agent's workspace");
    return {};
  }
  if (const Status usable = environments::check_site(environments::site_of_process()); !usable.ok()) {
    job.log.note("the agent cannot install packages: " + usable.error().message());
    return {};
  }
  hosts.insert(hosts.end(), item.sandbox.hosts.begin(), item.sandbox.hosts.end());
  RegistryAccess own;
  if (std::erase(hosts, orchestration::kRegistries) > 0) {
    own = registries_of_person(job, workspace, options.plan.get());
    EZ_TRY(own.write_into(workspace.home()));
    options.variables.insert(options.variables.end(), own.variables.begin(), own.variables.end());
    EZ_ASSIGN(const std::vector<std::string> registries, registries_for(job, workspace, options.plan.get()));
    hosts.insert(hosts.end(), registries.begin(), registries.end());
  }
  std::ranges::sort(hosts);
  hosts.erase(std::unique(hosts.begin(), hosts.end()), hosts.end());
  options.agent_network = std::make_shared<AgentNetwork>(std::move(hosts), own.proxy);
  return workspace.keep_out(languages::list_of_all(&languages::Ecosystem::package_folders));
}

environments::EgressRules AgentNetwork::rules() {
  const auto refusal = [this](const std::string& authority) { return refuse(authority); };
  return {hosts_, "agent_network", {}, refusal, {}, registries_};
}

void AgentNetwork::share_with_program() {
  const std::lock_guard lock(mutex_);
  is_shared_ = true;
}

std::string AgentNetwork::refuse(const std::string& authority) {
  const std::string host = authority.substr(0, authority.rfind(':'));
  const bool is_web = authority.ends_with(":443") || authority.ends_with(":80");
  const std::string& entry = is_web && host.find('.') != std::string::npos ? host : authority;
  const bool is_one_host = config::network_entry_problem(entry).empty() && !entry.starts_with('*');
  const std::lock_guard lock(mutex_);
  if (is_one_host && refused_.size() < environments::kMaxReports && std::ranges::count(refused_, entry) == 0)
    refused_.push_back(entry);
  return entry + " is not among the hosts that the agent may reach";
}

std::vector<std::string> AgentNetwork::refused(std::string_view words) const {
  const std::lock_guard lock(mutex_);
  std::vector<std::string> named, others;
  for (const std::string& entry : refused_) {
    if (words.find(entry.substr(0, entry.rfind(':'))) != std::string_view::npos) {
      named.push_back(entry);
    } else if (!is_shared_ && std::ranges::count(kBrowserServices, entry) == 0) {
      others.push_back(entry);
    }
  }
  return named.empty() ? others : named;
}

}  // namespace ez::agents
