#include "worker/loop/worker.h"

#include <algorithm>
#include <condition_variable>
#include <deque>
#include <map>
#include <mutex>
#include <thread>

#include "base/json.h"
#include "protocol/limits.h"

namespace ez::agents {
namespace {

using Clock = std::chrono::steady_clock;
using std::chrono::milliseconds;

constexpr std::int64_t kMaxWant = 1'000;  // of one request
constexpr int kServerTries = 10;          // of a result that the server itself fails at

// The request was read and will not be taken, however often it comes: the results are why, not who sends
// them.
bool is_refusal(const Error& error) {
  const int status = info(error.code()).http_status;
  return !error.retry() && status >= 400 && status < 500 && status != 401 && status != 403 && status != 408 &&
         status != 421 && status != 499;
}

// A pause that doubles; waiting is the caller's, so that it can be interrupted.
class Backoff {
 public:
  Backoff(milliseconds first, milliseconds longest) : first_(first), longest_(longest), next_(first) {}
  milliseconds take() {
    const milliseconds pause = next_;
    next_ = std::min(next_ * 2, longest_);
    return pause;
  }
  void reset() { next_ = first_; }

 private:
  milliseconds first_;
  milliseconds longest_;
  milliseconds next_;
};

}  // namespace

class Worker::Impl {
 public:
  Impl(Options options, ControlPlane& plane, Runner runner)
      : options_(std::move(options)), plane_(plane), runner_(std::move(runner)) {
    EZ_CHECK(options_.registration.capacity > 0, "a worker needs at least one slot");
  }

  void start() {
    std::lock_guard lock(mutex_);
    EZ_CHECK(threads_.empty() && !stopping_, "a worker starts once");
    for (std::int64_t i = 0; i < options_.registration.capacity; ++i)
      threads_.emplace_back([this] { slot_loop(); });
    poller_ = std::thread([this] { poll_loop(); });
    deliverer_ = std::thread([this] { deliver_loop(); });
    heart_ = std::thread([this] { heartbeat_loop(); });
  }

  void drain() {
    const std::lock_guard one_at_a_time(stop_mutex_);
    const std::lock_guard lock(mutex_);
    if (stopping_) return;
    stopping_ = true;
    leaving_ = true;
    changed_.notify_all();
    leaver_ = std::thread([this] { leave(); });
  }

  void stop() {
    const std::lock_guard one_at_a_time(stop_mutex_);
    if (stopped_) return;
    stopped_ = true;
    std::unique_lock lock(mutex_);
    stopping_ = true;
    changed_.notify_all();
    lock.unlock();
    plane_.interrupt();
    if (leaver_.joinable()) leaver_.join();
    if (poller_.joinable()) poller_.join();  // after this no new item comes
    lock.lock();
    changed_.wait_for(lock, options_.stop_wait, [&] { return running_.empty() && queue_.empty(); });
    killing_ = true;
    for (auto& [fence, lease] : running_) lease->token.cancel();
    for (const std::unique_ptr<Lease>& lease : queue_) lease->token.cancel();
    changed_.notify_all();
    lock.unlock();
    plane_.abandon_transfers();
    for (std::thread& thread : threads_) thread.join();
    lock.lock();
    deliver_until_ = Clock::now() + options_.deliver_wait;
    slots_ended_ = true;
    changed_.notify_all();
    lock.unlock();
    if (deliverer_.joinable()) deliverer_.join();
    if (heart_.joinable()) heart_.join();
  }

  std::string agent() const {
    std::lock_guard lock(mutex_);
    return agent_;
  }
  std::size_t running() const {
    std::lock_guard lock(mutex_);
    return running_.size();
  }
  bool holds_work() const {
    std::lock_guard lock(mutex_);
    return leaving_ || free_slots() < options_.registration.capacity;
  }

 private:
  struct Lease {
    protocol::WorkItem item;
    Cancellation token;
    bool lost = false;  // guarded by mutex_: the result interests nobody
  };

  struct Refusals {
    int times = 0;          // that the server itself failed at it
    bool replaced = false;  // by a failure that says why
  };

  void report(std::string_view text) const {
    if (options_.report) options_.report(text);
  }
  // Only the worker's own stop cancels its calls.
  void report_failed(const std::string& call, const Error& error) const {
    if (error.code() != Code::CallCancelled) report(call + ": " + error.to_string());
  }
  void report(std::string_view run, std::string_view task, std::string_view text) const {
    if (options_.report_task) options_.report_task(run, task, text);
  }

  // Called with the lock; waits at most `pause`, less when the worker stops.
  void rest(std::unique_lock<std::mutex>& lock, milliseconds pause) {
    changed_.wait_for(lock, pause, [&] { return stopping_; });
  }

  // A poll that is broken off loses an answer that is on its way, and with it an attempt. So the server is
  // asked to answer it, repeatedly, because the request may fail or overtake the poll. An older server
  // ignores it.
  void leave() {
    const auto until = Clock::now() + kLeaveWait;
    std::unique_lock lock(mutex_);
    WorkRequest request;
    request.agent = agent_;
    request.leaving = true;
    while (polling_ && Clock::now() < until) {
      lock.unlock();
      (void)plane_.work(request);
      lock.lock();
      changed_.wait_for(lock, options_.first_pause, [&] { return !polling_; });
    }
    if (polling_) report("the server has not answered the last poll for work; it is broken off");
    lock.unlock();
    plane_.interrupt();
    if (poller_.joinable()) poller_.join();
    lock.lock();
    leaving_ = false;
  }

  void settle(Fence fence, bool taken) const {
    if (options_.settled) options_.settled(fence, taken);
  }

  [[nodiscard]] std::vector<Fence> interrupted_leases() const {
    std::vector<Fence> fences;
    for (const protocol::WorkItem& item : options_.interrupted) fences.push_back(item.fence);
    return fences;
  }

  // Those whose leases the registration has kept. Without an answer all: the next heartbeat ends the others.
  void take_up_interrupted() {
    if (options_.interrupted.empty()) return;
    const auto reply = plane_.heartbeat(agent(), interrupted_leases(), 0);
    const std::lock_guard lock(mutex_);
    for (const protocol::WorkItem& item : options_.interrupted) {
      if (!reply.ok() || std::count(reply->unknown.begin(), reply->unknown.end(), item.fence) == 0)
        accept(to_json(item));
    }
  }

  // Makes sure that there is a registration other than `known_bad`. False when the worker stops first.
  bool ensure_registered(const std::string& known_bad) {
    const std::lock_guard one_at_a_time(register_mutex_);
    Registration registration = options_.registration;
    if (known_bad.empty()) registration.leases = interrupted_leases();
    Backoff backoff(options_.first_pause, options_.longest_pause);
    while (true) {
      {
        std::lock_guard lock(mutex_);
        if (!agent_.empty() && agent_ != known_bad) return true;
        if (stopping_ && known_bad.empty()) return false;
      }
      auto registered = plane_.register_agent(registration);
      // An older server knows no such fields. Without the last one it ends those leases.
      if (!registered.ok() && registered.error().code() == Code::RequestInvalid) {
        if (std::exchange(registration.metered, false)) continue;
        if (std::exchange(registration.merges, false)) continue;
        registration.leases.clear();
      }
      std::unique_lock lock(mutex_);
      if (registered.ok()) {
        agent_ = registered->agent;
        heartbeat_ms_ = std::max<std::int64_t>(50, registered->heartbeat_ms);
        changed_.notify_all();
        return true;
      }
      report_failed("registration", registered.error());
      if (stopping_) return false;
      rest(lock, backoff.take());
    }
  }

  void slot_loop() {
    std::unique_lock lock(mutex_);
    while (true) {
      changed_.wait(lock, [&] { return !queue_.empty() || killing_; });
      if (queue_.empty()) return;
      std::unique_ptr<Lease> owned = std::move(queue_.front());
      queue_.pop_front();
      Lease& lease = *owned;
      lock.unlock();
      const std::unique_ptr<LogPort> log = plane_.log_of(lease.item);
      protocol::TaskResult result = runner_(lease.item, *log, lease.token);
      lock.lock();
      running_.erase(lease.item.fence);
      if (lease.lost) settle(lease.item.fence, false);
      if (!lease.lost) {
        if (killing_ && result.outcome == protocol::Outcome::kCancelled) {
          const Error why(Code::ShuttingDown, "the agent was stopped while the task ran");
          result.outcome = protocol::Outcome::kFailed;
          result.error_code = why.name();
          result.error_message = why.message();
        }
        results_.push_back(std::move(result));
      }
      changed_.notify_all();
    }
  }

  [[nodiscard]] std::int64_t free_slots() const {
    return options_.registration.capacity - static_cast<std::int64_t>(running_.size()) -
           static_cast<std::int64_t>(results_.size() + in_delivery_);
  }

  // Results leave results_ for the time of the call and come back when it fails.
  std::vector<protocol::TaskResult> take_results() {
    std::vector<protocol::TaskResult> batch;
    while (!results_.empty() && batch.size() < kMaxResultsPerCall) {
      const bool alone = refused_.contains(results_.front().fence);
      if (alone && !batch.empty()) break;
      batch.push_back(std::move(results_.front()));
      results_.pop_front();
      if (alone) break;
    }
    in_delivery_ += batch.size();
    return batch;
  }

  // One call of work(), with everything that follows from its answer. Returns whether it succeeded. Called
  // without the lock.
  bool call_work(std::int64_t want, std::int64_t wait_ms, std::vector<protocol::TaskResult> batch) {
    WorkRequest request;
    request.agent = agent();
    request.want = want;
    request.wait_ms = wait_ms;
    request.results = std::move(batch);
    auto reply = plane_.work(request);
    if (reply.ok()) {
      for (const auto& [fence, acceptance] : reply->accepted) settle(fence, acceptance != Acceptance::kStale);
    }
    std::unique_lock lock(mutex_);
    in_delivery_ -= request.results.size();
    for (protocol::TaskResult& result : request.results) {
      const auto answered = [&](const std::pair<Fence, Acceptance>& one) {
        return one.first == result.fence;
      };
      const bool settled =
          reply.ok() && std::any_of(reply->accepted.begin(), reply->accepted.end(), answered);
      if (settled) {
        refused_.erase(result.fence);
      } else if (reply.ok() || !give_up(result, reply.error())) {
        results_.push_back(std::move(result));
      }
    }
    changed_.notify_all();
    if (!reply.ok()) {
      lock.unlock();
      if (reply.error().code() == Code::AgentNotFound) {
        report("the server does not know this agent any more, registering again");
        return ensure_registered(request.agent);
      }
      report_failed("work", reply.error());
      return false;
    }
    for (const std::string& task : reply->tasks) accept(task);
    for (const Cancel& cancel : reply->cancel) cancel_lease(cancel.fence);
    return true;
  }

  // With the lock: what a failed call means for one of its results. True: it is dropped.
  bool give_up(protocol::TaskResult& result, const Error& error) {
    const bool refused = is_refusal(error) && error.code() != Code::AgentNotFound;
    const bool broken = !refused && !error.retry() && info(error.code()).http_status == 500;
    if (!refused && !broken) return false;
    const auto [found, first] = refused_.try_emplace(result.fence);
    Refusals& refusals = found->second;
    if (first || (broken && ++refusals.times % kServerTries != 0)) return false;
    const std::string whose = result.run + "/" + result.task;
    if (refusals.replaced) {
      report(result.run, result.task,
             "the failure of " + whose + " is refused too, its lease will expire: " + error.to_string());
      refused_.erase(found);
      settle(result.fence, false);
      return true;
    }
    report(result.run, result.task,
           "the result of " + whose + " is refused, its task fails: " + error.to_string());
    refusals.replaced = true;
    protocol::TaskResult failure;
    failure.run = result.run;
    failure.task = result.task;
    failure.attempt = result.attempt;
    failure.fence = result.fence;
    failure.kind = result.kind;
    failure.outcome = protocol::Outcome::kFailed;
    failure.error_code = error.name();
    failure.error_message = "the server refuses the result: " + error.message().substr(0, 1900);
    failure.final = refused;
    failure.cost_microusd = result.cost_microusd;
    result = std::move(failure);
    return false;
  }

  // With the lock.
  void accept(const std::string& json) {
    auto item = protocol::parse_work_item(json);
    if (!item.ok()) {
      refuse(json, item.error());
      return;
    }
    if (running_.contains(item->fence)) return;  // the answer of a repeated request
    auto lease = std::make_unique<Lease>();
    lease->item = std::move(*item);
    running_[lease->item.fence] = lease.get();
    if (killing_) lease->token.cancel();
    queue_.push_back(std::move(lease));
    changed_.notify_all();
  }

  // Answers for an item that cannot be read, as far as it says whose it is; otherwise its lease has to
  // expire.
  void refuse(const std::string& text, const Error& error) {
    report("an item that cannot be read: " + error.to_string());
    const auto parsed = parse_json(text, protocol::kAnswerLimits);
    const Value json = parsed.ok() ? *parsed : Value();
    protocol::WorkItem stub;
    stub.run = json.string_or("run", "");
    stub.task = json.string_or("task", "");
    stub.attempt = static_cast<std::uint64_t>(std::max<std::int64_t>(0, json.int_or("attempt", 0)));
    stub.fence = Fence{static_cast<std::uint64_t>(std::max<std::int64_t>(0, json.int_or("fence", 0)))};
    if (json.string_or("kind", "") == "merge") stub.kind = protocol::WorkKind::kMerge;
    if (stub.run.empty() || stub.task.empty() || !stub.fence.valid()) return;
    results_.push_back(failure_of(stub, protocol::Outcome::kFailed, error));
    changed_.notify_all();
  }

  // With the lock.
  void cancel_lease(Fence fence) {
    const auto found = running_.find(fence);
    if (found != running_.end()) found->second->token.cancel();
  }

  void poll_loop() {
    if (!ensure_registered("")) return;
    take_up_interrupted();
    Backoff backoff(options_.first_pause, options_.longest_pause);
    std::unique_lock lock(mutex_);
    while (true) {
      changed_.wait(lock, [&] { return stopping_ || !results_.empty() || free_slots() > 0; });
      if (stopping_) return;
      std::vector<protocol::TaskResult> batch = take_results();
      // A result that was refused goes without anything else that could be a reason.
      const bool alone = !batch.empty() && refused_.contains(batch.front().fence);
      const std::int64_t want =
          alone
              ? 0
              : std::clamp<std::int64_t>(free_slots() + static_cast<std::int64_t>(batch.size()), 0, kMaxWant);
      // With results in hand the answer should come at once; whether there is work is asked again after it.
      const std::int64_t wait_ms = batch.empty() ? options_.poll_wait.count() : 0;
      polling_ = true;
      changed_.notify_all();
      lock.unlock();
      const bool good = call_work(want, wait_ms, std::move(batch));
      lock.lock();
      polling_ = false;
      if (good) {
        backoff.reset();
      } else {
        rest(lock, backoff.take());
      }
    }
  }

  // Results that finish while the poller waits for work, and all of them once the worker stops.
  void deliver_loop() {
    Backoff backoff(options_.first_pause, options_.longest_pause);
    std::unique_lock lock(mutex_);
    while (true) {
      changed_.wait(lock, [&] {
        return (!results_.empty() && (polling_ || stopping_)) || (slots_ended_ && in_delivery_ == 0);
      });
      if (results_.empty()) {
        if (slots_ended_) return;
        continue;
      }
      if (slots_ended_ && Clock::now() >= deliver_until_) {
        report(std::to_string(results_.size()) + " results could not be delivered; their leases will expire");
        return;
      }
      std::vector<protocol::TaskResult> batch = take_results();
      lock.unlock();
      const bool good = call_work(0, 0, std::move(batch));
      lock.lock();
      if (good) {
        backoff.reset();
        continue;
      }
      const milliseconds pause = backoff.take();
      const auto until = Clock::now() + pause;
      // stopping_ does not shorten this one: the last deliveries need their pauses too.
      changed_.wait_until(lock, slots_ended_ ? std::min(until, deliver_until_) : until, [] { return false; });
    }
  }

  void heartbeat_loop() {
    Backoff backoff(options_.first_pause, options_.longest_pause);
    std::unique_lock lock(mutex_);
    while (true) {
      changed_.wait(lock, [&] { return slots_ended_ || (!running_.empty() && !agent_.empty()); });
      if (slots_ended_) return;
      std::vector<Fence> leases;
      std::int64_t pace_ms = heartbeat_ms_;  // of the most impatient one
      for (const auto& [fence, lease] : running_) {
        leases.push_back(fence);
        pace_ms = std::min(pace_ms, std::max<std::int64_t>(lease->item.heartbeat_ms, 1));
      }
      const std::string agent = agent_;
      // A lease that comes while this poll waits is named by the next one, before it could expire: unless it
      // is far more impatient than all that run.
      const std::int64_t wait_ms = stopping_ ? 0 : pace_ms / 3;
      const auto began = Clock::now();
      lock.unlock();
      auto reply = plane_.heartbeat(agent, leases, wait_ms);
      if (!reply.ok() && reply.error().code() == Code::AgentNotFound) ensure_registered(agent);
      lock.lock();
      if (!reply.ok()) {
        report_failed("heartbeat", reply.error());
        changed_.wait_for(lock, backoff.take(), [&] { return slots_ended_; });
        continue;
      }
      backoff.reset();
      for (const Cancel& cancel : reply->cancel) cancel_lease(cancel.fence);
      for (const Fence fence : reply->unknown) {
        const auto found = running_.find(fence);
        if (found == running_.end()) continue;  // it ended meanwhile
        const protocol::WorkItem& item = found->second->item;
        report(item.run, item.task,
               "lost the lease of " + item.run + "/" + item.task + ", its work is ended");
        found->second->lost = true;
        found->second->token.cancel();
      }
      // A plane that answers at once must not make this a busy loop.
      const auto due = began + milliseconds(std::max<std::int64_t>(10, pace_ms / 10));
      changed_.wait_until(lock, due, [&] { return slots_ended_; });
    }
  }

  const Options options_;
  ControlPlane& plane_;
  const Runner runner_;
  std::mutex stop_mutex_;
  bool stopped_ = false;
  std::mutex register_mutex_;
  mutable std::mutex mutex_;
  std::condition_variable changed_;  // anything below
  std::string agent_;
  std::int64_t heartbeat_ms_ = 10'000;
  std::deque<std::unique_ptr<Lease>> queue_;  // accepted, waiting for a slot thread
  std::map<Fence, Lease*> running_;           // queued or running
  std::deque<protocol::TaskResult> results_;
  std::size_t in_delivery_ = 0;
  std::map<Fence, Refusals> refused_;  // of results that go alone
  bool polling_ = false;
  bool stopping_ = false;
  bool leaving_ = false;  // it drains, and its last poll may still bring work
  bool killing_ = false;
  bool slots_ended_ = false;
  Clock::time_point deliver_until_;
  std::vector<std::thread> threads_;
  std::thread poller_;
  std::thread deliverer_;
  std::thread heart_;
  std::thread leaver_;
};

Worker::Worker(Options options, ControlPlane& plane, Runner runner)
    : impl_(std::make_unique<Impl>(std::move(options), plane, std::move(runner))) {}
Worker::~Worker() { impl_->stop(); }
void Worker::start() { impl_->start(); }
void Worker::drain() { impl_->drain(); }
void Worker::stop() { impl_->stop(); }
std::string Worker::agent() const { return impl_->agent(); }
std::size_t Worker::running() const { return impl_->running(); }
bool Worker::holds_work() const { return impl_->holds_work(); }

}  // namespace ez::agents
