#include "workplace/kept_database.h"

#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <sstream>

#include "environments/copy.h"
#include "environments/key.h"
#include "orchestration/file/services.h"
#include "sandbox/files.h"
#include "workplace/environment/environments.h"
#include "workplace/job/task_kinds.h"
#include "workplace/workplace_needs.h"

namespace ez::agents {
namespace {

constexpr std::string_view kInputsLine = "# ez-inputs:";
constexpr std::uint64_t kMaxKeptDatabaseBytes = 512ULL << 20;
constexpr std::size_t kMaxKeptDatabaseFiles = 50'000;
constexpr std::chrono::seconds kDatabaseShutdown{30};

std::vector<std::string> migration_inputs(const orchestration::Service& service) {
  std::vector<std::string> paths;
  if (kind_of_service(service) != orchestration::service_kind("postgres")) return paths;
  std::istringstream lines(service.migrate);
  for (std::string line; std::getline(lines, line);) {
    if (!line.starts_with(kInputsLine)) continue;
    std::istringstream words(line.substr(kInputsLine.size()));
    for (std::string path; words >> path;) paths.push_back(path);
  }
  return paths;
}

// known_services.sh prefers it to the folder that the environment has prepared, which stays as it is.
std::string migrated_folder(const Workplace& place, const orchestration::Service& service) {
  return place.workspace().home() + "/" + service.name + ".migrated";
}

bool is_ez_variable(const std::pair<std::string, std::string>& variable) {
  return variable.first.starts_with("EZ_");
}

// Whether a migration would see only the environment, the task's variables and a commit.
bool may_share_databases(const Workplace& place) {
  const EnvironmentPlan& plan = *place.plan();
  const protocol::WorkItem& item = place.item();
  const Workspace& workspace = place.workspace();
  const bool has_secrets = place.job().secrets.any() || !item.secrets.empty() || !plan.wish.secrets.empty();
  const bool has_more_files = plan.extras || !plan.settings.for_checks.empty() || !plan.wish.files.empty() ||
                              !plan.preparation.empty();
  // The agents that resolve a conflict follow each other in one workspace.
  const bool resolves =
      std::ranges::count(place.sandbox_spec().mounts, "/ez/merge", &SandboxMount::target) > 0;
  if (has_secrets || has_more_files || resolves || is_of_stranger(item) || has_machine_ports(item.sandbox) ||
      plan.fit == EnvironmentFit::kStale || workspace.ground() == nullptr ||
      place.job().host.environments == nullptr)
    return false;
  const Result<std::string> changes = workspace.git()->text(
      workspace.git_call({"status", "--porcelain", "--untracked-files=normal", "--ignore-submodules"}));
  return changes.ok() && changes->empty();
}

// The environment's key covers the repository and the settings of the service.
Result<std::string> database_key(const Workplace& place, const orchestration::Service& service) {
  const Workspace& workspace = place.workspace();
  // A misspelt path would otherwise hide every new migration.
  std::vector<std::string> arguments = {"ls-files", "--stage", "--error-unmatch", "--"};
  std::ranges::copy(migration_inputs(service), std::back_inserter(arguments));
  environments::KeyParts parts;
  EZ_ASSIGN(parts.setup, workspace.git()->text(workspace.git_call(std::move(arguments))));
  parts.base = workspace.ground()->key() + environments::file_stamp(workspace.ground()->folder() + "/commit");
  parts.services = service.name + "\n" + place.item().namespace_name;
  parts.variables = place.item().env;
  std::erase_if(parts.variables, is_ez_variable);
  return "database-" + environments::environment_key(std::move(parts));
}

// Only that of a server which has shut down in order, without links such as those of tablespaces.
Status copy_database(const std::string& from, const std::string& to) {
  std::error_code ignored;
  if (std::filesystem::is_symlink(from, ignored)) return Error(Code::IoFailed, "its folder is a link");
  const FileList list = list_files(from, kMaxKeptDatabaseFiles);
  if (!list.complete || tree_size(from, 2 * kMaxKeptDatabaseFiles).bytes > kMaxKeptDatabaseBytes)
    return Error(Code::IoFailed, "it is too large");
  if (!list.refused.empty() || std::ranges::count(list.files, "postmaster.pid") > 0)
    return Error(Code::IoFailed, "it has links, or its server did not shut down");
  EZ_TRY(make_folders(to));
  std::filesystem::permissions(to, std::filesystem::perms::owner_all, ignored);  // as PostgreSQL demands
  return environments::copy_tree(from, to);
}

Status migrate_alone(Workplace& place, orchestration::Service service) {
  const auto make_spec = [&place] {
    SandboxSpec spec = place.sandbox_spec();
    spec.limits.network = false;
    for (const auto& variable : place.item().env) {
      if (is_ez_variable(variable)) std::erase(spec.environment, variable);
    }
    spec.environment.emplace_back("EZ_KEEPS_DATABASE", "1");
    return spec;
  };
  service.is_optional = false;
  Services server(place.job().host.sandbox, make_spec, kDatabaseShutdown, &place.job().secrets);
  AbsentServices absent;
  EZ_TRY(server.start({service}, place.cancel(), absent));
  return run_migrations(place, service, make_spec());
}

// Its key; empty: there is none to bring.
Result<std::string> bring_database(Workplace& place, const orchestration::Service& service, bool may_make) {
  environments::EnvironmentStore& store = place.job().host.environments->store();
  const std::string own = migrated_folder(place, service);
  environments::EnvironmentStore::Request wanted;
  EZ_ASSIGN(wanted.key, database_key(place, service));
  EZ_TRY(remove_tree(own));
  wanted.title = place.item().workspace.repository + ": the migrated database of " + service.name;
  wanted.source = place.workspace().start();
  wanted.group = place.plan()->group + " " + service.name;
  wanted.cancelled = [&place] { return place.cancel().cancelled(); };
  wanted.make = [&](const std::string& folder) -> Status {
    EZ_TRY(copy_database(place.workspace().home() + "/" + service.name, own));
    EZ_TRY(migrate_alone(place, service));
    return copy_database(own, folder + "/data");
  };
  std::optional<environments::HeldEnvironment> kept = store.find(wanted.key);
  if (!kept && !may_make) return std::string();
  if (!kept) {
    EZ_ASSIGN(kept, store.get(wanted));
  }
  if (!kept->is_new()) EZ_TRY(copy_database(kept->folder() + "/data", own));
  return wanted.key;
}

bool names_migration_inputs(const orchestration::Service& service) {
  return !migration_inputs(service).empty();
}

Result<std::vector<std::string>> bring_kept_databases(Workplace& place, bool may_make) {
  std::vector<std::string> keys;
  for (const orchestration::Service& service : place.plan()->wish.services) {
    if (!names_migration_inputs(service)) continue;
    const Result<std::string> key = bring_database(place, service, may_make);
    if (key.ok()) {
      if (!key->empty()) keys.push_back(*key);
      continue;
    }
    if (key.error().code() == Code::TaskCancelled) return key.error();
    const std::string& why = key.error().message();
    place.log().note("the database of " + service.name + " is not kept: " + why.substr(0, why.find('\n')));
    EZ_TRY(remove_tree(migrated_folder(place, service)));
  }
  return keys;
}

}  // namespace

Status start_on_kept_databases(Workplace& place, ServicesResponse& services, bool is_untouched) {
  const EnvironmentPlan* plan = place.plan();
  if (plan == nullptr || std::ranges::none_of(plan->wish.services, names_migration_inputs) ||
      !may_share_databases(place))
    return place.resume_services();
  EZ_ASSIGN(const std::vector<std::string> keys, bring_kept_databases(place, is_untouched));
  Status started = place.resume_services();
  const auto is_kept = [&place](const AbsentService& one) { return has_kept_database(place, one.service); };
  const bool has_failed = started.ok() ? std::ranges::any_of(services.absent, is_kept)
                                       : started.error().code() == Code::EnvironmentFailed;
  if (keys.empty() || !has_failed) return started;
  place.log().note("the services start again without the kept database");
  services.services.reset();
  services.absent.clear();
  for (const std::string& key : keys) [[maybe_unused]]
    const Status unless_in_use = place.job().host.environments->store().remove(key);
  for (const orchestration::Service& service : plan->wish.services)
    EZ_TRY(remove_tree(migrated_folder(place, service)));
  return place.resume_services();
}

bool has_kept_database(const Workplace& place, const orchestration::Service& service) {
  return names_migration_inputs(service) && ::access(migrated_folder(place, service).c_str(), F_OK) == 0;
}

}  // namespace ez::agents
