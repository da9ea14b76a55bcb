// POST /v1/chat/completions: writing the request.
#include <utility>

#include "base/json.h"
#include "models/dialect/renderer.h"

namespace ez::models {

namespace {

// The dialect's form of parts, tools and calls: {"type": "function", "function": …}.
Value typed(const char* type, Value body) { return Value::Map{{"type", type}, {type, std::move(body)}}; }

class Renderer : public RendererBase {
 public:
  using RendererBase::RendererBase;

  Value render(std::string_view model);

 private:
  std::string tool_id(const std::string& id) const {
    return traits_.short_tool_ids ? short_tool_id(id) : same_ ? id : safe_id("call_", id);
  }
  std::optional<Value> part(const Part& part);
  // A string when there is only text, otherwise parts. Null when there is nothing.
  Value content(const std::vector<const Part*>& parts);
  Value system_entry(const std::vector<const Part*>& parts);
  void add_system(const std::vector<Part>& system, Value::List& out);
  [[nodiscard]] Value::List with_answered_results(Value::List messages) const;
  void add_user(const Message& message, Value::List& out);
  void add_assistant(const Message& message, Value::List& out);
  void add_call(const Part& call, bool first, Value& kept, Value::List& calls);
  void add_result(const Part& result, Value::List& out, std::vector<Part>& pictures);
  void add_tools(Value& body);
  void add_format(Value& body);
  void add_sampling(Value& body);
};

std::optional<Value> Renderer::part(const Part& part) {
  Value out;
  switch (part.kind) {
    case PartKind::kText:
      out = typed("text", part.text);
      break;
    case PartKind::kRefusal:
      out = typed(traits_.closed ? "text" : "refusal", part.text);
      break;
    case PartKind::kImage: {
      if (part.url.starts_with("file:")) {
        losses_.refuse("an image that another provider keeps");
        return std::nullopt;
      }
      Value url = Value::Map{{"url", image_url(part)}};
      if (!part.detail.empty()) url.set("detail", part.detail);
      out = typed("image_url", std::move(url));
      break;
    }
    case PartKind::kDocument: {
      if (!part.text.empty() && part.data.empty()) {
        out = typed("text", part.text);
        break;
      }
      Value file;
      if (part.url.starts_with("file:") && !from_anthropic()) {
        file.set("file_id", part.url.substr(5));
      } else if (!part.url.empty()) {
        losses_.refuse("a document by its address");
        return std::nullopt;
      } else {
        file.set("file_data", image_url(part));
        file.set("filename", part.name.empty() ? std::string("document.pdf") : part.name);
      }
      out = typed("file", std::move(file));
      break;
    }
    case PartKind::kOpaque:
      return opaque(part);
    default:
      return std::nullopt;
  }
  if (same_) add_extras(out, part.extras);
  return out;
}

Value Renderer::content(const std::vector<const Part*>& parts) {
  if (parts.empty()) return {};
  bool only_text = true;
  for (const Part* each : parts) {
    only_text = only_text && each->kind == PartKind::kText && (!same_ || each->extras.is_null());
  }
  if (only_text && (parts.size() == 1 || !same_)) {
    std::string text;
    for (const Part* each : parts) {
      if (!text.empty() && !each->text.empty()) text += "\n\n";
      text += each->text;
    }
    return Value(std::move(text));
  }
  Value::List out;
  for (const Part* each : parts) {
    if (std::optional<Value> rendered = part(*each)) out.push_back(std::move(*rendered));
  }
  return Value(std::move(out));
}

Value Renderer::system_entry(const std::vector<const Part*>& parts) {
  return Value::Map{{"role", traits_.developer_role ? "developer" : "system"}, {"content", content(parts)}};
}

void Renderer::add_system(const std::vector<Part>& system, Value::List& out) {
  if (!same_) {
    std::vector<const Part*> parts;
    for (const Part& each : system) {
      if (each.kind == PartKind::kText && !each.text.empty()) parts.push_back(&each);
    }
    if (!parts.empty()) out.push_back(system_entry(parts));
    return;
  }
  for (const Part& each : system) {
    Part plain = each;
    plain.extras = {};
    Value entry = system_entry({&plain});
    if (each.extras.find("role") != nullptr) entry.set("role", "developer");
    add_extras(entry, each.extras);
    out.push_back(std::move(entry));
  }
}

void Renderer::add_result(const Part& result, Value::List& out, std::vector<Part>& pictures) {
  std::vector<const Part*> texts;
  std::size_t others = 0;
  for (const Part& each : result.content) {
    if (each.kind == PartKind::kText || same_) {
      texts.push_back(&each);
    } else {
      if (others++ == 0)
        pictures.push_back(make_part(PartKind::kText, "From the result of " + tool_id(result.id) + ":"));
      pictures.push_back(each);
    }
  }
  Value text = content(texts);
  if (text.is_null()) text = Value(others == 0 ? "" : "The result is in the next message.");
  if (result.is_error && !same_ && text.is_string()) text = Value("Error: " + text.as_string());
  Value entry = Value::Map{{"role", "tool"}, {"tool_call_id", tool_id(result.id)}, {"content", text}};
  if (same_) add_extras(entry, result.extras);
  out.push_back(std::move(entry));
}

// Results first, each a message of its own, because the answers to calls have to follow them at once. What a
// result shows besides text goes into the user's message, the only one that takes images.
void Renderer::add_user(const Message& message, Value::List& out) {
  std::vector<const Part*> rest;
  std::vector<Part> pictures;
  for (const Part& each : message.parts) {
    if (each.kind == PartKind::kToolResult) {
      add_result(each, out, pictures);
    } else if (each.kind == PartKind::kOpaque && same_ && each.raw.find("role") != nullptr) {
      out.push_back(each.raw);
    } else {
      rest.push_back(&each);
    }
  }
  for (const Part& picture : pictures) rest.push_back(&picture);
  if (rest.empty() && !message.parts.empty()) return;
  const Value inner = content(rest);
  Value entry = Value::Map{{"role", "user"}, {"content", inner.is_null() ? Value("") : inner}};
  if (same_) add_extras(entry, message.extras);
  out.push_back(std::move(entry));
}

// `kept`: what belongs to the message of what the server wants back.
void Renderer::add_call(const Part& part, bool first, Value& kept, Value::List& calls) {
  Value body = Value::Map{{"name", part.name}};
  const bool custom = part.custom && same_;
  if (custom) {
    body.set("input", part.arguments);
  } else {
    body.set("arguments",
             part.custom ? to_json(Value::Map{{"input", part.arguments}}) : arguments_text(part));
  }
  Value call = typed(custom ? "custom" : "function", std::move(body));
  call.set("id", tool_id(part.id));
  const Value members = taken_members(part.signature, traits_);
  if (members != sealed_members(part.signature)) losses_.drop("thinking of earlier turns");
  const Value* extra = members.find("extra_content");
  if (extra != nullptr) call.set("extra_content", *extra);
  if (const Value* details = members.find("reasoning_details")) kept.set("reasoning_details", *details);
  if (extra == nullptr && first && traits_.signed_calls) {
    // The call was another model's: Google names this word for such a case.
    add_extras(call, google_members("skip_thought_signature_validator"));
  }
  if (same_) add_extras(call, part.extras);
  calls.push_back(std::move(call));
}

void Renderer::add_assistant(const Message& message, Value::List& out) {
  std::vector<const Part*> texts;
  std::string thinking, refusal;
  Value::List calls;
  Value kept;
  bool lost = false;
  for (const Part& each : message.parts) {
    switch (each.kind) {
      case PartKind::kThinking: {
        const Sealed sealed = unseal(each.signature);
        const bool own = sealed.seal == Seal::kNone || sealed.seal == Seal::kChat;
        if (traits_.reasoning_content || (same_ && own)) {
          thinking += each.text;
        } else {
          lost = lost || !each.text.empty() || !(own || sealed.bytes.empty());
        }
        add_extras(kept, taken_members(each.signature, traits_));
        break;
      }
      case PartKind::kRedactedThinking:
        lost = true;
        break;
      case PartKind::kRefusal:
        if (!traits_.closed) refusal += each.text;
        if (traits_.closed) texts.push_back(&each);
        break;
      case PartKind::kToolCall:
        add_call(each, calls.empty(), kept, calls);
        break;
      default:
        texts.push_back(&each);
    }
  }
  Value entry = Value::Map{{"role", "assistant"}, {"content", content(texts)}};
  if (!refusal.empty()) entry.set("refusal", refusal);
  if (!calls.empty()) entry.set("tool_calls", Value(std::move(calls)));
  if (traits_.reasoning_content) {
    // Refused when it is missing; empty counts as missing. Of another model's turn there is none.
    entry.set("reasoning_content", thinking.empty() ? std::string(" ") : thinking);
  } else if (!thinking.empty()) {
    entry.set("reasoning_content", thinking);
  }
  if (lost && kept.is_null()) losses_.drop("thinking of earlier turns");
  add_extras(entry, kept);
  if (same_) add_extras(entry, message.extras);
  if (entry.find("content")->is_null() && entry.find("tool_calls") == nullptr &&
      entry.find("refusal") == nullptr && !same_) {
    return;  // there was only thinking
  }
  out.push_back(std::move(entry));
}

void Renderer::add_tools(Value& body) {
  Value::List tools;
  bool forces_custom = false;
  for (std::size_t i = 0; i < request_.tools.size(); ++i) {
    if (take_hosted_tool(i, tools)) continue;
    const Tool& tool = request_.tools[i];
    Value inner = Value::Map{{"name", tool.name}};
    if (!tool.description.empty()) inner.set("description", tool.description);
    const bool custom = tool.kind == ToolKind::kCustom && same_;
    if (!custom && (!same_ || tool.schema.is_map())) inner.set("parameters", schema_of(tool));
    if (tool.strict && !custom && !from_anthropic()) inner.set("strict", *tool.strict);
    if (same_) add_extras(inner, tool.extras);
    forces_custom = forces_custom || (custom && is_forced(tool));
    tools.push_back(typed(custom ? "custom" : "function", std::move(inner)));
  }
  const bool any = !tools.empty();
  if (any) body.set("tools", Value(std::move(tools)));
  if (any && request_.parallel_tools) body.set("parallel_tool_calls", *request_.parallel_tools);
  if (!request_.tool_choice || (!any && !same_)) return;
  const ToolChoice& choice = *request_.tool_choice;
  if (choice.kind != ToolChoiceKind::kNamed) return body.set("tool_choice", openai_choice_word(choice.kind));
  body.set("tool_choice", typed(forces_custom ? "custom" : "function", Value::Map{{"name", choice.name}}));
}

void Renderer::add_format(Value& body) {
  if (!request_.format.has_value()) return;
  switch (request_.format->kind) {
    case FormatKind::kText:
      if (same_) body.set("response_format", Value::Map{{"type", "text"}});
      break;
    case FormatKind::kJsonObject:
      body.set("response_format", Value::Map{{"type", "json_object"}});
      break;
    case FormatKind::kJsonSchema:
      if (!traits_.json_schema && !same_) return losses_.refuse("structured output by schema");
      Value format = schema_format();
      if (request_.format->schema.is_map()) format.set("schema", request_.format->schema);
      body.set("response_format", typed("json_schema", std::move(format)));
  }
}

void Renderer::add_sampling(Value& body) {
  if (request_.max_tokens) {
    const bool older = traits_.max_tokens && (request_.older_limit || !traits_.max_completion_tokens);
    body.set(older ? "max_tokens" : "max_completion_tokens", *request_.max_tokens);
  }
  if (request_.temperature) body.set("temperature", *request_.temperature);
  if (request_.top_p) body.set("top_p", *request_.top_p);
  if (request_.top_k) {
    if (same_) {
      body.set("top_k", *request_.top_k);
    } else {
      losses_.drop("top_k");
    }
  }
  if (request_.seed) body.set("seed", *request_.seed);
  if (request_.frequency_penalty) body.set("frequency_penalty", *request_.frequency_penalty);
  if (request_.presence_penalty) body.set("presence_penalty", *request_.presence_penalty);
  if (!request_.stop.empty()) body.set("stop", Value::List(request_.stop.begin(), request_.stop.end()));
}

// Who speaks right after the result of a call is refused by some: the model says a word in between.
Value::List Renderer::with_answered_results(Value::List messages) const {
  if (traits_.user_after_tool) return messages;
  Value::List out;
  for (Value& message : messages) {
    if (!out.empty() && out.back().string_or("role", "") == "tool" &&
        message.string_or("role", "") == "user") {
      out.push_back(Value::Map{{"role", "assistant"}, {"content", "I have read the result."}});
    }
    out.push_back(std::move(message));
  }
  return out;
}

Value Renderer::render(std::string_view model) {
  Value body;
  body.set("model", model);
  Value::List messages;
  std::vector<Message> turns = request_.messages;
  std::vector<Part> system = request_.system;
  if (!traits_.late_system) move_instructions(turns, system);
  add_system(system, messages);
  for (const Message& message : same_ ? turns : merged_turns(turns)) {
    switch (message.role) {
      case Role::kUser:
        add_user(message, messages);
        break;
      case Role::kAssistant:
        add_assistant(message, messages);
        break;
      case Role::kSystem: {
        std::vector<const Part*> parts;
        for (const Part& each : message.parts) parts.push_back(&each);
        Value entry = system_entry(parts);
        if (same_ && message.extras.find("role") != nullptr) entry.set("role", "developer");
        if (same_) add_extras(entry, message.extras);
        messages.push_back(std::move(entry));
        break;
      }
    }
  }
  body.set("messages", Value(with_answered_results(std::move(messages))));
  add_tools(body);
  add_format(body);
  add_sampling(body);
  if (const std::string effort = reasoning_effort(); !effort.empty()) body.set("reasoning_effort", effort);
  if (request_.answers != 1) {
    if (request_.dialect == Dialect::kOpenAiChat) {
      body.set("n", request_.answers);
    } else {
      losses_.refuse("n");
    }
  }
  if (request_.stored_context) losses_.refuse("a conversation that the provider keeps");
  add_user_name(body);
  if (request_.stream) {
    body.set("stream", true);
    Value options = own_extra("stream_options");
    if (traits_.stream_usage) options.set("include_usage", true);
    if (!options.is_null()) body.set("stream_options", std::move(options));
  }
  carry_extras(request_, Dialect::kOpenAiChat, body, losses_);
  return body;
}

}  // namespace

Value render_chat_request(const ChatRequest& request, std::string_view model, const UpstreamTraits& traits,
                          Losses& losses) {
  const bool same = request.dialect == Dialect::kOpenAiChat && !traits.closed;
  return Renderer(request, traits, losses, same).render(model);
}

}  // namespace ez::models
