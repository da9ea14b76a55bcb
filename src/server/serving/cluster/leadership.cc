#include "serving/cluster/leadership.h"

#include <future>

#include "base/future.h"
#include "base/thread_name.h"
#include "cluster/relay/caller.h"
#include "serving/cluster/loss_leap.h"
#include "serving/cluster/member_stores.h"
#include "serving/cluster/stored_mirrors.h"
#include "storage/files.h"
#include "storage/shared_logs.h"
#include "telemetry/log.h"

namespace ez::serving {
namespace {

constexpr std::chrono::seconds kFirstCollection{3}, kCollection{60}, kLongestLogCollection{600};
constexpr std::chrono::seconds kMirrorCompaction{1}, kAfterFailedCompaction{15};

bool run_is_gone(engine::Engine& engine, RunId run) {
  const auto gone = std::make_shared<std::promise<bool>>();
  std::future<bool> answer = gone->get_future();
  engine.find_run(run, [gone](const Result<Cow<core::Run>>& found) {
    gone->set_value(!found.ok() && found.error().code() == Code::RunNotFound);
  });
  return answer.get();
}

// The earliest creation of a run that is live or in the history; now, when there is none.
Result<std::int64_t> oldest_run_creation(engine::Engine& engine, const cluster::ReplicatedLog& log) {
  const auto ask = [&engine](auto done) {
    engine.read([done](const core::State& state) {
      std::int64_t oldest_ms = system_clock().now_ms();
      state.each_run([&oldest_ms](const Cow<core::Run>& run) {
        oldest_ms = std::min(oldest_ms, run->created_ms);
        return true;
      });
      done(oldest_ms);
    });
  };
  EZ_ASSIGN(const std::int64_t live_ms, future_of<std::int64_t>(ask).get());
  EZ_TRY(engine.projector().flush(log.applied()));
  EZ_ASSIGN(const auto older, engine.history().oldest(live_ms, 1));
  if (older.empty()) return live_ms;
  EZ_ASSIGN(const storage::HistoryRow row, engine.history().get(older.front()));
  return row.created_ms;
}

}  // namespace

Result<datadir::Stores> Leadership::open_stores(const std::string& data, const security::SecurityFile& file) {
  EZ_ASSIGN(kernel_.semantics, member_.settle_semantics(*term_));
  kernel_.snapshot_bytes = backing_.snapshot_bytes;
  EZ_ASSIGN(loss_, leap_after_loss(data, file, backing_, term_, kernel_.semantics));
  datadir::Stores stores;
  EZ_ASSIGN(stores.keys, datadir::configured_data_keys(data, file));
  EZ_ASSIGN(log_, open_member_stores(data, backing_, term_, stores));
  archive_ = std::make_unique<HistoryArchive>(backing_, *term_, *log_, stores);
  (void)storage::make_folders(data + "/mirrors");  // otherwise the first run that needs it says why
  mirror_store_ = open_mirror_store(backing_, *term_, stores.keys.get(), stop_);
  mirrors_ = std::make_unique<agents::MirrorReplica>(*mirror_store_, data + "/mirrors", stop_);
  return stores;
}

Result<AccessControl> Leadership::open_access(const security::SecurityFile& file,
                                              const config::ServeOptions& options) {
  EZ_ASSIGN(AccessControl access, start_access_control(file, options, &audit_));
  if (!loss_.empty())
    EZ_TRY(access.authorizer->audit().record(
        {.principal = "ez", .action = "cluster.loss", .resource = "cluster", .reason = loss_}));
  return access;
}

void Leadership::configure(http::ServerOptions& settings) const {
  settings.socket = socket_;
  settings.before_gate = [this, authority = settings.authority](http::Request& request) -> Status {
    // One that was paused or cut off must not answer from what it remembers.
    if (!term_->certain() && request.path != "/healthz")
      return Error(Code::NotLeader, "this server cannot confirm that it still leads");
    return cluster::adopt_caller(backing_.secret, authority.get(), request);
  };
}

void Leadership::start(engine::Engine& engine, storage::BlobStore& blobs) {
  member_.observe(log_);
  compactor_ = std::jthread([this] { compact_mirrors(); });
  collector_ = std::jthread([this, &engine, &blobs] {
    name_thread("ez-collect");
    for (auto pause = kFirstCollection; !stop_.wait_for(pause); pause = kCollection) {
      if (const Status done = collect(engine, blobs); !done.ok())
        EZ_LOG(kWarning, "cluster", "unused objects are not removed", {"error", done.error().to_string()});
    }
  });
}

void Leadership::stop() {
  member_.observe(nullptr);
  stop_.cancel();
  collector_ = {};
  compactor_ = {};
}

void Leadership::compact_mirrors() {
  name_thread("ez-mirrors");
  for (auto pause = kMirrorCompaction; !stop_.wait_for(pause);) {
    const Status done = mirrors_->compact(oldest_run_ms_);
    pause = done.ok() ? kMirrorCompaction : kAfterFailedCompaction;
    if (!done.ok() && !stop_.cancelled())
      EZ_LOG(kWarning, "cluster", "stored mirrors are not compacted", {"error", done.error().to_string()});
  }
}

Status Leadership::collect(engine::Engine& engine, storage::BlobStore& blobs) {
  EZ_TRY(engine.projector().flush(log_->applied()));
  for (std::uint64_t removed = 1; removed > 0 && term_->certain() && !stop_.cancelled();) {
    EZ_ASSIGN(removed, blobs.collect_shared(system_clock().now_ms(), datadir::Housekeeping::kBlobGraceMs));
  }
  if (const auto oldest = oldest_run_creation(engine, *log_); oldest.ok()) oldest_run_ms_ = *oldest;
  EZ_TRY(collect_logs(engine));
  return archive_->prune();
}

Status Leadership::collect_logs(engine::Engine& engine) {
  const auto end = std::chrono::steady_clock::now() + kLongestLogCollection;
  EZ_TRY(storage::collect_shared_logs(
      *backing_.objects, logs_after_, system_clock().now_ms() - datadir::Housekeeping::kBlobGraceMs,
      [&engine](RunId run) { return !engine.history().get(run).ok() && run_is_gone(engine, run); },
      // A run that this server does not know may be one of the next leader.
      [&] { return term_->certain() && !stop_.cancelled() && std::chrono::steady_clock::now() < end; }));
  return {};
}

}  // namespace ez::serving
