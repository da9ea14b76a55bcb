// POST /v1/messages: the answer.
#include "models/dialect/reading.h"

namespace ez::models {

void parse_anthropic_answer(ReadContext& context, const Value& body, ChatAnswer& out) {
  const FieldPath root;
  Fields fields(context, body, root);
  if (fields.need_string("type") != "message") context.fail(root.at("type"), "\"message\" is wanted");
  static_cast<void>(fields.string("role"));
  out.id = fields.string("id");
  out.model = fields.string("model");
  read_each(context, fields.need_list("content"), root.at("content"),
            [&](const Value& block, const FieldPath& at) {
              out.parts.push_back(parse_anthropic_block(context, block, at, 1));
            });
  out.stop_reason = stop_with_calls(stop_from_anthropic(fields.string("stop_reason")), out.parts);
  out.stop_sequence = fields.string("stop_sequence");
  out.has_usage = read_anthropic_usage(fields.find("usage"), out.usage);
  out.extras = fields.rest();
}

Value anthropic_text(std::string_view text) { return Value::Map{{"type", "text"}, {"text", text}}; }

Value anthropic_thinking(std::string_view text, std::string_view signature) {
  return Value::Map{{"type", "thinking"}, {"thinking", text}, {"signature", signature}};
}

Value anthropic_redacted_thinking(std::string_view data) {
  return Value::Map{{"type", "redacted_thinking"}, {"data", data}};
}

Value anthropic_call(const Part& call, Value input) {
  return Value::Map{{"type", "tool_use"},
                    {"id", safe_id("toolu_", call.id)},
                    {"name", call.name},
                    {"input", std::move(input)}};
}

namespace {

// Nothing: the dialect has no block for it.
std::optional<Value> block_of(const Part& part, bool same) {
  Value out;
  switch (part.kind) {
    case PartKind::kText:
    case PartKind::kRefusal:
      if (part.text.empty() && !same) return std::nullopt;
      out = anthropic_text(part.text);
      break;
    case PartKind::kThinking:
    case PartKind::kRedactedThinking: {
      const Sealed sealed = unseal(part.signature);
      // A foreign seal goes as it is, with the vendor in front: the client gives it back unread.
      const std::string signature =
          sealed.seal == Seal::kAnthropic ? std::string(sealed.bytes) : thinking_seal(part);
      out = sealed.seal == Seal::kAnthropicRedacted ? anthropic_redacted_thinking(sealed.bytes)
                                                    : anthropic_thinking(part.text, signature);
      break;
    }
    case PartKind::kToolCall:
      out = anthropic_call(part, arguments_value(part.arguments));
      break;
    case PartKind::kOpaque:
      if (!same) return std::nullopt;
      return part.raw;
    default:
      return std::nullopt;
  }
  if (same) add_extras(out, part.extras);
  return out;
}

}  // namespace

Value render_anthropic_answer(const ChatAnswer& answer, const Echo& echo, std::string_view seed) {
  const bool same = answer.dialect == Dialect::kAnthropicMessages;
  Value out;
  out.set("id", own_id("msg_", answer.id, seed));
  out.set("type", "message");
  out.set("role", "assistant");
  out.set("model", echo.model.empty() ? answer.model : echo.model);
  Value::List content;
  for (const Part& part : answer.parts) {
    const std::string call_seal =
        part.kind == PartKind::kToolCall ? call_seal_for_client(part, safe_id("toolu_", part.id)) : "";
    if (!call_seal.empty()) content.push_back(anthropic_thinking("", call_seal));
    if (std::optional<Value> block = block_of(part, same)) content.push_back(std::move(*block));
  }
  out.set("content", Value(std::move(content)));
  out.set("stop_reason", stop_to_anthropic(answer.stop_reason));
  const bool stopped = answer.stop_reason == StopReason::kStopSequence;
  out.set("stop_sequence", stopped ? Value(answer.stop_sequence) : Value());
  out.set("usage", anthropic_usage(answer.usage));
  if (same) add_extras(out, answer.extras);
  return out;
}

}  // namespace ez::models
