#include "observability/traces/tracer.h"

#include <algorithm>
#include "core/trace_ids.h"
#include "telemetry/log.h"
#include "telemetry/text.h"

namespace ez::observability {
namespace {

constexpr std::size_t kMaxTimelines = 50'000;
constexpr std::size_t kAllTimelineBytes = 128 << 20;
constexpr std::size_t kOneTimelineBytes = 32 << 20;
constexpr std::size_t kMaxAgentNames = 50'000;
constexpr std::size_t kMaxDueRuns = 1'000;
constexpr std::size_t kMaxSentTasks = 500'000;
constexpr std::size_t kRememberedEnds = 4'096;
constexpr std::size_t kUsualEvents = 16;
// The Store takes 20 traces a second, and 200 at once; other runs have their outline.
constexpr std::int64_t kStoreEveryUs = 50'000;
constexpr std::int64_t kStoreBurst = 200;
constexpr std::size_t kOutputBytesAnAttempt = 256 * 1024;
constexpr std::size_t kOutputLinesARun = 20'000;
constexpr std::size_t kOutputLineBytes = 2'048;

std::size_t memory_of(const std::vector<Span>& spans) {
  std::size_t bytes = sizeof(Reported);
  for (const Span& span : spans) {
    bytes += sizeof span + span.name.size();
    for (const auto& [key, value] : span.attributes)
      bytes += 96 + key.size() + (value.is_string() ? value.as_string().size() : 0);
  }
  return bytes;
}

// The last lines that an attempt printed.
void read_output_lines(storage::AttemptLogs& logs, const storage::AttemptId& id, LogLine line,
                       std::vector<LogLine>& out) {
  const auto size = logs.size(id);
  if (!size.ok()) return;
  const std::uint64_t offset = *size - std::min<std::uint64_t>(*size, kOutputBytesAnAttempt);
  const auto chunk = logs.read(id, offset, kOutputBytesAnAttempt);
  if (!chunk.ok()) return;
  const std::string text = telemetry::process_logger().redactor().redact(chunk->bytes);
  for (std::size_t at = 0, end = 0; at < text.size() && out.size() < kOutputLinesARun; at = end + 1) {
    end = std::min(text.find('\n', at), text.size());
    if (at == end || (at == 0 && offset > 0)) continue;
    line.fields.set("message", telemetry::utf8_clean(text.substr(at, std::min(end - at, kOutputLineBytes))));
    // Backends order lines by time, and take equal lines of one time for one.
    out.push_back({line.at_us + std::ssize(out), line.fields});
  }
}

}  // namespace

bool is_sampled(TraceId id, double ratio) {
  return static_cast<double>(derive_id(id.low, "", id.high) >> 11) < ratio * 0x1p53;
}

Tracer::Tracer(const TraceConfig& config, const Ports& ports)
    : config_(config), ports_(ports), ended_(kRememberedEnds) {
  if (ports.exporters.want("traces")) sent_ = ports.store.sent_tasks();
  for (const auto& [run, ends] : sent_) sent_count_ += ends.size();
}

bool Tracer::make_room(Timeline& timeline, std::size_t bytes) {
  if (bytes_ + bytes > kAllTimelineBytes || timeline.bytes + bytes > kOneTimelineBytes) return false;
  bytes_ += bytes;
  timeline.bytes += bytes;
  return true;
}

void Tracer::add_events(std::span<const core::RunEvent> events) {
  for (const core::RunEvent& event : events) {
    if (timelines_.size() >= kMaxTimelines && !timelines_.contains(event.run.value)) {
      ports_.dropped.increment();
      continue;
    }
    Timeline& timeline = timelines_[event.run.value];
    if (event.notice == core::RunNotice::kMigrated) timeline.events.clear();  // tasks have new numbers
    timeline.due_ms = std::min(timeline.due_ms, event.at_ms);
    if (make_room(timeline, sizeof event)) {
      timeline.events.reserve(kUsualEvents);
      timeline.events.push_back(event);
    } else {
      timeline.lost_events = true;
      ports_.dropped.increment();
    }
  }
}

void Tracer::add_outer(const OuterSpan& outer, Batch& batch) {
  for (RunId run = outer.run; run.valid();) {
    if (const auto live = timelines_.find(run.value); live != timelines_.end()) {
      if (!make_room(live->second, memory_of({outer.span}))) return ports_.dropped.increment();
      return live->second.others.push_back(outer.span);
    }
    const Ended& ended = ended_[run.value % kRememberedEnds];
    if (ended.run != run) return;
    if (ended.stored && !ports_.store.add_span(ended.context, outer.span).ok()) ports_.dropped.increment();
    if (ended.exported && !ended.parent.valid())
      batch.to_export.push_back({ended.context.trace, {outer.span}});
    run = ended.parent;
  }
}

void Tracer::take(Changes& changes, bool replay) {
  agents_.merge(changes.agents);
  while (agents_.size() > kMaxAgentNames) agents_.erase(agents_.begin());
  add_events(changes.events);
  for (Reported& report : changes.reports) {
    const auto found = timelines_.find(report.run.value);
    if (found != timelines_.end() && make_room(found->second, memory_of(report.spans))) {
      found->second.reports.push_back(std::move(report));
    } else {
      ports_.dropped.increment(report.spans.size());
    }
  }
  // A run is younger than the one that started it, and has to be done before that.
  if (std::ranges::any_of(changes.finished,
                          [](const Cow<core::Run>& run) { return run->lineage != nullptr; }))
    std::ranges::sort(changes.finished, std::greater<>(),
                      [](const Cow<core::Run>& run) { return run->id.value; });
  Batch batch;
  for (const OuterSpan& outer : changes.outer) add_outer(outer, batch);
  for (const Cow<core::Run>& run : changes.finished) {
    auto node = timelines_.extract(run->id.value);
    const Timeline timeline = node ? std::move(node.mapped()) : Timeline();
    bytes_ -= timeline.bytes;
    const bool imported =
        timeline.events.size() <= 1 &&
        orchestration::find_label(run->get_labels(), orchestration::kOriginLabel) != nullptr;
    if (!replay && !imported && !run->definition().job.is_preview()) finish(*run, timeline, batch);
    forget_sent(run->id, batch);
  }
  for (const core::RunEvent& event : changes.events) {
    if (event.notice == core::RunNotice::kMigrated)  // the copy may have the old numbers of tasks
      std::erase_if(changes.live, [&](const Cow<core::Run>& run) { return run->id == event.run; });
  }
  for (const Cow<core::Run>& run : changes.live) send_ended_tasks(*run, batch);
  // What happened after a copy was made is still to be looked at.
  if (!changes.live.empty()) {
    for (const core::RunEvent& event : changes.events) {
      if (const auto found = timelines_.find(event.run.value); found != timelines_.end())
        found->second.due_ms = std::min(found->second.due_ms, event.at_ms);
    }
  }
  while (sent_count_ > kMaxSentTasks) forget_sent(sent_.begin()->first, batch);
  ports_.store.note_sent_tasks(batch.sent, batch.forgotten);
  ports_.exporters.send_traces(batch.to_export);
  ports_.store.add_waits(batch.waits);
  if (changes.lost) {  // any of them may have a gap, or be over
    timelines_.clear();
    bytes_ = 0;
  }
}

std::vector<RunId> Tracer::due(std::int64_t until_ms) const {
  std::vector<std::pair<std::int64_t, std::uint64_t>> waiting;
  for (const auto& [run, timeline] : timelines_) {
    if (timeline.due_ms <= until_ms) waiting.emplace_back(timeline.due_ms, run);
  }
  std::ranges::sort(waiting);
  std::vector<RunId> out;
  for (std::size_t i = 0; i < std::min(waiting.size(), kMaxDueRuns); ++i)
    out.push_back(RunId{waiting[i].second});
  return out;
}

bool Tracer::is_kept(const core::Run& run, TraceContext context, const Timeline& timeline,
                     const RunFigures& figures, std::int64_t now_ms) const {
  if (sent_.contains(run.id) || timeline.child_is_kept) return true;
  if (context.sampled && config_.caller != CallerFlag::kIgnored) return true;
  const bool declined = config_.caller == CallerFlag::kDecides && !run.traceparent.empty();
  if (!declined && is_sampled(context.trace, config_.ratio)) return true;
  if (!config_.notable) return false;
  return run.state == core::RunState::kFailed || figures.failed_attempts > 0 ||
         now_ms - run.created_ms >= config_.slow_ms ||
         static_cast<double>(run.cost_microusd) >= config_.expensive_usd * 1e6;
}

void Tracer::send_ended_tasks(const core::Run& run, Batch& batch) {
  const auto found = timelines_.find(run.id.value);
  if (found == timelines_.end()) return;
  Timeline& timeline = found->second;
  const std::int64_t now_ms = ports_.clock.now_ms();
  const bool kept = is_kept(run, core::run_context(run), timeline, run_figures(run), now_ms);
  timeline.due_ms = kept || !config_.notable ? INT64_MAX : run.created_ms + config_.slow_ms;
  if (!kept || sent_of(run.id).size() >= kMaxTraceSpans) return;
  TaskEnds added;
  Trace part = ended_tasks(run, timeline, agents_, now_ms, sent_of(run.id), added);
  if (added.empty()) return;
  for (Span& span : timeline.others) {
    if (!std::exchange(span.sent, true)) part.spans.push_back(span);
  }
  batch.to_export.push_back(std::move(part));
  sent_count_ += added.size();
  sent_[run.id].insert(added.begin(), added.end());
  batch.sent[run.id] = std::move(added);
}

const TaskEnds& Tracer::sent_of(RunId run) const {
  static const TaskEnds kNone;
  const auto found = sent_.find(run);
  return found == sent_.end() ? kNone : found->second;
}

void Tracer::forget_sent(RunId run, Batch& batch) {
  const auto node = sent_.extract(run);
  if (!node) return;
  sent_count_ -= node.mapped().size();
  batch.forgotten.push_back(run);
}

bool Tracer::may_store() {
  const std::int64_t now_us = ports_.clock.monotonic_us();
  if (stored_until_us_ > now_us) return false;
  stored_until_us_ = std::max(stored_until_us_, now_us - kStoreBurst * kStoreEveryUs) + kStoreEveryUs;
  return true;
}

void Tracer::finish(const core::Run& run, const Timeline& timeline, Batch& batch) {
  const TraceContext context = core::run_context(run);
  const RunFigures figures = run_figures(run);
  const HumanWaits waits = human_waits(timeline);
  const std::int64_t took_ms = run.finished_ms - run.created_ms;
  const bool kept = is_kept(run, context, timeline, figures, run.finished_ms);
  const bool exported = kept && ports_.exporters.want("traces");
  ports_.metrics.run_ended(run, figures, waits, exported ? &context : nullptr);
  if (!timeline.is_whole(run)) {
    batch.waits[run.id] = {HumanWaits::kUnknown, 0};
  } else if (waits.count > 0) {
    batch.waits[run.id] = waits;
  }
  EZ_LOG(kInfo, "engine", "run finished", {"run", to_text(run.id)}, {"workflow", run.definition().name},
         {"state", core::to_text(run.state)}, {"duration_ms", took_ms}, {"cost_microusd", run.cost_microusd});
  if (ports_.exporters.want("output")) export_output(run, context);

  const bool stored = config_.keep > 0 && may_store();
  const auto parent = run.lineage ? timelines_.find(run.lineage->parent.value) : timelines_.end();
  ended_[run.id.value % kRememberedEnds] = {
      run.id, parent == timelines_.end() ? RunId{} : run.lineage->parent, context, stored, exported};
  if (!stored && !exported && parent == timelines_.end()) return;
  Trace trace = run_trace(run, timeline, agents_, run.finished_ms, sent_of(run.id));
  if (stored && !ports_.store.add_trace(trace, config_.keep).ok())
    ports_.dropped.increment(trace.spans.size());
  if (parent != timelines_.end()) {  // a family is kept or left as a whole
    Timeline& above = parent->second;
    above.child_is_kept = above.child_is_kept || kept;
    if (!make_room(above, memory_of(trace.spans))) return ports_.dropped.increment(trace.spans.size());
    std::ranges::move(trace.spans, std::back_inserter(above.others));
  } else if (exported) {
    std::erase_if(trace.spans, [](const Span& span) { return span.sent; });
    batch.to_export.push_back(std::move(trace));
  }
}

void Tracer::export_output(const core::Run& run, TraceContext context) {
  std::vector<LogLine> lines;
  for (std::uint32_t i = 0; i < run.tasks.size() && lines.size() < kOutputLinesARun; ++i) {
    const std::string key = run.key_of(run.tasks[i]);
    for (std::uint32_t attempt = 1; attempt <= run.tasks[i].attempt; ++attempt) {
      const TraceContext lease = core::lease_context(core::task_context(context, key), attempt, false);
      const Value fields(Value::Map{{"level", "info"},
                                    {"component", "output"},
                                    {"run", to_text(run.id)},
                                    {"task", key},
                                    {"attempt", std::int64_t{attempt}},
                                    {"trace_id", trace_id_text(lease.trace)},
                                    {"span_id", span_id_text(lease.span)}});
      read_output_lines(ports_.logs, {run.id, key, attempt}, {run.finished_ms * 1000, fields}, lines);
    }
  }
  ports_.exporters.send_lines("output", lines);
}

Trace Tracer::trace(const core::Run& run) const {
  const auto found = timelines_.find(run.id.value);
  if (found == timelines_.end()) return ports_.store.trace(run, ports_.clock.now_ms());
  return run_trace(run, found->second, agents_, ports_.clock.now_ms());
}

}  // namespace ez::observability
