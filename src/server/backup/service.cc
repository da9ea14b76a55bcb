#include "backup/service.h"

#include <unistd.h>

#include <algorithm>
#include <cstring>

#include "backup/restore/restoration.h"
#include "backup/throttle.h"
#include "base/thread_name.h"
#include "config/text.h"
#include "security/crypto/private_file.h"
#include "storage/data_snapshots.h"
#include "telemetry/log.h"

namespace ez::backup {
namespace {

constexpr std::size_t kMaxBackupJobs = 5, kRememberedBackupJobs = 20;
constexpr std::int64_t kBackupRetryMs = 300'000;
constexpr std::chrono::seconds kScheduleLook{1};

Value backup_job_view(const BackupOrder& order, const Location& location, const char* state) {
  return Value::Map{
      {"id", order.id}, {"reason", order.reason}, {"location", location.shown}, {"state", state}};
}

}  // namespace

Status Service::open() {
  started_ms_ = system_clock().now_ms();
  if (schedule_.location.empty()) return {};
  EZ_ASSIGN(location_, Location::open(schedule_.location, [this] { return stop_.cancelled(); }));
  collect_metrics();
  return {};
}

void Service::start() {
  audit_restore();
  thread_ = std::jthread([this] { work(); });
}

void Service::stop() {
  {
    const std::lock_guard lock(mutex_);
    stop_.cancel();
  }
  wake_.notify_all();
  thread_ = {};
}

void Service::audit_restore() const {
  const std::string note = ports_.source.data + kRestoredFromFile;
  const auto id = security::read_private_file(note);
  if (id.ok() && ports_.audit.record({"ez", "backup.restore", "backup/" + *id}).ok()) ::unlink(note.c_str());
}

Result<Value> Service::request(const api::BackupRequest& wish, const Permit& permit) {
  Job job{{.keep = wish.keep, .full = wish.full}, {}, wish.key};
  if (!wish.location.empty() && wish.location != schedule_.location) {
    EZ_ASSIGN(job.location, Location::open(wish.location, [this] { return stop_.cancelled(); }));
  } else if (location_) {
    job.location = *location_;
    if (wish.keep == 0) job.order.keep = schedule_.keep;
  } else {
    return Error(Code::WrongState, "this server has no backup location",
                 "Name one: `ez backup LOCATION`, or start the server with --backup LOCATION.");
  }
  Value view = backup_job_view(job.order, job.location, "waiting");
  EZ_TRY(permit(job.order.id, job.location.shown));
  const std::lock_guard lock(mutex_);
  if (stop_.cancelled()) return Error(Code::ShuttingDown, "the server stops");
  if (jobs_.size() >= kMaxBackupJobs) return Error(Code::Overloaded, "four backups wait already");
  jobs_.push_back(std::move(job));
  wake_.notify_all();
  return view;
}

Value Service::status() const {
  const std::lock_guard lock(mutex_);
  Value::List jobs(ended_.begin(), ended_.end());
  for (const Job& job : jobs_)
    jobs.push_back(backup_job_view(job.order, job.location, &job == &jobs_.front() ? "running" : "waiting"));
  return Value::Map{{"location", location_ ? Value(location_->shown) : Value()},
                    {"every_ms", location_ ? schedule_.every_ms : 0},
                    {"items", listed_},
                    {"jobs", std::move(jobs)}};
}

bool Service::is_overdue() const {
  const std::int64_t since_ms = newest_.id.empty() ? started_ms_ : newest_.taken_ms + newest_.took_ms;
  return schedule_.every_ms > 0 && system_clock().now_ms() > since_ms + 2 * schedule_.every_ms;
}

// The leader is upgraded last, so it sees the newer members while the data is still in its own formats.
bool Service::awaits_upgrade() const {
  return ports_.members && !has_upgrade_backup_ &&
         std::ranges::any_of(ports_.members(), [this](const Value& member) {
           const std::string version(member.string_or("version", ""));
           return ::strverscmp(version.c_str(), ports_.source.version.c_str()) > 0;
         });
}

fleet::Finding Service::health() const {
  const std::lock_guard lock(mutex_);
  fleet::Finding finding{"backup", location_ ? location_->shown : "",
                         newest_.id.empty() ? fleet::Level::kReady : fleet::Level::kUseful, failure_};
  if (failure_.empty() && is_overdue())
    finding.problem = "overdue: none has finished for " + config::format_duration_ms(2 * schedule_.every_ms);
  if (finding.problem.empty()) return finding;
  finding.level = fleet::Level::kDown;
  finding.remedy = fleet::Remedy::kAskPerson;
  return finding;
}

// The location is the schedule's memory, so it holds across restarts and changes of leader.
void Service::read_location() {
  if (!location_) return;
  const auto backups = Repository(*location_, "").list();
  const auto source = source_id(ports_.source);
  const std::lock_guard lock(mutex_);
  if (!backups.ok()) failure_ = backups.error().message();
  if (!backups.ok() || !source.ok()) return;
  listed_ = listed_views(*backups);
  for (const auto& [id, manifest] : *backups) {
    // One from the future would put the schedule off.
    if (!manifest.ok() || manifest->source != *source || manifest->taken_ms > system_clock().now_ms())
      continue;
    newest_ = *manifest;
    newest_.parts.clear();
    if (manifest->reason == storage::kBeforeUpgrade && manifest->version == ports_.source.version)
      has_upgrade_backup_ = true;
  }
}

std::optional<Service::Job> Service::next_job() {
  for (std::unique_lock lock(mutex_); !stop_.cancelled(); wake_.wait_for(lock, kScheduleLook)) {
    if (!jobs_.empty()) return jobs_.front();
    const std::int64_t now_ms = system_clock().now_ms();
    if (!location_ || now_ms < retry_at_ms_) continue;
    const bool upgrade = awaits_upgrade();
    const bool due = !failure_.empty() || now_ms >= newest_.taken_ms + newest_.took_ms + schedule_.every_ms;
    if (!upgrade && !(schedule_.every_ms > 0 && due)) continue;
    const std::string reason(upgrade ? storage::kBeforeUpgrade : kScheduled);
    return jobs_.emplace_back(Job{{.reason = reason, .keep = schedule_.keep}, *location_});
  }
  return std::nullopt;
}

Result<Manifest> Service::run(const Job& job) {
  EZ_ASSIGN(const std::string key,
            job.key.empty() ? config::read_backup_key(schedule_.key_file) : Result<std::string>(job.key));
  if (ports_.flush_audit) EZ_TRY(ports_.flush_audit());
  std::unique_lock no_removals(removing_, std::defer_lock);
  if (ports_.source.cluster == nullptr) no_removals.lock();
  Source source = ports_.source;
  source.stopping = [this] { return stop_.cancelled(); };
  return take_backup(source, Repository(job.location, key), job.order,
                     Throttle(*ports_.source.engine, stop_));
}

void Service::finish(const Job& job, const Result<Manifest>& taken) {
  Value view = backup_job_view(job.order, job.location, taken.ok() ? "succeeded" : "failed");
  const Status audited = ports_.audit.record(
      {.principal = "ez", .action = "backup.finish", .resource = "backup/" + job.order.id, .details = view});
  if (taken.ok()) {
    view.set("backup", taken->view());
    EZ_LOG(kInfo, "backup", "backed up", {"id", job.order.id}, {"location", job.location.shown},
           {"added_bytes", taken->added_bytes}, {"audited", audited.ok()});
    if (!taken->left_out.empty())
      EZ_LOG(kWarning, "backup", "the backup is not encrypted, so it lacks the keys: see --backup-key");
  } else {
    const Error& error = taken.error();
    view.set("error",
             Value::Map{{"code", error.name()}, {"message", error.message()}, {"hint", error.hint()}});
    EZ_LOG(kWarning, "backup", "the backup failed", {"id", job.order.id}, {"error", error.to_string()});
  }
  const bool usual = location_ && job.location.shown == location_->shown;
  if (usual && taken.ok()) read_location();
  const std::lock_guard lock(mutex_);
  jobs_.pop_front();
  ended_.push_back(std::move(view));
  if (ended_.size() > kRememberedBackupJobs) ended_.pop_front();
  if (!usual) return;
  failure_ = taken.ok() ? "" : taken.error().message();
  if (taken.ok() && newest_.id == taken->id) return;
  retry_at_ms_ = system_clock().now_ms() +
                 (schedule_.every_ms > 0 ? std::min(schedule_.every_ms, kBackupRetryMs) : kBackupRetryMs);
}

void Service::work() {
  name_thread("ez-backup");
  read_location();
  while (const std::optional<Job> job = next_job()) {
    const Result<Manifest> taken = run(*job);
    if (!stop_.cancelled()) finish(*job, taken);
  }
}

void Service::collect_metrics() {
  const auto gauge = [this](const char* name, const char* help, const std::function<double()>& value) {
    collected_.push_back(ports_.metrics.collect(name, help, telemetry::CollectKind::kGauge, {},
                                                [this, value](telemetry::Samples& out) {
                                                  const std::lock_guard lock(mutex_);
                                                  out.add({}, value());
                                                }));
  };
  gauge("ez_backup_last_success_timestamp_seconds", "When the newest backup was taken; 0 without one.",
        [this] { return static_cast<double>(newest_.taken_ms) / 1000; });
  gauge("ez_backup_failing", "1 when the last backup failed.",
        [this] { return failure_.empty() ? 0.0 : 1.0; });
  gauge("ez_backup_overdue", "1 when no backup has finished for two intervals.",
        [this] { return is_overdue() ? 1.0 : 0.0; });
  gauge("ez_backup_bytes", "Size of the newest backup when it is restored.",
        [this] { return static_cast<double>(newest_.bytes); });
  gauge("ez_backup_duration_seconds", "How long the newest backup took.",
        [this] { return static_cast<double>(newest_.took_ms) / 1000; });
}

}  // namespace ez::backup
