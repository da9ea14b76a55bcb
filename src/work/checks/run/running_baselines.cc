#include "checks/run/running_baselines.h"

#include <poll.h>
#include <cstdlib>
#include "base/shortened.h"
#include "checks/run/check_memory.h"
#include "config/text.h"
#include "orchestration/baseline.h"
#include "workplace/run_job.h"

namespace ez::agents::checks {

namespace {

using BaselineClock = std::chrono::steady_clock;

// A check that lacks a program, a package or a server has mostly failed by then.
constexpr std::int64_t kBaselineStartMs = 2'000;
constexpr std::chrono::minutes kUnfollowedBaseline{2};
constexpr std::chrono::milliseconds kBaselineLook{100};
constexpr std::size_t kMaxUnreadBaselineLog = 64 << 10;
constexpr std::size_t kMaxAskedOfBaseline = 60'000;  // of a variable

std::chrono::milliseconds baseline_start_time() {
  const char* given = std::getenv("EZ_BASELINE_START");  // NOLINT(concurrency-mt-unsafe): nobody sets it
  return std::chrono::milliseconds(
      config::parse_duration_ms(given == nullptr ? "" : given).value_or(kBaselineStartMs));
}

void wait_for_either(const Cancellation& one, const Cancellation& other) {
  pollfd ends[] = {{one.fd(), POLLIN, 0}, {other.fd(), POLLIN, 0}};
  while (!one.cancelled() && !other.cancelled()) (void)::poll(ends, 2, -1);
}

// It outlives its lease, so it can use nothing that a lease gives.
bool can_outlive_lease(const Job& job) {
  const protocol::WorkItem& item = job.item;
  return job.host.baselines != nullptr && item.job.is_change() && item.attempt == 1 && !job.secrets.any() &&
         item.secrets_key.empty() && item.files.empty() && !item.conversation.bool_or("recorded", false);
}

}  // namespace

class RunningBaseline final : LogPort, ArtifactPort {
 public:
  RunningBaseline(const Job& job, const protocol::BaselineTask& task, const std::string& commit)
      : item_(job.item) {
    item_.dependencies.clear();
    runner_ = std::thread([this, host = job.host, task, commit] {
      std::thread guard([this] { stop_when_unfollowed(); });
      std::ignore = run_job({host, *this, item_, *this, stop_}, [&](const Job& own) {
        result_ = run_baseline(own, task, commit, [this] { started_.cancel(); });
        return unfinished_result(own);
      });
      ended_.cancel();
      guard.join();
    });
  }
  ~RunningBaseline() override {
    stop_.cancel();
    runner_.join();
  }
  RunningBaseline(const RunningBaseline&) = delete;
  RunningBaseline& operator=(const RunningBaseline&) = delete;

  [[nodiscard]] bool has_started() const { return started_.cancelled(); }
  [[nodiscard]] bool was_stopped() const { return stop_.cancelled(); }
  [[nodiscard]] const Cancellation& ended() const { return ended_; }
  // Null until it has ended, and for one that was stopped.
  [[nodiscard]] const Baseline* result() const {
    return ended_.cancelled() && !was_stopped() ? &result_ : nullptr;
  }

  void follow() {
    const std::lock_guard lock(mutex_);
    ++followers_;
  }
  // From now on its output goes there, after the end of what nobody has seen.
  void print_into(LogSpool& log) {
    const std::lock_guard lock(mutex_);
    log_ = &log;
    log.append(std::exchange(unread_, ""));
  }
  void leave(const LogSpool& log, bool is_expected) {
    const std::lock_guard lock(mutex_);
    if (log_ == &log) log_ = nullptr;
    left_at_ = BaselineClock::now();
    if (--followers_ == 0 && !is_expected && !ended_.cancelled()) stop_.cancel();
  }

 private:
  void stop_when_unfollowed() {
    while (!ended_.wait_for(std::chrono::seconds(1))) {
      const std::lock_guard lock(mutex_);
      if (followers_ == 0 && BaselineClock::now() - left_at_ > kUnfollowedBaseline) stop_.cancel();
    }
  }

  Result<std::uint64_t> size() override { return std::uint64_t{0}; }
  Status append(std::uint64_t, std::string_view bytes) override {
    const std::lock_guard lock(mutex_);
    if (log_ != nullptr) {
      log_->append(bytes);
    } else {
      unread_ += bytes;
      unread_.erase(0, unread_.size() - std::min(unread_.size(), kMaxUnreadBaselineLog));
    }
    return {};
  }
  Status fetch(const std::string&, const std::string&) override { return no_artifacts(); }
  Result<protocol::ArtifactRef> store(const std::string&) override { return no_artifacts(); }
  static Error no_artifacts() { return Error(Code::Internal, "a baseline has no artifacts"); }

  protocol::WorkItem item_;
  Cancellation started_, stop_, ended_;
  Baseline result_{{Error(Code::IoFailed, "the baseline could not be started")}};
  std::mutex mutex_;
  LogSpool* log_ = nullptr;
  std::string unread_;
  int followers_ = 0;
  BaselineClock::time_point left_at_ = BaselineClock::now();
  std::thread runner_;
};

std::shared_ptr<RunningBaseline> RunningBaselines::of(const Job& job, const protocol::BaselineTask& task,
                                                      const std::string& commit) {
  const std::string key = run_key(job) + " " + commit;
  std::shared_ptr<RunningBaseline> oldest;  // ends after the lock is released
  const std::lock_guard lock(mutex_);
  for (const auto& [run, baseline] : by_run_) {
    // What a broken one lacked may have been installed before a retry.
    const bool is_broken = baseline->result() != nullptr && !baseline->result()->end.status.ok();
    if (run == key && !baseline->was_stopped() && !(is_broken && job.item.attempt > 1)) return baseline;
  }
  if (by_run_.size() == kMaxRunningBaselines) {
    oldest = std::move(by_run_.front().second);
    by_run_.pop_front();
  }
  return by_run_.emplace_back(key, std::make_shared<RunningBaseline>(job, task, commit)).second;
}

Baseline start_baseline(Workplace& place) {
  const Job& job = place.job();
  const auto& task = std::get<protocol::BaselineTask>(job.item.task_kind);
  if (task.has_script) return run_written_baseline(place, task.check);
  if (!can_outlive_lease(job)) return run_baseline(job, task, place.workspace().start());
  const std::shared_ptr<RunningBaseline> baseline =
      job.host.baselines->of(job, task, place.workspace().start());
  baseline->follow();
  baseline->print_into(job.log);
  for (auto since = BaselineClock::now();
       !baseline->ended().wait_for(kBaselineLook) && !job.cancel.cancelled();) {
    if (!baseline->has_started()) {
      since = BaselineClock::now();
    } else if (BaselineClock::now() - since >= baseline_start_time()) {
      break;
    }
  }
  baseline->leave(job.log, !job.cancel.cancelled());
  if (job.cancel.cancelled()) return {{Error(Code::TaskCancelled, "cancelled during the check")}};
  if (const Baseline* result = baseline->result()) return *result;
  job.log.note("the check has started, and goes on beside the agent");
  return {.end = {{}, 0}, .output = running_baseline_output()};
}

BesideBaseline::BesideBaseline(const Job& job) : job_(job), item_(job.item) {
  const std::string check(item_.conversation.string_or("gate", item_.verify));
  baseline_ = job.host.baselines->of(job, {check, shortened(item_.prompt, kMaxAskedOfBaseline)},
                                     item_.workspace.base);
  baseline_->follow();
  watcher_ = std::thread([this] {
    while (!job_.cancel.cancelled() && failure().ok() && !stop_.wait_for(kBaselineLook)) {
    }
    stop_.cancel();
  });
}

BesideBaseline::~BesideBaseline() {
  stop_.cancel();
  watcher_.join();
  if (!failure().ok()) baseline_->print_into(job_.log);
  baseline_->leave(job_.log, false);
}

Status BesideBaseline::wait() {
  job_.log.note("waiting for the check of the untouched tree");
  baseline_->print_into(job_.log);
  wait_for_either(baseline_->ended(), stop_);
  EZ_TRY(failure());
  if (stop_.cancelled()) return Error(Code::TaskCancelled, "cancelled during the check");
  if (const Baseline* result = baseline_->result(); result != nullptr && result->output)
    item_.dependencies[std::string(orchestration::kBaselineTask)].output = *result->output;
  return {};
}

Status BesideBaseline::failure() const {
  const Baseline* result = baseline_->result();
  if (result == nullptr || result->end.status.ok()) return {};
  const Error& error = result->end.status.error();
  return Error(error.code(), std::string(orchestration::kStoppedByBaseline) +
                                 (result->cause.empty() ? error.message() : result->cause));
}

}  // namespace ez::agents::checks
