#include "worker/attempt/author_progress.h"

#include "worker/calls/server_calls.h"

namespace ez::agents {
namespace {

constexpr std::chrono::milliseconds kProgressRepeat{1'000};
constexpr std::chrono::milliseconds kProgressPause{100};  // at least, between two reports

}  // namespace

AuthorProgress::AuthorProgress(const Job& job, ServerCalls& server)
    : job_(job), server_(server), thread_([this] { repeat(); }) {}

AuthorProgress::~AuthorProgress() {
  change([this](protocol::AuthorReport&) { closed_.cancel(); });
  thread_.join();
}

void AuthorProgress::change(const std::function<void(protocol::AuthorReport&)>& edit) {
  const std::lock_guard lock(mutex_);
  edit(report_);
  is_unsent_ = true;
  changed_.notify_all();
}

protocol::AuthorStage AuthorProgress::stage() const {
  const std::lock_guard lock(mutex_);
  return report_.stage;
}

void AuthorProgress::enter(protocol::AuthorStage stage) {
  change([&](protocol::AuthorReport& report) {
    report.stage = stage;
    report.listens = true;
    report.tool = {};
    report.early_asked = report.early_answered = 0;
  });
}

void AuthorProgress::note_call(std::string_view call) {
  if (!call.empty())
    return change([&](protocol::AuthorReport& report) { report.tool = protocol::read_tool_use(call); });
  // Other calls are over at once, and stay so that they can be seen.
  const std::lock_guard lock(mutex_);
  if (report_.tool.verb == "Run") report_.tool = {};
}

void AuthorProgress::note_message(std::int64_t number) {
  change([&](protocol::AuthorReport& report) { report.heard = number; });
}

void AuthorProgress::note_probe() {
  change([](protocol::AuthorReport& report) { ++report.probes; });
}

void AuthorProgress::note_early_review(bool has_ended) {
  change([&](protocol::AuthorReport& report) { ++(has_ended ? report.early_answered : report.early_asked); });
}

void AuthorProgress::set_draft(protocol::Draft draft) {
  change([&](protocol::AuthorReport& report) { report.draft = std::move(draft); });
}

void AuthorProgress::stop_listening() {
  change([](protocol::AuthorReport& report) { report.listens = false; });
  while (true) {
    const Status sent = send(job_.cancel);
    if (sent.ok() || !sent.error().retry() || job_.cancel.wait_for(kProgressPause)) return;
  }
}

Status AuthorProgress::send(const Cancellation& cancel) {
  const std::lock_guard one_at_a_time(send_mutex_);
  std::unique_lock lock(mutex_);
  Value body = protocol::author_report_value(report_);
  is_unsent_ = false;
  lock.unlock();
  body.set("key", job_.item.workspace.key);
  EZ_TRY(server_.call("/v1/work/progress", body, cancel));
  return {};
}

void AuthorProgress::repeat() {
  while (true) {
    const Status sent = send(closed_);
    const bool is_older_server = !sent.ok() && sent.error().code() == Code::EndpointNotFound;
    if (is_older_server || closed_.wait_for(kProgressPause)) return;
    std::unique_lock lock(mutex_);
    changed_.wait_for(lock, kProgressRepeat - kProgressPause, [this] { return is_unsent_; });
    if (closed_.cancelled()) return;
  }
}

}  // namespace ez::agents
