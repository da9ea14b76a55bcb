// What a workplace does once its services answer: it copies the example files and runs the migrations.
#include <algorithm>

#include "base/ascii.h"
#include "base/plain_output.h"
#include "sandbox/sandbox_image.h"
#include "workplace/environment/example_files.h"
#include "workplace/visit.h"

namespace ez::agents {
namespace {

constexpr std::chrono::minutes kMigrationLimit{10};
constexpr std::size_t kMaxMigrationText = 1'400;

// Migration tools write into the tree, a dump of the schema for example. That is nobody's work.
constexpr const char* kRestoreTree = R"sh(
changed() {
  git -c core.quotePath=false ls-files --modified --others --exclude-standard 2> /dev/null || true
}
changed_before=$(changed)
restore() {
  changed | while IFS= read -r path; do
    if printf '%s\n' "$changed_before" | grep -qxF -- "$path"; then continue; fi
    git cat-file --filters ":0:$path" > "$path" 2> /dev/null || rm -f -- "$path"
  done
}
trap restore EXIT
)sh";

// ENVIRONMENT_FAILED with `failure` and the end of the output. Like services, it never has the whole network.
Status run_beside_services(Workplace& place, const std::string& script, const std::string& failure) {
  if (script.empty()) return {};
  SandboxSpec spec = place.sandbox_spec();
  spec.limits.network = false;
  spec.argv = {shell_of(spec.image), "-ec", script};
  std::string tail;
  const auto keep = [&tail](std::string_view bytes) {
    tail.append(bytes);
    if (tail.size() > kMaxMigrationText) tail.erase(0, tail.size() - kMaxMigrationText);
  };
  EZ_ASSIGN(const SandboxOutcome ran, place.run_command(std::move(spec), kMigrationLimit, keep));
  const std::optional<Error>& stopped = ran.process.stopped;
  if (stopped && stopped->code() == Code::TaskCancelled) return *stopped;
  if (ran.process.succeeded()) return {};
  if (stopped) tail += "\n" + stopped->message();
  return Error(Code::EnvironmentFailed,
               failure + ": " + place.job().secrets.masked(std::string(strip(plain_output(tail)))));
}

Status run_migrations(Workplace& place, const orchestration::Service& service) {
  return run_beside_services(place, kRestoreTree + ("(\n" + service.migrate + "\n)"),
                             "the migrations of the service " + service.name + " failed");
}

}  // namespace

// A failure that the run's base commit has too is the environment's. Any other is the work's.
Result<bool> Workplace::base_migrates(const std::string& service) const {
  EZ_ASSIGN(const std::string base, workspace_.git()->start_of(item().workspace.base));
  if (base.empty() || base == workspace_.start()) return false;
  VisitRequest request{view_of(item(), base)};
  request.quiet = true;
  bool migrates = false;
  const VisitResponse visit = visit_tree(job_, std::move(request), [&](const Workplace& place) {
    migrates = !place.services_.lacks(service);
    return Status();
  });
  if (!visit.status.ok() && visit.status.error().code() != Code::EnvironmentFailed)
    return visit.status.error();
  return migrates;
}

Status Workplace::provide_needs() {
  if (plan() == nullptr) return {};
  EZ_ASSIGN(const ExampleFiles files, reserve_examples(item(), workspace_, plan()->wish.files, log()));
  const auto copy_files = [&] {
    return run_beside_services(*this, copy_examples_script(files, services_.absent),
                               "the `files` of the environment cannot be copied");
  };
  EZ_TRY(copy_files());
  for (const orchestration::Service* service : services_.with_migrations()) {
    Status migrated = run_migrations(*this, *service);
    if (migrated.ok()) continue;
    if (migrated.error().code() != Code::EnvironmentFailed) return migrated;
    EZ_ASSIGN(const bool is_new, base_migrates(service->name));
    if (is_new) {
      migration_failure_ = migrated.error().message();
      continue;
    }
    if (!service->is_optional) return migrated;
    services_.absent.push_back({*service, migrated.error().message()});
    EZ_TRY(copy_files());
  }
  for (const AbsentService& absent : services_.absent) {
    if (!options_.quiet) log().note(absent.reason);
  }
  return {};
}

std::string Workplace::migrate_for_check() {
  if (workspace_.request().mode != WorkspaceMode::kWrite) return migration_failure_;
  // Only a failure on an empty database proves anything: not every script can run twice.
  const auto migrates = [this](const auto* service) { return run_migrations(*this, *service).ok(); };
  if (std::ranges::all_of(services_.with_migrations(), migrates)) migration_failure_.clear();
  return migration_failure_;
}

}  // namespace ez::agents
