#include "checks/merged_check.h"

#include <mutex>
#include <set>

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxFlakyRepositories = 1'024;

std::mutex flaky_mutex;
std::set<std::string> flaky_repositories;

std::string flaky_key(const Job& job) {
  return job.item.namespace_name + " " + job.item.workspace.repository;
}

}  // namespace

MergedCheck check_merged(const Job& job, const std::string& commit, const std::string& script) {
  MergedCheck check;
  const VisitResponse visit = visit_tree(job, {view_of(job.item, commit)}, [&](Workplace& place) {
    const auto began = std::chrono::steady_clock::now();
    bool repeated = false;
    check.run = run_check_with_cache(place, script, repeated);
    check.took =
        std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::steady_clock::now() - began);
    check.provisional = place.plan() != nullptr && place.plan()->fit != EnvironmentFit::kHolds;
    return check.run.ran;
  });
  check.run.ran = visit.status;
  check.run.environment = visit.environment;
  if (visit.exit_code) check.run.failed_with = visit.exit_code;
  return check;
}

bool has_been_flaky(const Job& job) {
  const std::lock_guard lock(flaky_mutex);
  return flaky_repositories.contains(flaky_key(job));
}

void note_flaky(const Job& job) {
  const std::lock_guard lock(flaky_mutex);
  if (flaky_repositories.size() >= kMaxFlakyRepositories) flaky_repositories.clear();
  flaky_repositories.insert(flaky_key(job));
}

}  // namespace ez::agents::checks
