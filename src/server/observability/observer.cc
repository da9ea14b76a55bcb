#include "observability/observer.h"

#include <unistd.h>
#include "base/json.h"
#include "base/rfc3339.h"
#include "base/thread_name.h"
#include "core/trace_ids.h"
#include "engine/engine.h"
#include "observability/worker_line.h"

namespace ez::observability {
namespace {

constexpr std::size_t kInboxEvents = 500'000;
constexpr std::size_t kInboxSpans = 20'000;
constexpr std::size_t kInboxLineBytes = 4 << 20;
constexpr std::size_t kRememberedTraceIds = 16'384;
constexpr std::int64_t kBusyPauseMs = 50;
constexpr std::int64_t kIdlePauseMs = 500;
constexpr std::int64_t kUptimeGapMs = 120'000;  // without a sign of life: the machine slept, or hung
constexpr std::chrono::seconds kLastDelivery{2};

std::string own_host_name() {
  char name[256] = {};
  return ::gethostname(name, sizeof name - 1) == 0 ? name : "unknown";
}

}  // namespace

Observer::Observer(Config config, const std::string& version, const Ports& ports)
    : config_(std::move(config)),
      ports_(ports),
      made_ms_(ports.clock.now_ms()),
      dropped_spans_(dropped_items(ports.metrics).with({"local", "traces"})),
      dropped_lines_(dropped_items(ports.metrics).with({"local", "logs"})),
      metrics_(ports.metrics),
      exporters_(config_.exporters, {config_.service, version, own_host_name(), made_ms_, config_.resource},
                 ports.metrics),
      alerts_(config_.alerts, ports.store, ports.metrics, ports.clock),
      trace_ids_(kRememberedTraceIds),
      tracer_(config_.traces, {ports.store, exporters_, metrics_, ports.logs, dropped_spans_, ports.clock}) {
  telemetry::process_logger().set_tap(this);
  ports.engine.tell(this);
  for (const std::string& problem : config_.ignored)
    EZ_LOG(kWarning, "telemetry", "a variable cannot be used", {"problem", problem});
}

Observer::~Observer() {
  stop();
  telemetry::process_logger().set_tap(nullptr);
}

void Observer::start() {
  up_since_ms_ = up_until_ms_ = ports_.clock.now_ms();
  live_ = true;
  alerts_.begin(ports_.metrics.snapshot());
  thread_ = std::thread([this] { run(); });
}

void Observer::stop() {
  if (!thread_.joinable()) return;
  stop_.cancel();
  thread_.join();
  catch_up();
  if (exporters_.want("metrics")) exporters_.send_metrics(ports_.metrics.snapshot(), ports_.clock.now_ms());
  const auto until = std::chrono::steady_clock::now() + kLastDelivery;
  for (Outbox& outbox : exporters_.outboxes()) outbox.flush(until);
  for (Outbox& outbox : alerts_.receivers()) outbox.flush(until);
}

const core::Run* Observer::find_run(const core::State& state, RunId id) const {
  if (const core::Run* live = state.find_run(id)) return live;
  for (const Cow<core::Run>& over : just_finished_) {
    if (over->id == id) return &*over;
  }
  return nullptr;
}

void Observer::changed(const core::State& state, std::span<const core::RunEvent> events, std::uint64_t) {
  {
    std::lock_guard lock(inbox_mutex_);
    for (const core::RunEvent& event : events) {
      auto& known = trace_ids_[event.run.value % kRememberedTraceIds];
      if (known.first == event.run) continue;
      if (const core::Run* of = find_run(state, event.run)) known = {event.run, core::run_context(*of).trace};
    }
    for (auto at = state.agents.upper_bound(newest_agent_); at != state.agents.end(); ++at) {
      inbox_.agents[at->first] = at->second.name;
      newest_agent_ = at->first;
    }
    if (inbox_.events.size() < kInboxEvents) {
      inbox_.events.insert(inbox_.events.end(), events.begin(), events.end());
      inbox_.finished.insert(inbox_.finished.end(), just_finished_.begin(), just_finished_.end());
    } else {
      inbox_.lost = true;
      dropped_spans_.increment(events.size());
    }
  }
  if (!live_ && !events.empty() && events.back().at_ms >= made_ms_) live_ = true;
  if (live_) {
    for (const core::RunEvent& event : events) {
      note_failure(state, event);
      note_assignment(state, event);
    }
  } else {
    drain();
  }
  just_finished_.clear();
}

// At once, not with the run's end: a run whose task has failed may wait for a person for days.
void Observer::note_failure(const core::State& state, const core::RunEvent& event) {
  const auto now = static_cast<core::TaskState>(event.state);
  if (event.attempt == 0 || core::holds_agent(now) || now == core::TaskState::kSucceeded) return;
  const core::Run* of = find_run(state, event.run);
  if (of == nullptr || event.task >= of->tasks.size() || of->tasks[event.task].get().attempts.empty()) return;
  const core::Task& task = of->tasks[event.task];
  const core::AttemptRecord& record = task.get().attempts.back();
  if (record.number != event.attempt || record.finished_ms != event.at_ms || record.error.code.empty())
    return;
  const core::RunEvent before = std::exchange(last_failure_, event);
  if (before.run == event.run && before.task == event.task && before.attempt == event.attempt) return;
  metrics_.attempt_failed(*of->workflow, record.error.code);
  EZ_LOG(kInfo, "engine", "attempt failed", {"run", to_text(event.run)}, {"task", of->key_of(task)},
         {"attempt", event.attempt}, {"code", record.error.code});
}

void Observer::note_assignment(const core::State& state, const core::RunEvent& event) {
  if (event.task == core::kNoInstance ||
      static_cast<core::TaskState>(event.state) != core::TaskState::kRunning)
    return;
  const core::Run* of = find_run(state, event.run);
  if (of == nullptr || event.task >= of->tasks.size()) return;
  const core::Task& task = of->tasks[event.task];
  if (task.started_ms == event.at_ms && task.ready_ms > 0 && task.ready_ms <= event.at_ms)
    metrics_.task_assigned(event.at_ms - task.ready_ms);
}

void Observer::add_outer(const core::Run& run, Span span) {
  span.parent = core::run_context(run).span;
  span.id = derive_id(span.parent, span.name, static_cast<std::uint64_t>(ports_.clock.monotonic_us()));
  span.start_us = std::min(span.start_us, span.end_us);
  std::lock_guard lock(inbox_mutex_);
  if (inbox_.outer.size() >= kInboxSpans) return dropped_spans_.increment();
  inbox_.outer.push_back({run.id, std::move(span)});
}

void Observer::message_started(RunId run, std::string_view topic, std::int64_t published_ms) {
  ports_.engine.find_run(
      run, [this, name = std::string(topic), published_ms](const Result<Cow<core::Run>>& found) {
        if (!found.ok()) return;
        Span span;
        span.name = "queue " + name;
        span.kind = SpanKind::kConsumer;
        span.start_us = published_ms * 1000;
        span.end_us = (*found)->created_ms * 1000;
        span.add(kStepKey, "queue");
        span.add("messaging.system", "ez");
        span.add("messaging.destination.name", name);
        add_outer(**found, std::move(span));
      });
}

void Observer::graph_updated(const core::Run& run, std::int64_t from_ms) {
  Span span;
  span.name = "update graph";
  span.start_us = from_ms * 1000;
  span.end_us = ports_.clock.now_ms() * 1000;
  span.add(kStepKey, "graph");
  add_outer(run, std::move(span));
}

void Observer::report(Reported reported) {
  std::lock_guard lock(inbox_mutex_);
  if (reported.spans.empty() || inbox_spans_ >= kInboxSpans)
    return dropped_spans_.increment(reported.spans.size());
  inbox_spans_ += reported.spans.size();
  inbox_.reports.push_back(std::move(reported));
}

void Observer::model_called(const ModelCall& call) {
  metrics_.model_called(call);
  if (!call.run.valid()) return;
  Reported reported;
  reported.source = Reported::Source::kGateway;
  reported.run = call.run;
  reported.task = call.task;
  reported.spans.push_back(model_span(call, ports_.clock.now_ms()));
  reported.at_ms = reported.spans[0].start_us / 1000 + 1;
  report(std::move(reported));
}

std::string Observer::trace_of(std::string_view run) {
  const RunId id = parse_run_id(run).value_or(RunId{});
  std::lock_guard lock(inbox_mutex_);
  const auto& known = trace_ids_[id.value % kRememberedTraceIds];
  return id.valid() && known.first == id ? trace_id_text(known.second) : "";
}

void Observer::line(std::string json) {
  if (!keep_line(std::move(json), kInboxLineBytes)) dropped_lines_.increment();
}

std::size_t Observer::worker_logged(std::string_view worker, std::string_view principal,
                                    const Value::List& lines, std::size_t dropped) {
  std::size_t taken = 0;
  for (const Value& given : lines) {
    std::optional<Value> fields = worker_line(given, ports_.clock.now_ms());
    if (!fields) continue;
    fields->set("worker", worker);
    fields->set("sent_by", principal);
    if (const std::string id = trace_of(fields->string_or("run", "")); !id.empty())
      fields->set("trace_id", id);
    if (keep_line(to_json(*fields), kInboxLineBytes / 2)) ++taken;  // the rest is for the server's own
  }
  dropped_lines_.increment(dropped + lines.size() - taken);
  return taken;
}

bool Observer::keep_line(std::string json, std::size_t room) {
  std::lock_guard lock(inbox_mutex_);
  if (line_bytes_ >= room) return false;
  line_bytes_ += json.size();
  lines_.push_back(std::move(json));
  return true;
}

void Observer::run() {
  name_thread("ez-observer");
  std::int64_t due_ms = 0, pause_ms = 0;
  while (!stop_.wait_for(std::chrono::milliseconds(pause_ms))) {
    const bool busy = drain();
    const std::int64_t now_ms = ports_.clock.monotonic_us() / 1000;
    if (now_ms >= due_ms) {
      measure();
      due_ms = now_ms + config_.interval_ms;
    }
    pause_ms = std::min(busy ? kBusyPauseMs : kIdlePauseMs, due_ms - now_ms);
  }
}

bool Observer::drain() {
  std::lock_guard working(work_mutex_);
  Changes changes;
  {
    std::lock_guard lock(inbox_mutex_);
    std::swap(changes, inbox_);
    inbox_spans_ = 0;
    inbox_.events.reserve(changes.events.size());
  }
  tracer_.take(changes, !live_);
  if (live_) drain_lines();
  return !changes.events.empty() || !changes.reports.empty();
}

void Observer::drain_lines() {
  std::vector<std::string> texts;
  {
    std::lock_guard lock(inbox_mutex_);
    texts.swap(lines_);
    line_bytes_ = 0;
  }
  if (texts.empty()) return;
  if (!ports_.store.add_lines(texts).ok()) dropped_lines_.increment(texts.size());
  if (!exporters_.want("logs")) return;
  std::vector<LogLine> lines;
  for (const std::string& text : texts) {
    if (const auto fields = parse_json(text); fields.ok())
      lines.push_back({parse_rfc3339(fields->string_or("time", "")).value_or(0) * 1000, *fields});
  }
  dropped_lines_.increment(texts.size() - lines.size());
  exporters_.send_lines("logs", lines);
}

void Observer::note_uptime() {
  std::lock_guard working(work_mutex_);
  const std::int64_t now_ms = ports_.clock.now_ms();
  if (now_ms < up_until_ms_ || now_ms - up_until_ms_ > kUptimeGapMs) up_since_ms_ = now_ms;
  up_until_ms_ = now_ms;
  ports_.store.note_uptime(up_since_ms_, now_ms);
}

// A run that is over within an interval is never fetched: its trace is built once, at its end.
void Observer::fetch_due_runs() {
  std::unique_lock working(work_mutex_);
  std::vector<RunId> due = tracer_.due(ports_.clock.now_ms() - config_.interval_ms);
  working.unlock();
  if (due.empty()) return;
  ports_.engine.read([this, ids = std::move(due)](const core::State& state) {
    std::vector<Cow<core::Run>> runs;
    for (const RunId id : ids) {
      if (Cow<core::Run> found = state.share_run(id)) runs.push_back(std::move(found));
    }
    std::lock_guard lock(inbox_mutex_);
    inbox_.live = std::move(runs);
  });
}

void Observer::measure() {
  if (exporters_.want("traces")) fetch_due_runs();
  ports_.engine.read([this](const core::State& state) {
    metrics_.survey(state, ports_.clock.now_ms(), config_.alerts.stuck_ms);
  });
  note_uptime();
  backend_up(ports_.metrics, "local").set(ports_.store.problem().empty() ? 1 : 0);
  const std::vector<telemetry::FamilySnapshot> families = ports_.metrics.snapshot();
  exporters_.send_metrics(families, ports_.clock.now_ms());
  alerts_.evaluate(families);
}

void Observer::catch_up() {
  drain();
  note_uptime();
}

Trace Observer::trace(const core::Run& run) {
  drain();
  std::lock_guard working(work_mutex_);
  return tracer_.trace(run);
}

Value::List Observer::backends() {
  const std::string problem = ports_.store.problem();
  Value::List out;
  out.emplace_back(
      Value::Map{{"name", "local"},
                 {"type", "file"},
                 {"problem", problem.empty() ? Value() : Value(problem)},
                 {"dropped", static_cast<std::int64_t>(dropped_spans_.value() + dropped_lines_.value())}});
  if (!config_.ignored.empty())
    out.emplace_back(Value::Map{
        {"name", "otel"}, {"type", "otlp"}, {"problem", *config_.ignored.begin()}, {"dropped", 0}});
  for (const Outbox& outbox : exporters_.outboxes()) out.push_back(outbox.status());
  for (const Outbox& outbox : alerts_.receivers()) out.push_back(outbox.status());
  return out;
}

}  // namespace ez::observability
