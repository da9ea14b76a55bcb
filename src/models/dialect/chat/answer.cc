// POST /v1/chat/completions: the answer.
#include <algorithm>
#include <utility>

#include "base/json.h"
#include "models/dialect/codec.h"

namespace ez::models {

std::string thinking_chunk(const Value& chunk) {
  const Value* pieces = chunk.find("thinking");
  if (pieces == nullptr) return {};
  if (pieces->is_string()) return pieces->as_string();
  std::string out;
  if (pieces->is_list()) {
    for (const Value& piece : pieces->as_list()) out += piece.string_or("text", "");
  }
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
  out.has_usage = read_openai_usage(fields.find("usage"), out.usage);
  if (choices == nullptr) return;
  const FieldPath choices_path = root.at("choices"), first = choices_path.at(std::size_t{0});
  if (choices->as_list().empty()) {
    context.fail(choices_path, "an answer is wanted");
    return;
  }
  Fields choice(context, choices->as_list().front(), first);
  out.stop_reason = stop_from_chat(choice.string("finish_reason"));
  const FieldPath message_path = first.at("message");
  const Value* value = choice.find_map("message");
  if (value == nullptr) {
    context.fail(message_path, "an object is wanted");
    return;
  }
  Fields message(context, *value, message_path);
  const auto add = [&](PartKind kind, std::string text) {
    if (text.empty()) return;
    Part part;
    part.kind = kind;
    part.text = std::move(text);
    out.parts.push_back(std::move(part));
  };
  std::string thinking = message.string("reasoning_content");
  const Value* reasoning = message.find("reasoning");
  if (thinking.empty() && reasoning != nullptr && reasoning->is_string()) thinking = reasoning->as_string();
  add(PartKind::kThinking, std::move(thinking));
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
  const FieldPath calls_path = message_path.at("tool_calls");
  if (const Value* calls = message.find_list("tool_calls")) {
    // What it wants back with the message matters to turns that go on.
    if (Value kept = kept_members(*value); !kept.is_null() && !calls->as_list().empty()) {
      if (out.parts.empty() || out.parts.back().kind != PartKind::kThinking) {
        out.parts.emplace_back();
        out.parts.back().kind = PartKind::kThinking;
      }
      out.parts.back().signature = seal_members(Seal::kChat, kept);
    }
    for (std::size_t i = 0; i < calls->as_list().size() && !context.failed(); ++i) {
      const FieldPath at = calls_path.at(i);
      Fields call(context, calls->as_list()[i], at);
      Part part;
      part.kind = PartKind::kToolCall;
      part.id = call.string("id");
      part.custom = call.string("type") == "custom";
      const std::string_view member = part.custom ? "custom" : "function";
      const Value* inner_value = call.find_map(member);
      const FieldPath inner_path = at.at(member);
      if (inner_value == nullptr) {
        context.fail(inner_path, "an object is wanted");
        return;
      }
      Fields inner(context, *inner_value, inner_path);
      part.name = inner.need_string("name");
      const Value* arguments = inner.find(part.custom ? "input" : "arguments");
      if (arguments != nullptr) {  // Ollama and others: an object
        part.arguments = arguments->is_string() ? arguments->as_string() : to_json(*arguments);
      }
      if (part.id.empty()) part.id = "call_" + std::to_string(i);
      part.signature = seal_members(Seal::kChatCall, kept_members(calls->as_list()[i]));
      out.parts.push_back(std::move(part));
    }
  }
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
        const bool custom = part.custom || std::find(echo.custom_tools.begin(), echo.custom_tools.end(),
                                                     part.name) != echo.custom_tools.end();
        Value call, inner;
        inner.set("name", part.name);
        if (!custom) {
          inner.set("arguments", part.arguments.empty() ? std::string("{}") : part.arguments);
        } else {
          inner.set("input", part.custom ? part.arguments : custom_input(part.arguments));
        }
        call.set("id", part.id);
        call.set("type", custom ? "custom" : "function");
        call.set(custom ? "custom" : "function", std::move(inner));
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
  Value choice;
  choice.set("index", 0);
  choice.set("message", std::move(message));
  choice.set("logprobs", Value());
  choice.set("finish_reason", stop_to_chat(answer.stop_reason));
  Value out;
  out.set("id", own_id("chatcmpl-", answer.id, seed));
  out.set("object", "chat.completion");
  out.set("created", answer.created_s > 0 ? answer.created_s : now_s);
  out.set("model", echo.model.empty() ? answer.model : echo.model);
  out.set("choices", Value(Value::List{choice}));
  out.set("usage", chat_usage(answer.usage));
  return out;
}

}  // namespace ez::models
