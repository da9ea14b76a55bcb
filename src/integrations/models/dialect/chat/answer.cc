// POST /v1/chat/completions: the answer.
#include <utility>

#include "base/json.h"
#include "models/dialect/reading.h"

namespace ez::models {

namespace {

Part parse_answered_call(ReadContext& context, const Value& value, const FieldPath& path) {
  Fields call(context, value, path);
  Part part = make_part(PartKind::kToolCall);
  part.id = call.string("id");
  part.custom = call.string("type") == "custom";
  const FieldPath inner_path = path.at(part.custom ? "custom" : "function");
  Fields inner(context, need_object(call, inner_path.key), inner_path);
  part.name = inner.need_string("name");
  if (const Value* arguments =
          inner.find(part.custom ? "input" : "arguments"))  // Ollama and others: an object
    part.arguments = arguments->is_string() ? arguments->as_string() : to_json(*arguments);
  if (part.id.empty()) part.id = "call_" + std::to_string(path.index);
  part.signature = seal_members(Seal::kChatCall, kept_members(value));
  return part;
}

}  // namespace

std::string thinking_chunk(const Value& chunk) {
  const Value* pieces = chunk.find("thinking");
  if (pieces == nullptr) return {};
  if (pieces->is_string()) return pieces->as_string();
  std::string out;
  for (const Value& piece : elements_of(chunk, "thinking")) out += piece.string_or("text", "");
  return out;
}

void parse_chat_answer(ReadContext& context, const Value& body, ChatAnswer& out) {
  const FieldPath root;
  Fields fields(context, body, root);
  out.id = fields.string("id");
  out.model = fields.string("model");
  out.created_s = fields.integer("created", 0, std::int64_t{1} << 40).value_or(0);
  static_cast<void>(fields.string("object"));
  const Value* choices = fields.need_list("choices");
  read_openai_tier(body, out.usage);
  out.has_usage = read_openai_usage(fields.find("usage"), out.usage);
  if (choices == nullptr) return;
  const FieldPath choices_path = root.at("choices"), first = choices_path.at(std::size_t{0});
  if (choices->as_list().empty()) return context.fail(choices_path, "an answer is wanted");
  Fields choice(context, choices->as_list().front(), first);
  out.stop_reason = stop_from_chat(choice.string("finish_reason"));
  const FieldPath message_path = first.at("message");
  const Value& value = need_object(choice, "message");
  Fields message(context, value, message_path);
  const auto add = [&](PartKind kind, std::string text) {
    if (!text.empty()) out.parts.push_back(make_part(kind, std::move(text)));
  };
  add(PartKind::kThinking, read_chat_thinking(message));
  const Value* content = message.find("content");
  if (content != nullptr && content->is_list()) {  // Mistral's models that reason
    for (const Value& each : content->as_list()) {
      add(PartKind::kThinking, thinking_chunk(each));
      add(PartKind::kText, std::string(each.string_or("text", "")));
    }
  } else {
    add(PartKind::kText, message.string("content"));
  }
  add(PartKind::kRefusal, message.string("refusal"));
  const Value* calls = message.find_list("tool_calls");
  // What it wants back with the message matters to turns that go on.
  if (const Value kept = kept_members(value);
      !kept.is_null() && calls != nullptr && !calls->as_list().empty()) {
    if (out.parts.empty() || out.parts.back().kind != PartKind::kThinking)
      out.parts.push_back(make_part(PartKind::kThinking));
    out.parts.back().signature = seal_members(Seal::kChat, kept);
  }
  read_each(context, calls, message_path.at("tool_calls"), [&](const Value& call, const FieldPath& at) {
    out.parts.push_back(parse_answered_call(context, call, at));
  });
  out.stop_reason = stop_with_calls(out.stop_reason, out.parts);
  out.extras = fields.rest();
}

Value render_chat_answer(const ChatAnswer& answer, const Echo& echo, std::string_view seed,
                         std::int64_t now_s) {
  std::string text, thinking, refusal;
  Value::List calls;
  std::vector<Part> before;  // what was thought since the last call, sealed by others
  Value kept;
  for (const Part& part : answer.parts) {
    switch (part.kind) {
      case PartKind::kRedactedThinking:
        before.push_back(part);
        break;
      case PartKind::kText:
        text += part.text;
        break;
      case PartKind::kThinking:
        thinking += part.text;
        if (unseal(part.signature).seal == Seal::kChat) {
          add_extras(kept, sealed_members(part.signature));
        } else {
          before.push_back(part);
        }
        break;
      case PartKind::kRefusal:
        refusal += part.text;
        break;
      case PartKind::kToolCall: {
        const bool custom = is_custom_call(part, echo);
        Value inner = Value::Map{{"name", part.name}};
        if (!custom) {
          inner.set("arguments", arguments_text(part));
        } else {
          inner.set("input", part.custom ? part.arguments : custom_input(part.arguments));
        }
        const char* type = custom ? "custom" : "function";
        Value call = Value::Map{{"id", part.id}, {"type", type}, {type, std::move(inner)}};
        add_extras(call, call_members(std::exchange(before, {}), part));
        calls.push_back(std::move(call));
        break;
      }
      default:
        break;
    }
  }
  Value message;
  message.set("role", "assistant");
  message.set("content", text.empty() && (!calls.empty() || !refusal.empty()) ? Value() : Value(text));
  message.set("refusal", refusal.empty() ? Value() : Value(refusal));
  if (!thinking.empty()) message.set("reasoning_content", thinking);
  if (!calls.empty()) message.set("tool_calls", Value(std::move(calls)));
  add_extras(message, kept);
  const Value choice = Value::Map{{"index", 0},
                                  {"message", std::move(message)},
                                  {"logprobs", Value()},
                                  {"finish_reason", stop_to_chat(answer.stop_reason)}};
  return Value::Map{{"id", own_id("chatcmpl-", answer.id, seed)},
                    {"object", "chat.completion"},
                    {"created", answer.created_s > 0 ? answer.created_s : now_s},
                    {"model", echo.model.empty() ? answer.model : echo.model},
                    {"choices", Value::List{choice}},
                    {"usage", chat_usage(answer.usage)}};
}

}  // namespace ez::models
