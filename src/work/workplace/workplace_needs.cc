// What a workplace does once its services answer: it copies the example files, and runs the
// preparation of the project's CI and the migrations.
#include "workplace/workplace_needs.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/plain_output.h"
#include "base/split.h"
#include "git/workspace/git_diff.h"
#include "languages/text.h"
#include "sandbox/files.h"
#include "sandbox/sandbox_image.h"
#include "workplace/environment/example_files.h"
#include "workplace/kept_database.h"
#include "workplace/visit.h"

namespace ez::agents {
namespace {

constexpr std::chrono::minutes kMigrationLimit{10};
constexpr std::chrono::minutes kPreparationLimit{1};
constexpr std::size_t kMaxExportedBytes = 64 * 1024;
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

// The checked code stays as it is committed.
constexpr const char* kAroundPreparation = R"sh(
set +e
export GITHUB_WORKSPACE=/workspace CI_PROJECT_DIR=/workspace RUNNER_TEMP=/tmp GITHUB_ENV=/tmp/.ci-variables
export GITHUB_OUTPUT=/dev/null GITHUB_PATH=/dev/null GITHUB_STEP_SUMMARY=/dev/null
edited() { git -c core.quotePath=false ls-files --modified; }
edited_before=$(edited)
restore() {
  edited | grep -vxF -- "$edited_before" | while IFS= read -r path; do
    git cat-file --filters ":0:$path" > "$path"
  done
}
trap restore EXIT
)sh";

// ENVIRONMENT_FAILED with `failure` and the end of the output. Like services, it never has the whole network.
Status run_beside_services(Workplace& place, SandboxSpec spec, const std::string& script,
                           const std::string& failure, std::chrono::milliseconds limit = kMigrationLimit) {
  if (script.empty()) return {};
  spec.limits.network = false;
  spec.argv = {shell_of(spec.image), "-ec", script};
  std::string tail;
  const auto keep = [&tail](std::string_view bytes) {
    tail.append(bytes);
    if (tail.size() > kMaxMigrationText) tail.erase(0, tail.size() - kMaxMigrationText);
  };
  EZ_ASSIGN(const SandboxOutcome ran, place.run_command(std::move(spec), limit, keep));
  const std::optional<Error>& stopped = ran.process.stopped;
  if (stopped && stopped->code() == Code::TaskCancelled) return *stopped;
  if (ran.process.succeeded()) return {};
  if (stopped) tail += "\n" + stopped->message();
  return Error(Code::EnvironmentFailed,
               failure + ": " + place.job().secrets.masked(std::string(strip(plain_output(tail)))));
}

}  // namespace

Status run_migrations(Workplace& place, const orchestration::Service& service, SandboxSpec spec) {
  return run_beside_services(place, std::move(spec), kRestoreTree + ("(\n" + service.migrate + "\n)"),
                             "the migrations of the service " + service.name + " failed");
}

// A failure that the run's base commit has too is the environment's. Any other is the work's.
Result<bool> Workplace::base_migrates(const std::string& service) const {
  EZ_ASSIGN(const std::string base, workspace_.git()->start_of(item().workspace.base));
  if (base.empty() || base == workspace_.start()) return false;
  VisitRequest request{view_of(item(), base)};
  request.quiet = true;
  request.is_check = options_.is_check;
  bool migrates = false;
  const VisitResponse visit = visit_tree(job_, std::move(request), [&](const Workplace& place) {
    migrates = !place.services_.lacks(service);
    return Status();
  });
  if (!visit.status.ok() && visit.status.error().code() != Code::EnvironmentFailed)
    return visit.status.error();
  return migrates;
}

// A line that fails may have been for what cannot run here anyway, so the tests decide.
Status Workplace::run_preparation() {
  const std::string& lines = plan()->preparation;
  if (lines.empty()) return {};
  const auto untracked = [this]() -> Result<std::vector<std::string>> {
    if (workspace_.request().mode != WorkspaceMode::kWrite) return std::vector<std::string>();
    EZ_ASSIGN(
        const std::string names,
        workspace_.git()->text(workspace_.git_call({"ls-files", "-z", "--others", "--exclude-standard"})));
    return split_zero(names);
  };
  EZ_ASSIGN(const std::vector<std::string> before, untracked());
  const Status ran = run_beside_services(*this, sandbox_spec(), kAroundPreparation + lines,
                                         "a preparing line of the CI failed", kPreparationLimit);
  if (!ran.ok() && ran.error().code() != Code::EnvironmentFailed) return ran;
  if (!ran.ok() && !options_.quiet) log().note(ran.error().message());
  EZ_ASSIGN(std::vector<std::string> made, untracked());
  std::erase_if(made, [&](const std::string& path) { return std::ranges::binary_search(before, path); });
  std::ranges::transform(made, made.begin(), ignore_pattern_of);
  if (!made.empty()) EZ_TRY(workspace_.keep_out({made.begin(), made.end()}));
  const Result<std::string> exported = read_file(workspace_.tmp() + "/.ci-variables", kMaxExportedBytes);
  for (const std::string& line : split_ended(exported.ok() ? *exported : "", '\n')) {
    // The project's own scripts, which the change may have edited, must not add options for its tests.
    const std::string name = languages::captured(line, R"(\A(\w+)=)");
    if (orchestration::is_secret_variable(name) && languages::contains(lines, name + "=") &&
        std::ranges::count(plan()->wish.env, name, &languages::NamedTexts::value_type::first) == 0)
      options_.variables.emplace_back(name, line.substr(name.size() + 1));
  }
  return {};
}

Status Workplace::provide_needs() {
  if (plan() == nullptr) return {};
  for (const auto& file : plan()->settings.for_agents)
    EZ_TRY(workspace_.keep_out({ignore_pattern_of(file.first)}));
  EZ_ASSIGN(const ExampleFiles files, reserve_examples(item(), workspace_, plan()->wish.files, log()));
  const auto copy_files = [&] {
    return run_beside_services(*this, sandbox_spec(), copy_examples_script(files, services_.absent),
                               "the `files` of the environment cannot be copied");
  };
  EZ_TRY(copy_files());
  EZ_TRY(run_preparation());
  for (const orchestration::Service* service : services_.with_migrations()) {
    if (has_kept_database(*this, *service)) continue;
    Status migrated = run_migrations(*this, *service, sandbox_spec());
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
  const auto migrates = [this](const auto* service) {
    return run_migrations(*this, *service, sandbox_spec()).ok();
  };
  if (std::ranges::all_of(services_.with_migrations(), migrates)) migration_failure_.clear();
  return migration_failure_;
}

}  // namespace ez::agents
