// POST /v1/messages: the request.
#include <algorithm>
#include <limits>

#include "base/json.h"
#include "config/agent_name.h"
#include "models/dialect/reading.h"
#include "models/dialect/renderer.h"

namespace ez::models {

namespace {

constexpr int kMaxNesting = 3;  // a tool's result holds blocks, which hold none

void parse_source(ReadContext& context, Fields& block, Part& part) {
  const FieldPath path = block.path().at("source");
  Fields fields(context, need_object(block, "source"), path);
  const std::string type = fields.need_string("type");
  if (type == "base64") {
    part.media_type = fields.need_string("media_type");
    part.data = fields.need_string("data");
  } else if (type == "url") {
    part.url = fields.need_string("url");
  } else if (type == "file") {
    part.url = "file:" + fields.need_string("file_id");
  } else if (type == "text" && part.kind == PartKind::kDocument) {
    part.media_type = fields.string("media_type");
    part.text = fields.string("data");
  } else {
    part.kind = PartKind::kOpaque;  // "content": blocks inside a document
  }
}

void parse_content(ReadContext& context, const Value* content, const FieldPath& path, int depth,
                   std::vector<Part>& out) {
  const auto parse = [depth](ReadContext& inner, const Value& block, const FieldPath& at) {
    return parse_anthropic_block(inner, block, at, depth);
  };
  read_parts(context, content, path, "blocks", parse, out);
}

Message parse_message(ReadContext& context, const Value& value, const FieldPath& path) {
  Fields fields(context, value, path);
  Message message;
  const std::string role = fields.need_string("role");
  if (role == "assistant") {
    message.role = Role::kAssistant;
  } else if (role == "system") {
    message.role = Role::kSystem;
  } else if (role != "user") {
    fields.fail("role", "user or assistant is wanted");
  }
  const Value* content = fields.find("content");
  if (content == nullptr) fields.fail("content", "a string or a list of blocks is wanted");
  parse_content(context, content, path.at("content"), 1, message.parts);
  message.extras = fields.rest();
  return message;
}

Tool parse_tool(ReadContext& context, const Value& value, const FieldPath& path) {
  Fields fields(context, value, path);
  Tool tool;
  const std::string type = fields.string("type");
  tool.name = fields.string("name");
  if (!type.empty() && type != "custom") return hosted_tool(value, tool.name);  // "web_search_20250305"
  if (tool.name.empty()) fields.fail("name", "a string that is not empty is wanted");
  tool.description = fields.string("description");
  if (const Value* schema = fields.find_map("input_schema")) tool.schema = *schema;
  tool.strict = fields.boolean("strict");
  tool.extras = fields.rest();
  return tool;
}

void parse_tool_choice(ReadContext& context, const Value* value, const FieldPath& path, ChatRequest& out) {
  if (value == nullptr) return;
  Fields fields(context, *value, path);
  const std::string type = fields.need_string("type");
  ToolChoice choice;
  if (type == "any") {
    choice.kind = ToolChoiceKind::kRequired;
  } else if (type == "none") {
    choice.kind = ToolChoiceKind::kNone;
  } else if (type == "tool") {
    choice.kind = ToolChoiceKind::kNamed;
    choice.name = fields.need_string("name");
  } else if (type != "auto") {
    context.fail(path.at("type"), "auto, any, tool or none is wanted");
  }
  out.tool_choice = choice;
  if (const auto disable = fields.boolean("disable_parallel_tool_use")) out.parallel_tools = !*disable;
}

void parse_format(ReadContext& context, const Value* value, const FieldPath& path, ChatRequest& out) {
  if (value == nullptr) return;
  Fields fields(context, *value, path);
  if (fields.string("type") != "json_schema") return;
  ResponseFormat format;
  format.kind = FormatKind::kJsonSchema;
  if (const Value* schema = fields.find_map("schema")) format.schema = *schema;
  out.format = std::move(format);
}

void parse_thinking(ReadContext& context, const Value* value, const FieldPath& path, ChatRequest& out) {
  if (value == nullptr) return;
  Fields fields(context, *value, path);
  Thinking thinking = out.thinking.value_or(Thinking{});
  const std::string type = fields.need_string("type");
  thinking.enabled = type != "disabled";
  thinking.adaptive = type == "adaptive";
  thinking.budget_tokens = fields.integer("budget_tokens", 0, kMaxRequestTokens).value_or(0);
  out.thinking = std::move(thinking);
  out.extras.set("thinking", *value);  // the same dialect gets it back as it is
}

}  // namespace

Part parse_anthropic_block(ReadContext& context, const Value& block, const FieldPath& path, int depth) {
  Part part;
  Fields fields(context, block, path);
  const std::string type = fields.need_string("type");
  if (type == "text") {
    part.text = fields.string("text");
  } else if (type == "image") {
    part.kind = PartKind::kImage;
    parse_source(context, fields, part);
  } else if (type == "document") {
    part.kind = PartKind::kDocument;
    part.name = fields.string("title");
    parse_source(context, fields, part);
  } else if (type == "thinking") {
    part.kind = PartKind::kThinking;
    part.text = fields.string("thinking");
    part.signature = seal(Seal::kAnthropic, {}, fields.string("signature"));
  } else if (type == "redacted_thinking") {
    part.kind = PartKind::kRedactedThinking;
    part.signature = seal(Seal::kAnthropicRedacted, {}, fields.string("data"));
  } else if (type == "tool_use") {
    part.kind = PartKind::kToolCall;
    part.id = fields.need_string("id");
    part.name = fields.need_string("name");
    if (const Value* input = fields.find("input")) part.arguments = to_json(*input);
  } else if (type == "tool_result") {
    part.kind = PartKind::kToolResult;
    part.id = fields.need_string("tool_use_id");
    part.is_error = fields.boolean("is_error").value_or(false);
    if (depth >= kMaxNesting) {
      context.fail(path, "blocks are nested too deeply");
    } else {
      parse_content(context, fields.find("content"), path.at("content"), depth + 1, part.content);
    }
  } else {
    part.kind = PartKind::kOpaque;
  }
  if (part.kind == PartKind::kOpaque) return opaque_part(block, type);
  part.extras = fields.rest();
  return part;
}

void parse_anthropic_request(ReadContext& context, const Value& body, ChatRequest& out) {
  const FieldPath root;
  Fields fields(context, body, root);
  out.model = fields.need_string("model");
  out.max_tokens = fields.integer("max_tokens", 1, kMaxRequestTokens);
  parse_content(context, fields.find("system"), root.at("system"), kMaxNesting, out.system);
  read_each(context, fields.need_list("messages"), root.at("messages"),
            [&](const Value& value, const FieldPath& at) {
              out.messages.push_back(parse_message(context, value, at));
            });
  return_call_seals(out.messages);
  read_each(
      context, fields.find_list("tools"), root.at("tools"),
      [&](const Value& value, const FieldPath& at) { out.tools.push_back(parse_tool(context, value, at)); });
  parse_tool_choice(context, fields.find_map("tool_choice"), root.at("tool_choice"), out);
  out.temperature = fields.real("temperature");
  out.top_p = fields.real("top_p");
  out.top_k = fields.integer("top_k", 0, std::numeric_limits<std::int64_t>::max());
  read_stop_sequences(context, fields.find_list("stop_sequences"), root.at("stop_sequences"), out);
  out.stream = fields.boolean("stream").value_or(false);
  const Value* thinking = fields.find_map("thinking");
  const Value* output_config = fields.find_map("output_config");
  parse_format(context, fields.find_map("output_format"), root.at("output_format"), out);
  const Value* metadata = fields.find_map("metadata");
  out.extras = fields.rest();
  parse_thinking(context, thinking, root.at("thinking"), out);
  if (output_config != nullptr) {
    const FieldPath path = root.at("output_config");
    Fields config(context, *output_config, path);
    const std::string effort = config.string("effort");
    if (!effort.empty()) {
      if (!out.thinking.has_value()) out.thinking.emplace();
      out.thinking->effort = effort;
    }
    parse_format(context, config.find_map("format"), path.at("format"), out);
    out.extras.set("output_config", *output_config);
  }
  if (const Value* format = body.find("output_format"); format != nullptr && !format->is_null()) {
    out.extras.set("output_format", *format);
  }
  if (metadata != nullptr) {
    out.user = metadata->string_or("user_id", "");
    out.extras.set("metadata", *metadata);
  }
}

namespace {

Value source_of(const Part& part) {
  if (part.url.starts_with("file:")) return Value::Map{{"type", "file"}, {"file_id", part.url.substr(5)}};
  if (!part.url.empty()) return Value::Map{{"type", "url"}, {"url", part.url}};
  if (!part.data.empty())
    return Value::Map{{"type", "base64"}, {"media_type", part.media_type}, {"data", part.data}};
  const std::string media_type = part.media_type.empty() ? "text/plain" : part.media_type;
  return Value::Map{{"type", "text"}, {"media_type", media_type}, {"data", part.text}};
}

class Renderer : public RendererBase {
 public:
  using RendererBase::RendererBase;

  Value render(std::string_view model);

 private:
  // Nothing: left out.
  std::optional<Value> block(const Part& part);
  Value content(const std::vector<Part>& parts, bool results_first);
  void add_messages(Value& body);
  void add_tools(Value& body);
  void add_thinking(Value& body);
  void add_format(Value& body);
  void add_sampling(Value& body);
};

std::optional<Value> Renderer::block(const Part& part) {
  Value out;
  switch (part.kind) {
    case PartKind::kText:
    case PartKind::kRefusal:
      if (part.text.empty() && !same_) return std::nullopt;  // the provider refuses empty blocks
      out = anthropic_text(part.text);
      break;
    case PartKind::kImage:
    case PartKind::kDocument:
      if (!same_ && part.url.starts_with("file:")) {
        losses_.refuse("a file that another provider keeps");
        return std::nullopt;
      }
      out.set("type", part.kind == PartKind::kImage ? "image" : "document");
      out.set("source", source_of(part));
      if (part.kind == PartKind::kDocument && !part.name.empty()) out.set("title", part.name);
      break;
    case PartKind::kThinking:
    case PartKind::kRedactedThinking: {
      const Sealed sealed = unseal(part.signature);
      if (sealed.seal == Seal::kAnthropicRedacted) {
        out = anthropic_redacted_thinking(sealed.bytes);
      } else if (sealed.seal == Seal::kAnthropic) {
        out = anthropic_thinking(part.text, sealed.bytes);
      } else {
        if (!part.text.empty() || !sealed.bytes.empty()) losses_.drop("thinking of earlier turns");
        return std::nullopt;
      }
      break;
    }
    case PartKind::kToolCall:
      if (!part.signature.empty()) losses_.drop("thinking of earlier turns");
      out = anthropic_call(
          part, part.custom ? Value::Map{{"input", part.arguments}} : arguments_value(part.arguments));
      break;
    case PartKind::kToolResult: {
      out.set("type", "tool_result");
      out.set("tool_use_id", safe_id("toolu_", part.id));
      if (part.is_error) out.set("is_error", true);
      Value inner = content(part.content, false);
      if (!inner.is_list() || !inner.as_list().empty()) out.set("content", std::move(inner));
      break;
    }
    case PartKind::kOpaque:
      return opaque(part);
  }
  if (same_) add_extras(out, part.extras);
  return out;
}

Value Renderer::content(const std::vector<Part>& parts, bool results_first) {
  // A plain text stays one.
  if (parts.size() == 1 && parts[0].kind == PartKind::kText && parts[0].extras.is_null() &&
      (same_ || !parts[0].text.empty())) {
    return Value(parts[0].text);
  }
  Value::List blocks;
  for (const bool results : {true, false}) {
    for (const Part& part : parts) {
      if (results_first && (part.kind == PartKind::kToolResult) != results) continue;
      if (std::optional<Value> rendered = block(part)) blocks.push_back(std::move(*rendered));
    }
    if (!results_first) break;
  }
  return Value(std::move(blocks));
}

void Renderer::add_messages(Value& body) {
  Value::List out;
  std::vector<Part> system = request_.system;
  if (same_) {
    for (const Message& message : request_.messages) {
      Value entry = Value::Map{{"role", role_word(message.role)}, {"content", content(message.parts, false)}};
      add_extras(entry, message.extras);
      out.push_back(std::move(entry));
    }
  } else {
    // Instructions that stand among the turns keep their weight: they go to the others.
    std::vector<Message> turns = request_.messages;
    move_instructions(turns, system);
    for (const Message& message : merged_turns(turns)) {
      Value inner = content(message.parts, message.role == Role::kUser);
      if (inner.is_list() && inner.as_list().empty()) continue;
      out.push_back(Value::Map{{"role", role_word(message.role)}, {"content", std::move(inner)}});
    }
  }
  body.set("messages", Value(std::move(out)));
  if (!system.empty()) {
    Value texts = content(system, false);
    if (!texts.is_list() || !texts.as_list().empty()) body.set("system", std::move(texts));
  }
}

void Renderer::add_tools(Value& body) {
  Value::List tools;
  for (std::size_t i = 0; i < request_.tools.size(); ++i) {
    if (take_hosted_tool(i, tools)) continue;
    const Tool& tool = request_.tools[i];
    Value entry = Value::Map{{"name", tool.name}, {"input_schema", schema_of(tool)}};
    if (!tool.description.empty()) entry.set("description", tool.description);
    if (same_) {
      if (tool.strict) entry.set("strict", *tool.strict);
      add_extras(entry, tool.extras);
    }
    tools.push_back(std::move(entry));
  }
  const bool any = !tools.empty();
  if (any || (same_ && !request_.tools.empty())) body.set("tools", Value(std::move(tools)));
  if (!any && !same_) return;
  if (!request_.tool_choice && !request_.parallel_tools) return;
  const ToolChoice choice = request_.tool_choice.value_or(ToolChoice{});
  const std::string_view word =
      choice.kind == ToolChoiceKind::kRequired ? "any" : openai_choice_word(choice.kind);
  Value entry = choice.kind == ToolChoiceKind::kNamed ? Value::Map{{"type", "tool"}, {"name", choice.name}}
                                                      : Value::Map{{"type", word}};
  if (request_.parallel_tools && choice.kind != ToolChoiceKind::kNone) {
    entry.set("disable_parallel_tool_use", !*request_.parallel_tools);
  }
  body.set("tool_choice", std::move(entry));
}

void Renderer::add_thinking(Value& body) {
  if (same_ || !request_.thinking.has_value()) return;
  const std::string& asked = request_.thinking->effort;
  if (asked.empty() || asked == "none") return;
  const std::string effort = asked == "minimal" ? "low" : asked;
  if (traits_.output_effort && config::is_effort_level(effort)) {
    body.set("output_config", Value::Map{{"effort", fitted_effort(effort)}});
  } else {
    losses_.drop("the effort of reasoning");
  }
}

void Renderer::add_format(Value& body) {
  if (same_ || !request_.format.has_value()) return;
  const ResponseFormat& format = *request_.format;
  if (format.kind == FormatKind::kText) return;
  if (format.kind == FormatKind::kJsonSchema && traits_.json_schema) {
    Value config = body.find("output_config") == nullptr ? Value() : *body.find("output_config");
    config.set("format", Value::Map{{"type", "json_schema"}, {"schema", format.schema}});
    body.set("output_config", std::move(config));
    return;
  }
  if (format.kind == FormatKind::kJsonSchema) {
    losses_.refuse("structured output by schema");
  } else {
    losses_.drop("response_format (json_object)");  // clients ask for JSON in words as well: OpenAI insists
  }
}

void Renderer::add_sampling(Value& body) {
  if (request_.temperature) {
    // OpenAI's range ends at 2, Anthropic's at 1.
    const bool beyond = !same_ && *request_.temperature > 1;
    if (beyond) losses_.drop("temperature above 1");
    body.set("temperature", beyond ? 1.0 : *request_.temperature);
  }
  if (request_.top_p) body.set("top_p", *request_.top_p);
  if (request_.top_k) body.set("top_k", *request_.top_k);
}

Value Renderer::render(std::string_view model) {
  Value body;
  body.set("model", model);
  body.set("max_tokens", request_.max_tokens.value_or(traits_.default_max_tokens));
  add_messages(body);
  add_tools(body);
  add_sampling(body);
  if (!request_.stop.empty())
    body.set("stop_sequences", Value::List(request_.stop.begin(), request_.stop.end()));
  if (request_.stream) body.set("stream", true);
  add_thinking(body);
  add_format(body);
  if (!same_) {
    drop_seed_and_penalties();
    // Names of a vendor's users are not told to another vendor.
    if (!request_.user.empty()) losses_.drop("user");
    if (request_.answers != 1) losses_.refuse("n");
    if (request_.stored_context) losses_.refuse("a conversation that the provider keeps");
  }
  carry_extras(request_, Dialect::kAnthropicMessages, body, losses_);
  return body;
}

}  // namespace

Value render_anthropic_request(const ChatRequest& request, std::string_view model,
                               const UpstreamTraits& traits, Losses& losses) {
  return Renderer(request, traits, losses, request.dialect == Dialect::kAnthropicMessages).render(model);
}

}  // namespace ez::models
