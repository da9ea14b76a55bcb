#include "datadir/run_upkeep.h"

#include "base/json.h"
#include "core/run_job_facts.h"
#include "engine/found_run.h"
#include "telemetry/log.h"

namespace ez::datadir {
namespace {

constexpr std::size_t kDigestsPerStep = 2'000;
constexpr std::int64_t kDigestStepUs = 200'000;  // the caller's thread also watches the leadership
constexpr std::size_t kCommentedRunsPerStep = 200;
constexpr std::chrono::seconds kUpkeepPatience{2};

}  // namespace

bool RunUpkeep::step() {
  if (const Status removed = remove_comments(); !removed.ok())
    EZ_LOG(kWarning, "up", "comments of removed runs are kept for now",
           {"error", removed.error().to_string()});
  const Status added = add_digests();
  if (!added.ok())
    EZ_LOG(kWarning, "up", "older runs have no titles yet", {"error", added.error().to_string()});
  return added.ok() && digests_before_.valid();
}

Status RunUpkeep::add_digests() {
  if (!digests_before_.valid()) return {};
  EZ_ASSIGN(const std::vector<RunId> ids, history_.without_digest(digests_before_, kDigestsPerStep));
  std::vector<std::pair<RunId, std::string>> digests;
  const std::int64_t end_us = system_clock().monotonic_us() + kDigestStepUs;
  RunId last;
  for (const RunId id : ids) {
    const auto run = engine::wait_for_run(engine_, id, kUpkeepPatience);
    if (!run.ok() && run.error().retry()) return run.error();
    // A damaged record must not hold up the others; reading that run reports it.
    if (run.ok()) digests.emplace_back(id, to_json(core::stored_digest(**run)));
    last = id;
    if (system_clock().monotonic_us() > end_us) break;
  }
  if (!digests.empty()) EZ_TRY(history_.add_digests(digests));
  digests_before_ = last;
  return {};
}

Status RunUpkeep::remove_comments() {
  EZ_ASSIGN(const std::vector<RunId> ids, comments_.runs_after(comments_after_, kCommentedRunsPerStep));
  std::vector<RunId> gone;
  for (const RunId id : ids) {
    if (history_.get(id).ok()) continue;
    const auto run = engine::wait_for_run(engine_, id, kUpkeepPatience);
    if (run.ok()) continue;
    if (run.error().retry()) return run.error();
    if (run.error().code() == Code::RunNotFound) gone.push_back(id);
  }
  comments_after_ = ids.size() < kCommentedRunsPerStep ? RunId() : ids.back();
  return comments_.remove_runs(gone);
}

}  // namespace ez::datadir
