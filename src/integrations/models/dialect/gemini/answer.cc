// Gemini's own dialect, of clients only: answers, whole and streamed, and errors.
//
// A stream is a sequence of objects of the form of a whole answer. The last one with content carries the
// reason of the end and the usage, as clients expect it; so each piece is held until the next one has come.
#include <utility>

#include "base/json.h"
#include "base/sse.h"
#include "models/dialect/codec.h"
#include "models/dialect/stream_readers.h"

namespace ez::models {

namespace {

std::string_view stop_to_gemini(StopReason reason) {
  switch (reason) {
    case StopReason::kMaxTokens:
    case StopReason::kContextWindow:
      return "MAX_TOKENS";
    case StopReason::kRefusal:
      return "SAFETY";
    case StopReason::kUnknown:
      return "OTHER";
    default:
      return "STOP";
  }
}

Value gemini_usage(const Usage& usage) {
  const std::int64_t thoughts = std::min(usage.reasoning_tokens, usage.output_tokens);
  const std::int64_t input = usage.total_input();
  Value out;
  out.set("promptTokenCount", input);
  out.set("candidatesTokenCount", usage.output_tokens - thoughts);
  if (thoughts > 0) out.set("thoughtsTokenCount", thoughts);
  if (usage.cache_read_tokens > 0) out.set("cachedContentTokenCount", usage.cache_read_tokens);
  out.set("totalTokenCount", add_counts(input, usage.output_tokens));
  return out;
}

Value text_part(std::string_view text, bool thought) {
  Value part = Value::Map{{"text", text}};
  if (thought) part.set("thought", true);
  return part;
}

// `before`: what was thought since the last call; its seals go with this one, as Google's own does.
Value call_part(const std::vector<Part>& before, const Part& part) {
  Value call = Value::Map{{"name", part.name}, {"args", arguments_value(part.arguments)}};
  if (!part.id.empty()) call.set("id", part.id);
  Value out = Value::Map{{"functionCall", std::move(call)}};
  const std::string signature = call_signature(before, part);
  if (!signature.empty()) out.set("thoughtSignature", signature);
  return out;
}

// A whole answer, or a piece of one: without reason and usage when there is no `end`.
struct GeminiEnd {
  StopReason reason = StopReason::kUnknown;
  Usage usage;
};
Value gemini_object(Value::List parts, const GeminiEnd* end, std::string_view model, std::string_view id) {
  Value candidate =
      Value::Map{{"content", Value::Map{{"parts", std::move(parts)}, {"role", "model"}}}, {"index", 0}};
  if (end != nullptr) candidate.set("finishReason", stop_to_gemini(end->reason));
  Value out = Value::Map{{"candidates", Value::List{candidate}}, {"modelVersion", model}, {"responseId", id}};
  if (end != nullptr) out.set("usageMetadata", gemini_usage(end->usage));
  return out;
}

class GeminiWriter final : public WriterBase {
 public:
  using WriterBase::WriterBase;

 private:
  void start(const ChatEvent& event, std::string&) override {
    id_ = event.id.empty() ? seed_ : event.id;
    model_ = echo_.model.empty() ? event.model : echo_.model;
  }
  void block(const Part& part, std::string&) override { part_ = part; }
  void text(std::string_view piece, std::string& out) override { hold(text_part(piece, false), out); }
  void thinking(std::string_view piece, std::string& out) override {
    part_.text += piece;
    hold(text_part(piece, true), out);
  }
  void signature(std::string_view sealed, std::string&) override { part_.signature = sealed; }
  void arguments(std::string_view piece, std::string&) override { part_.arguments += piece; }
  void stop_block(std::string& out) override {
    if (part_.kind == PartKind::kToolCall) hold(call_part(std::exchange(before_, {}), part_), out);
    if (is_thinking(part_)) before_.push_back(std::move(part_));
  }
  // Google's own client finds no event behind a comment; it reads over empty lines.
  void ping(std::string& out) override { out += "\n\n"; }
  void finish(const ChatEvent& event, std::string& out) override {
    const GeminiEnd end{event.stop_reason, event.usage};
    if (held_.is_null()) held_ = text_part("", false);
    flush(&end, out);
  }
  void fail(const ProviderError& error, std::string& out) override {
    flush(nullptr, out);
    append_sse(out, {{}, {}, to_json(Value::Map{{"error", error_object(Dialect::kGemini, error)}})});
  }

  void hold(Value part, std::string& out) {
    flush(nullptr, out);
    held_ = std::move(part);
  }
  void flush(const GeminiEnd* end, std::string& out) {
    if (held_.is_null()) return;
    append_sse(out, {{}, {}, to_json(gemini_object({std::exchange(held_, Value())}, end, model_, id_))});
  }

  std::string id_, model_;
  Part part_;
  std::vector<Part> before_;  // what was thought since the last call
  Value held_;
};

}  // namespace

Value render_gemini_answer(const ChatAnswer& answer, const Echo& echo, std::string_view seed) {
  Value::List parts;
  std::vector<Part> before;
  for (const Part& part : answer.parts) {
    if (is_thinking(part)) before.push_back(part);
    switch (part.kind) {
      case PartKind::kText:
      case PartKind::kRefusal:
        parts.push_back(text_part(part.text, false));
        break;
      case PartKind::kThinking:
        if (!part.text.empty()) parts.push_back(text_part(part.text, true));
        break;
      case PartKind::kToolCall:
        parts.push_back(call_part(std::exchange(before, {}), part));
        break;
      default:
        break;
    }
  }
  const GeminiEnd end{answer.stop_reason, answer.usage};
  return gemini_object(std::move(parts), &end, echo.model.empty() ? answer.model : echo.model,
                       answer.id.empty() ? seed : std::string_view(answer.id));
}

bool read_gemini_usage(const Value* object, Usage& usage) {
  if (object == nullptr || !object->is_map()) return false;
  const auto input = count_of(object->find("promptTokenCount"));
  const auto output = count_of(object->find("candidatesTokenCount"));
  if (!input || !output) return false;
  const std::int64_t cached = count_of(object->find("cachedContentTokenCount")).value_or(0);
  const std::int64_t thoughts = count_of(object->find("thoughtsTokenCount")).value_or(0);
  usage = {};
  usage.cache_read_tokens = std::min(cached, *input);
  usage.input_tokens = *input - usage.cache_read_tokens;
  usage.reasoning_tokens = thoughts;
  usage.output_tokens = add_counts(*output, thoughts);
  return true;
}

std::string_view gemini_status(int http_status) {
  switch (http_status) {
    case 400:
    case 413:
      return "INVALID_ARGUMENT";
    case 401:
      return "UNAUTHENTICATED";
    case 403:
      return "PERMISSION_DENIED";
    case 404:
      return "NOT_FOUND";
    case 402:
    case 429:
      return "RESOURCE_EXHAUSTED";
    case 503:
      return "UNAVAILABLE";
    case 504:
      return "DEADLINE_EXCEEDED";
    default:
      return "INTERNAL";
  }
}

std::unique_ptr<StreamWriter> make_gemini_writer(Echo echo, std::string seed, std::int64_t now_s) {
  return std::make_unique<GeminiWriter>(std::move(echo), std::move(seed), now_s);
}

}  // namespace ez::models
