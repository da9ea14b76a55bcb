#include "worker/link/worker_log.h"

#include <utility>
#include <vector>
#include "base/json.h"
#include "base/thread_name.h"
#include "base/trace_context.h"

namespace ez::agents {
namespace {

constexpr std::size_t kWaitingLogBytes = 1 << 20;
constexpr std::size_t kLogBatchBytes = 256 * 1024;
constexpr std::size_t kLogBatchLines = 1'000;
constexpr std::size_t kRunsWithTrace = 4'096;
constexpr std::chrono::seconds kLogBatchPause{1};
constexpr std::chrono::seconds kLogRefusedPause{60};
constexpr std::chrono::seconds kLogCallTime{2};

}  // namespace

WorkerLog::WorkerLog(std::unique_ptr<http::Client> client, std::string worker)
    : client_(std::move(client)), worker_(std::move(worker)), thread_([this] { send_until_stopped(); }) {
  telemetry::process_logger().set_tap(this);
}

WorkerLog::~WorkerLog() {
  telemetry::process_logger().set_tap(nullptr);
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  changed_.notify_all();
  thread_.join();
}

agents::Worker::Runner WorkerLog::around(agents::Worker::Runner inner) {
  return [this, run = std::move(inner)](const protocol::WorkItem& item, agents::LogPort& log,
                                        const Cancellation& cancel) {
    const auto context = parse_traceparent(item.traceparent);
    const std::string span = context ? span_id_text(context->span) : "";
    const bool merge = item.kind == protocol::WorkKind::kMerge;
    if (context) remember(item.run, trace_id_text(context->trace));
    EZ_LOG(kDebug, "agent", merge ? "merge started" : "attempt started", {"run", item.run},
           {"task", item.task}, {"attempt", item.attempt}, {"span_id", span});
    protocol::TaskResult result = run(item, log, cancel);
    EZ_LOG(kInfo, "agent", merge ? "merge ended" : "attempt ended", {"run", item.run}, {"task", item.task},
           {"attempt", item.attempt}, {"outcome", protocol::to_text(result.outcome)}, {"span_id", span});
    return result;
  };
}

void WorkerLog::remember(const std::string& run, std::string trace) {
  const std::lock_guard lock(mutex_);
  if (traces_.insert_or_assign(run, std::move(trace)).second) runs_.push_back(run);
  for (; runs_.size() > kRunsWithTrace; runs_.pop_front()) traces_.erase(runs_.front());
}

std::string WorkerLog::trace_of(std::string_view run) {
  const std::lock_guard lock(mutex_);
  const auto found = traces_.find(run);
  return found == traces_.end() ? "" : found->second;
}

void WorkerLog::line(std::string json) {
  const std::lock_guard lock(mutex_);
  if (lines_.empty()) changed_.notify_all();
  bytes_ += json.size();
  lines_.push_back(std::move(json));
  trim();
}

void WorkerLog::trim() {
  for (; bytes_ > kWaitingLogBytes; lines_.pop_front()) {
    bytes_ -= lines_.front().size();
    ++dropped_;
  }
}

void WorkerLog::send_until_stopped() {
  name_thread("ez-log-push");
  std::unique_lock lock(mutex_);
  Status sent;
  for (bool last = false; !last;) {
    changed_.wait(lock, [&] { return stopping_ || !lines_.empty(); });
    const bool refused = !sent.ok() && !sent.error().retry() && sent.error().code() != Code::OutcomeUnknown;
    last = changed_.wait_for(lock, refused ? kLogRefusedPause : kLogBatchPause, [&] { return stopping_; });
    if (!lines_.empty() && (sent.ok() || !last)) sent = send_batch(lock);
  }
}

Status WorkerLog::send_batch(std::unique_lock<std::mutex>& lock) {
  const std::size_t dropped = dropped_;
  std::vector<std::string> batch;
  std::string list;
  for (; !lines_.empty() && batch.size() < kLogBatchLines && list.size() < kLogBatchBytes;
       lines_.pop_front()) {
    list.append(batch.empty() ? "" : ",").append(lines_.front());
    bytes_ -= batch.emplace_back(std::move(lines_.front())).size();
  }
  lock.unlock();
  http::ClientRequest request;
  request.method = http::Method::kPost;
  request.target = "/v1/work/log";
  request.body = "{\"worker\":" + to_json(Value(worker_)) + ",\"dropped\":" + std::to_string(dropped) +
                 ",\"lines\":[" + list + "]}";
  request.timeout = kLogCallTime;
  const auto answer = client_->send(request);
  lock.lock();
  if (answer.ok()) {
    dropped_ -= dropped;
    return {};
  }
  if (answer.error().retry() || answer.error().code() == Code::OutcomeUnknown) {
    for (; !batch.empty(); batch.pop_back()) bytes_ += lines_.emplace_front(std::move(batch.back())).size();
    trim();
  }
  dropped_ += batch.size();
  return answer.error();
}

}  // namespace ez::agents
