// Spans of what happens inside an attempt: a worker's steps, calls of models, what an agent says of itself.
#pragma once

#include "base/ids.h"
#include "observability/traces/span.h"

namespace ez::observability {

inline constexpr std::size_t kMaxAgentSpans = 2'000;  // of one request

struct Reported {
  enum class Source : std::uint8_t { kWorker, kGateway, kAgent };  // each has a clock of its own
  Source source = Source::kWorker;
  RunId run;
  std::string task;
  std::uint32_t attempt = 0;  // 0: whichever ran at that time
  bool merge = false;
  std::int64_t at_ms = 0;  // of the server, while the lease was held
  std::vector<Span> spans;
};

struct ModelCall {
  RunId run;                      // invalid: of no task
  std::uint64_t caller_span = 0;  // of the request's `traceparent`
  std::string_view task, name_space, agent_type;
  std::string_view operation, provider, asked_model, model;
  std::string_view error;  // empty: it was answered
  std::int64_t duration_us = 0;
  std::uint64_t input_tokens = 0, cache_read_tokens = 0, cache_write_tokens = 0, output_tokens = 0;
  std::int64_t microusd = 0;
};

[[nodiscard]] Span model_span(const ModelCall& call, std::int64_t now_ms);
// From `spans` of a result; what is malformed is left out.
[[nodiscard]] std::vector<Span> worker_spans(const Value& steps);
// Bounds them, and removes secrets (the lease's key among them), prompts, commands and output.
void clean_agent_spans(std::vector<Span>& spans, std::string_view lease_key);

// Appends what was reported of one lease as a tree below its span, and within its time.
void hang_below(const Span& lease, const std::vector<const Reported*>& reports, std::vector<Span>& out);

}  // namespace ez::observability
