// POST /v1/responses: the answer.
#include "models/dialect/reading.h"
#include "models/dialect/responses/tool_namespaces.h"

namespace ez::models {

StopReason responses_stop(const Value& response, bool has_calls) {
  if (response.string_or("status", "completed") == "incomplete") {
    const Value* details = response.find("incomplete_details");
    const std::string_view reason = details == nullptr ? "" : details->string_or("reason", "");
    return reason == "content_filter" ? StopReason::kRefusal : StopReason::kMaxTokens;
  }
  return has_calls ? StopReason::kToolUse : StopReason::kEndTurn;
}

void parse_responses_answer(ReadContext& context, const Value& body, ChatAnswer& out) {
  const FieldPath root;
  Fields fields(context, body, root);
  out.id = fields.string("id");
  out.model = fields.string("model");
  out.created_s = count_of(fields.find("created_at")).value_or(0);
  read_openai_tier(body, out.usage);
  out.has_usage = read_openai_usage(fields.find("usage"), out.usage);
  const Value* output = fields.need_list("output");
  if (output == nullptr) return;
  const Value* failure = body.find("error");
  if (body.string_or("status", "") == "failed" && failure != nullptr) {
    context.fail(root.at("error"), failure->string_or("message", "the response failed"));
  }
  bool calls = false;
  read_each(context, output, root.at("output"), [&](const Value& value, const FieldPath& at) {
    Message item = parse_responses_item(context, value, at);
    for (Part& part : item.parts) {
      calls = calls || part.kind == PartKind::kToolCall;
      out.parts.push_back(std::move(part));
    }
  });
  out.stop_reason = responses_stop(body, calls);
  static_cast<void>(fields.find("status"));
  out.extras = fields.rest();
}

Value responses_summary_part(std::string_view thinking) {
  return Value::Map{{"type", "summary_text"}, {"text", thinking}};
}

Value responses_summary(std::string_view thinking) {
  return thinking.empty() ? Value::List{} : Value::List{responses_summary_part(thinking)};
}

Value responses_item(const Part& part, const Echo& echo, const std::string& item_id) {
  Value out;
  switch (part.kind) {
    case PartKind::kText:
    case PartKind::kRefusal: {
      const Value content = part.kind == PartKind::kRefusal
                                ? Value::Map{{"type", "refusal"}, {"refusal", part.text}}
                                : Value::Map{{"type", "output_text"},
                                             {"text", part.text},
                                             {"annotations", Value::List{}},
                                             {"logprobs", Value::List{}}};
      out = Value::Map{{"type", "message"},
                       {"id", "msg_" + item_id},
                       {"role", "assistant"},
                       {"content", Value::List{content}}};
      break;
    }
    case PartKind::kToolCall: {
      const bool custom = is_custom_call(part, echo);
      out.set("type", custom ? "custom_tool_call" : "function_call");
      out.set("id", (custom ? "ctc_" : "fc_") + item_id);
      out.set("call_id", part.id);
      out.set("name", part.name);
      restore_tool_namespace(out, echo);
      if (!custom) {
        out.set("arguments", arguments_text(part));
      } else {
        out.set("input", part.custom ? part.arguments : custom_input(part.arguments));
      }
      break;
    }
    case PartKind::kThinking:
    case PartKind::kRedactedThinking: {
      const Sealed sealed = unseal(part.signature);
      out.set("type", "reasoning");
      const bool own = sealed.seal == Seal::kOpenAi && !sealed.id.empty();
      out.set("id", own ? std::string(sealed.id) : "rs_" + item_id);
      out.set("summary", responses_summary(part.text));
      // A foreign seal goes as it is, with the vendor in front: the client gives it back unread.
      if (sealed.seal == Seal::kOpenAi) {
        out.set("encrypted_content", sealed.bytes);
      } else if (!part.raw.is_map()) {
        out.set("encrypted_content", thinking_seal(part));
      }
      return out;
    }
    default:
      return part.raw;
  }
  out.set("status", "completed");
  return out;
}

Part sealed_call(const Part& part) {
  Part out = make_part(PartKind::kThinking);
  if (part.kind == PartKind::kToolCall) out.signature = call_seal_for_client(part, part.id);
  return out;
}

Value responses_object(const Echo& echo, std::string_view id, std::string_view model,
                       std::int64_t created_s) {
  Value out = Value::Map{{"id", id},
                         {"object", "response"},
                         {"created_at", created_s},
                         {"model", model},
                         {"status", "in_progress"},
                         {"error", Value()},
                         {"incomplete_details", Value()},
                         {"output", Value::List{}},
                         {"usage", Value()}};
  add_extras(out, echo.response);
  return out;
}

void finish_responses_object(Value& response, StopReason reason, const Usage& usage, Value::List output) {
  const bool filtered = reason == StopReason::kRefusal;
  const bool cut = reason == StopReason::kMaxTokens || reason == StopReason::kContextWindow;
  response.set("status", filtered || cut ? "incomplete" : "completed");
  if (filtered || cut)
    response.set("incomplete_details",
                 Value::Map{{"reason", filtered ? "content_filter" : "max_output_tokens"}});
  response.set("output", Value(std::move(output)));
  response.set("usage", responses_usage(usage));
}

Value render_responses_answer(const ChatAnswer& answer, const Echo& echo, std::string_view seed,
                              std::int64_t now_s) {
  const std::string id = own_id("resp_", answer.id, seed);
  Value out = responses_object(echo, id, echo.model.empty() ? answer.model : echo.model,
                               answer.created_s > 0 ? answer.created_s : now_s);
  Value::List items;
  const auto add = [&](const Part& part) {
    items.push_back(responses_item(part, echo, id.substr(5) + "_" + std::to_string(items.size())));
  };
  for (const Part& part : answer.parts) {
    if (part.kind == PartKind::kOpaque && answer.dialect != Dialect::kOpenAiResponses) continue;
    if (const Part sealed = sealed_call(part); !sealed.signature.empty()) add(sealed);
    add(part);
  }
  finish_responses_object(out, answer.stop_reason, answer.usage, std::move(items));
  return out;
}

}  // namespace ez::models
