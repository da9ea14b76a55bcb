#include "observability/traces/reported.h"

#include <algorithm>
#include <unordered_map>
#include <unordered_set>
#include "base/ascii.h"
#include "base/random.h"
#include "protocol/task_result.h"
#include "telemetry/log.h"
#include "telemetry/text.h"

namespace ez::observability {
namespace {

constexpr std::size_t kMaxForeignText = 200;
constexpr std::size_t kMaxForeignAttributes = 32;
constexpr std::size_t kMaxForeignDepth = 64;
constexpr std::string_view kContentWords[] = {"prompt", "content", "argument",   "input",
                                              "output", "command", "message",    "result",
                                              "body",   "email",   "instruction"};

std::string foreign_text(std::string_view text, std::string_view lease_key = {}) {
  if (!lease_key.empty() && text.find(lease_key) != text.npos) return std::string(telemetry::kRedacted);
  return telemetry::utf8_clean(telemetry::process_logger().redactor().redact(text, kMaxForeignText));
}

bool may_keep_attribute(std::string_view key, const Value& value) {
  if (key.starts_with("ez.") || telemetry::is_secret_name(key, !value.is_string())) return false;
  return !value.is_string() || std::ranges::none_of(kContentWords, [&](std::string_view word) {
    return contains_ignoring_case(key, word);
  });
}

// Times that cannot be true come from a clock that differs: all move together to the middle of the lease.
void fit_into(const Span& lease, std::vector<Span>& spans, bool foreign_clock) {
  constexpr std::int64_t kRoundingUs = 2'000;
  if (spans.empty()) return;
  const std::int64_t first = std::ranges::min_element(spans, {}, &Span::start_us)->start_us;
  const std::int64_t last = std::ranges::max_element(spans, {}, &Span::end_us)->end_us;
  const bool inside = first >= lease.start_us - kRoundingUs && last <= lease.end_us + kRoundingUs;
  const std::int64_t shift =
      inside || !foreign_clock ? 0 : (lease.start_us - first + lease.end_us - last) / 2;
  for (Span& span : spans) {
    span.start_us = std::clamp(span.start_us + shift, lease.start_us, lease.end_us);
    span.end_us = std::clamp(span.end_us + shift, span.start_us, lease.end_us);
    if (shift != 0 && span.parent == 0) span.add("ez.clock_shift_ms", shift / 1000);
  }
}

// An id that no other lease, and no other source, has.
std::uint64_t id_within(const Span& lease, Reported::Source source, std::uint64_t id) {
  return derive_id(lease.id + static_cast<std::uint64_t>(source), "", id);
}

// Each span once. A parent that is missing, or in a circle, becomes 0.
std::vector<Span> forest_of(const Span& lease, const std::vector<const Reported*>& reports,
                            Reported::Source source) {
  std::vector<Span> spans;
  std::unordered_map<std::uint64_t, std::uint64_t> parents;
  for (const Reported* report : reports) {
    if (report->source != source) continue;
    for (const Span& span : report->spans) {
      if (span.id != 0 && parents.emplace(span.id, span.parent).second) spans.push_back(span);
    }
  }
  for (Span& span : spans) {
    std::size_t depth = 0;
    for (auto at = parents.find(span.parent); at != parents.end() && depth < kMaxForeignDepth; ++depth)
      at = parents.find(at->second);
    span.parent = depth == 0 || depth == kMaxForeignDepth ? 0 : id_within(lease, source, span.parent);
    span.id = id_within(lease, source, span.id);
  }
  fit_into(lease, spans, true);
  return spans;
}

// Each below the span of the agent that its request named; the parent is 0 when the agent sent no such span.
std::vector<Span> model_calls_of(const Span& lease, const std::vector<const Reported*>& reports,
                                 const std::vector<Span>& of_agent) {
  std::unordered_set<std::uint64_t> callers;
  for (const Span& span : of_agent) callers.insert(span.id);
  std::vector<Span> calls;
  for (const Reported* report : reports) {
    if (report->source != Reported::Source::kGateway) continue;
    for (Span call : report->spans) {
      const std::uint64_t caller = id_within(lease, Reported::Source::kAgent, call.parent);
      call.parent = callers.contains(caller) ? caller : 0;
      call.id = id_within(lease, report->source, call.id);
      calls.push_back(std::move(call));
    }
  }
  fit_into(lease, calls, false);
  return calls;
}

// The innermost agent, or sandbox of an agent, that was at work during the span.
std::uint64_t caller_of(const Span& span, const std::vector<Span>& steps, const Span& lease) {
  const std::int64_t middle = span.start_us + span.duration_us() / 2;
  const auto side_by_side = std::ranges::count_if(steps, [&](const Span& step) {
    return step.start_us <= middle && middle <= step.end_us &&
           (step.name == "voter" || step.name == "candidate");
  });
  if (side_by_side > 1) return lease.id;  // they share a key, so the caller is not known
  const Span* best = &lease;
  for (const std::string_view kind : {"agent", "sandbox"}) {
    const auto found = std::ranges::find_if(steps, [&](const Span& step) {
      return step.start_us <= middle && middle <= step.end_us && step.text(kStepKey) == kind &&
             (kind == "agent" || step.parent == best->id);
    });
    if (found != steps.end()) best = &*found;
  }
  return best->id;
}

}  // namespace

Span model_span(const ModelCall& call, std::int64_t now_ms) {
  const auto count = [](std::uint64_t tokens) { return static_cast<std::int64_t>(tokens); };
  const std::string asked = foreign_text(call.asked_model);
  Span span;
  span.id = system_random().next();
  span.parent = call.caller_span;
  span.name = std::string(call.operation) + " " + asked;
  span.kind = SpanKind::kClient;
  span.end_us = now_ms * 1000;
  span.start_us = span.end_us - call.duration_us;
  span.error = call.error;
  span.add(kStepKey, "model");
  span.add("gen_ai.operation.name", call.operation);
  span.add("gen_ai.provider.name", call.provider);
  span.add("gen_ai.request.model", asked);
  span.add("gen_ai.response.model", foreign_text(call.model));
  span.add("gen_ai.usage.input_tokens",
           count(call.input_tokens + call.cache_read_tokens + call.cache_write_tokens));
  span.add("gen_ai.usage.cache_read.input_tokens", count(call.cache_read_tokens));
  span.add("gen_ai.usage.cache_creation.input_tokens", count(call.cache_write_tokens));
  span.add("gen_ai.usage.output_tokens", count(call.output_tokens));
  span.add("ez.cost_microusd", call.microusd);
  return span;
}

std::vector<Span> worker_spans(const Value& steps) {
  constexpr std::int64_t kLatestUs = INT64_MAX / 1000;
  std::vector<Span> out;
  if (!steps.is_list()) return out;
  for (const Value& given : steps.as_list()) {
    if (std::ssize(out) == protocol::kMaxResultSpans) break;
    Span span;
    span.id = static_cast<std::uint64_t>(given.int_or("id", 0));
    span.parent = static_cast<std::uint64_t>(given.int_or("parent", 0));
    span.name = foreign_text(given.string_or("step", ""));
    span.start_us = given.int_or("start_us", -1);
    span.end_us = given.int_or("end_us", -1);
    if (span.name.empty() || span.start_us < 0 || span.end_us < span.start_us || span.end_us > kLatestUs)
      continue;
    span.error = foreign_text(given.string_or("error", ""));
    span.add(kStepKey, span.name);
    if (span.name == "agent" || span.name == "tool") {
      const std::string operation = span.name == "agent" ? "invoke_agent" : "execute_tool";
      const std::string subject = foreign_text(given.string_or("subject", ""));
      span.add("gen_ai.operation.name", operation);
      span.add("gen_ai." + span.name + ".name", subject);
      span.name = operation + " " + subject;
    }
    out.push_back(std::move(span));
  }
  return out;
}

void clean_agent_spans(std::vector<Span>& spans, std::string_view lease_key) {
  if (spans.size() > kMaxAgentSpans) spans.resize(kMaxAgentSpans);
  for (Span& span : spans) {
    span.name = foreign_text(span.name, lease_key);
    if (!span.error.empty()) span.error = "error";  // its message may quote anything
    for (const auto& [key, value] : std::exchange(span.attributes, {})) {
      if (span.attributes.size() == kMaxForeignAttributes || !may_keep_attribute(key, value)) continue;
      span.add(foreign_text(key, lease_key),
               value.is_string() ? Value(foreign_text(value.as_string(), lease_key)) : value);
    }
  }
}

void hang_below(const Span& lease, const std::vector<const Reported*>& reports, std::vector<Span>& out) {
  const std::vector<Span> steps = forest_of(lease, reports, Reported::Source::kWorker);
  for (const Span& step : steps) {
    out.push_back(step);
    if (step.parent == 0) out.back().parent = lease.id;
  }
  std::vector<Span> of_agent = forest_of(lease, reports, Reported::Source::kAgent);
  std::vector<Span> calls = model_calls_of(lease, reports, of_agent);
  for (std::vector<Span>* spans : {&of_agent, &calls}) {
    for (Span& span : *spans) {
      if (span.parent == 0) span.parent = caller_of(span, steps, lease);
      out.push_back(std::move(span));
    }
  }
}

}  // namespace ez::observability
