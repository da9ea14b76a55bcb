// POST /v1/responses: writing the request.
#include <utility>

#include "models/dialect/renderer.h"

namespace ez::models {

namespace {

class Renderer : public RendererBase {
 public:
  using RendererBase::RendererBase;

  Value render(std::string_view model);

 private:
  std::string call_id(const std::string& id) const { return same_ ? id : safe_id("call_", id); }
  std::optional<Value> part(const Part& part, bool output);
  void add_items(const Message& message, Value::List& out);
  Value result_output(const Part& result);
  std::optional<Value> reasoning(const Part& part);
  void add_tools(Value& body);
  void add_text(Value& body);
  void add_reasoning(Value& body);
};

std::optional<Value> Renderer::part(const Part& part, bool output) {
  Value out;
  switch (part.kind) {
    case PartKind::kText:
      if (part.text.empty() && !same_) return std::nullopt;
      out.set("type", output ? "output_text" : "input_text");
      out.set("text", part.text);
      break;
    case PartKind::kRefusal:
      out.set("type", "refusal");
      out.set("refusal", part.text);
      break;
    case PartKind::kImage:
      out.set("type", "input_image");
      if (part.url.starts_with("file:")) {
        if (from_anthropic()) losses_.refuse("an image that another provider keeps");
        out.set("file_id", part.url.substr(5));
      } else {
        out.set("image_url", image_url(part));
      }
      out.set("detail", part.detail.empty() ? std::string("auto") : part.detail);
      break;
    case PartKind::kDocument:
      if (!part.text.empty() && part.data.empty()) {
        out.set("type", "input_text");
        out.set("text", part.text);
        break;
      }
      out.set("type", "input_file");
      if (part.url.starts_with("file:")) {
        if (from_anthropic()) losses_.refuse("a document that another provider keeps");
        out.set("file_id", part.url.substr(5));
      } else if (!part.url.empty()) {
        out.set("file_url", part.url);
      } else {
        out.set("file_data", image_url(part));
        out.set("filename", part.name.empty() ? std::string("document.pdf") : part.name);
      }
      break;
    case PartKind::kOpaque:
      return opaque(part);
    default:
      return std::nullopt;
  }
  if (same_) add_extras(out, part.extras);
  return out;
}

Value Renderer::result_output(const Part& result) {
  bool only_text = true;
  std::string text;
  for (const Part& each : result.content) {
    only_text = only_text && each.kind == PartKind::kText && (!same_ || each.extras.is_null());
    if (!text.empty()) text += "\n\n";
    text += each.text;
  }
  if (only_text && (!same_ || result.content.size() <= 1)) {
    return Value(result.is_error ? "Error: " + text : text);
  }
  Value::List out;
  if (result.is_error) out.emplace_back(Value::Map{{"type", "input_text"}, {"text", "Error:"}});
  for (const Part& each : result.content) {
    if (std::optional<Value> rendered = part(each, false)) out.push_back(std::move(*rendered));
  }
  return Value(std::move(out));
}

std::optional<Value> Renderer::reasoning(const Part& part) {
  const Sealed sealed = unseal(part.signature);
  if (same_ && part.raw.is_map() && (sealed.seal == Seal::kNone || sealed.seal == Seal::kOpenAi)) {
    return part.raw;
  }
  if (sealed.seal != Seal::kOpenAi) {
    if (!part.text.empty() || !sealed.bytes.empty()) losses_.drop("thinking of earlier turns");
    return std::nullopt;
  }
  return Value::Map{{"type", "reasoning"},
                    {"id", sealed.id},
                    {"encrypted_content", sealed.bytes},
                    {"summary", responses_summary(part.text)}};
}

void Renderer::add_items(const Message& message, Value::List& out) {
  const bool output = message.role == Role::kAssistant;
  const std::string_view role = role_word(message.role);
  Value::List parts;
  bool plain = message.parts.size() == 1;
  const auto flush = [&] {
    if (parts.empty()) return;
    Value item = Value::Map{{"type", "message"}, {"role", role}};
    if (plain && parts.size() == 1 && parts[0].find("text") != nullptr && parts[0].as_map().size() == 2) {
      item.set("content", *parts[0].find("text"));
    } else {
      item.set("content", Value(std::move(parts)));
    }
    if (same_) {
      if (message.extras.find("role") != nullptr) item.set("role", "developer");
      add_extras(item, message.extras);
    }
    parts.clear();
    out.push_back(std::move(item));
  };
  for (const Part& each : message.parts) {
    Value item;
    switch (each.kind) {
      case PartKind::kToolCall:
        flush();
        if (!each.signature.empty()) losses_.drop("thinking of earlier turns");
        item.set("type", each.custom ? "custom_tool_call" : "function_call");
        item.set("call_id", call_id(each.id));
        item.set("name", each.name);
        item.set(each.custom ? "input" : "arguments", each.custom ? each.arguments : arguments_text(each));
        if (same_) add_extras(item, each.extras);
        out.push_back(std::move(item));
        break;
      case PartKind::kToolResult:
        flush();
        item.set("type", each.custom ? "custom_tool_call_output" : "function_call_output");
        item.set("call_id", call_id(each.id));
        item.set("output", result_output(each));
        if (same_) add_extras(item, each.extras);
        out.push_back(std::move(item));
        break;
      case PartKind::kThinking:
      case PartKind::kRedactedThinking:
        flush();
        if (std::optional<Value> rendered = reasoning(each)) out.push_back(std::move(*rendered));
        break;
      case PartKind::kOpaque:
        if (same_ && !each.raw.string_or("type", "").starts_with("input_")) {
          flush();
          out.push_back(each.raw);
          break;
        }
        [[fallthrough]];
      default:
        if (std::optional<Value> rendered = part(each, output)) parts.push_back(std::move(*rendered));
    }
  }
  if (same_ && message.parts.empty()) {
    Value item = Value::Map{{"type", "message"}, {"role", role}, {"content", Value::List{}}};
    add_extras(item, message.extras);
    out.push_back(std::move(item));
    return;
  }
  flush();
}

void Renderer::add_tools(Value& body) {
  Value::List tools;
  std::string_view chosen_type = "function";
  for (std::size_t i = 0; i < request_.tools.size(); ++i) {
    const Tool& tool = request_.tools[i];
    if (take_hosted_tool(i, tools)) {
      if (same_ && is_forced(tool)) chosen_type = {};
      continue;
    }
    const bool custom = tool.kind == ToolKind::kCustom && same_;
    Value entry = Value::Map{{"type", custom ? "custom" : "function"}, {"name", tool.name}};
    if (!tool.description.empty()) entry.set("description", tool.description);
    if (!custom) {
      if (!same_ || tool.schema.is_map()) entry.set("parameters", schema_of(tool));
      // The default here is strict; clients of the other dialects did not ask for that.
      if (!same_) entry.set("strict", !from_anthropic() && tool.strict.value_or(false));
      if (same_ && tool.strict) entry.set("strict", *tool.strict);
    }
    if (same_) add_extras(entry, tool.extras);
    if (custom && is_forced(tool)) chosen_type = "custom";
    tools.push_back(std::move(entry));
  }
  const bool any = !tools.empty();
  if (any || (same_ && !request_.tools.empty())) body.set("tools", Value(std::move(tools)));
  if ((any || same_) && request_.parallel_tools) body.set("parallel_tool_calls", *request_.parallel_tools);
  if (!request_.tool_choice || (!any && !same_)) return;
  const ToolChoice& choice = *request_.tool_choice;
  if (choice.kind != ToolChoiceKind::kNamed) return body.set("tool_choice", openai_choice_word(choice.kind));
  body.set("tool_choice", chosen_type.empty() ? Value::Map{{"type", choice.name}}
                                              : Value::Map{{"type", chosen_type}, {"name", choice.name}});
}

void Renderer::add_text(Value& body) {
  Value text = own_extra("text");
  if (request_.format.has_value() && (same_ || request_.format->kind != FormatKind::kText)) {
    const ResponseFormat& format = *request_.format;
    Value entry;
    if (format.kind == FormatKind::kJsonSchema) {
      if (!same_ && !traits_.json_schema) losses_.refuse("structured output by schema");
      entry = schema_format();
      entry.set("type", "json_schema");
      entry.set("schema", format.schema);
    } else {
      entry.set("type", format.kind == FormatKind::kText ? "text" : "json_object");
    }
    text.set("format", std::move(entry));
  }
  if (!text.is_null()) body.set("text", std::move(text));
}

void Renderer::add_reasoning(Value& body) {
  if (request_.thinking.has_value()) {
    const Thinking& thinking = *request_.thinking;
    Value out = own_extra("reasoning");
    if (!thinking.effort.empty() || (thinking.enabled && !same_)) out.set("effort", reasoning_effort());
    if (!thinking.summary.empty()) {
      out.set("summary", thinking.summary);
    } else if (thinking.enabled && from_anthropic()) {
      out.set("summary", "auto");  // its clients show thinking
    }
    if (!out.is_null()) body.set("reasoning", std::move(out));
  }
  // So that the thinking can be given back in the next turn without the provider keeping it.
  const bool thinks = traits_.sealed_reasoning || (request_.thinking && request_.thinking->enabled);
  if (!same_ && thinks) body.set("include", Value(Value::List{Value("reasoning.encrypted_content")}));
}

Value Renderer::render(std::string_view model) {
  Value body;
  body.set("model", model);
  std::string instructions;
  for (const Part& each : request_.system) {
    if (!instructions.empty() && !each.text.empty()) instructions += "\n\n";
    instructions += each.text;
  }
  Value::List items;
  if (!instructions.empty() && moves_instructions(request_, traits_)) {
    Value text = Value::Map{{"type", "input_text"}, {"text", instructions}};
    // Other conversations can then share it. A client of this dialect sets its own breakpoints.
    if (!same_) text.set("prompt_cache_breakpoint", Value::Map{{"mode", "explicit"}});
    items.emplace_back(
        Value::Map{{"type", "message"}, {"role", "developer"}, {"content", Value::List(1, text)}});
  } else if (!instructions.empty()) {
    body.set("instructions", instructions);
  }
  for (const Message& message : request_.messages) add_items(message, items);
  body.set("input", Value(std::move(items)));
  add_tools(body);
  add_text(body);
  add_reasoning(body);
  if (request_.max_tokens) body.set("max_output_tokens", *request_.max_tokens);
  if (request_.temperature) body.set("temperature", *request_.temperature);
  if (request_.top_p) body.set("top_p", *request_.top_p);
  if (!same_) {
    if (request_.top_k) losses_.drop("top_k");
    drop_seed_and_penalties();
    if (!request_.stop.empty()) losses_.refuse("stop sequences");
    if (request_.answers != 1) losses_.refuse("n");
  }
  add_user_name(body);
  if (request_.stream) body.set("stream", true);
  carry_extras(request_, Dialect::kOpenAiResponses, body, losses_);
  if (!same_ && body.find("store") == nullptr) body.set("store", traits_.store);
  return body;
}

}  // namespace

bool moves_instructions(const ChatRequest& request, const UpstreamTraits& traits) {
  if (traits.cached_instructions || request.system.empty()) return false;
  if (request.dialect != Dialect::kOpenAiResponses) return true;
  // A stored conversation would keep the message, while instructions hold for one call.
  return !request.stored_context && !request.extras.bool_or("store", true);
}

Value render_responses_request(const ChatRequest& request, std::string_view model,
                               const UpstreamTraits& traits, Losses& losses) {
  return Renderer(request, traits, losses, request.dialect == Dialect::kOpenAiResponses).render(model);
}

}  // namespace ez::models
