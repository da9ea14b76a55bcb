// POST /v1/chat/completions: reading the request. Writing it: request_render.cc.
#include <limits>

#include "models/dialect/reading.h"

namespace ez::models {

namespace {

Part parse_part(ReadContext& context, const Value& value, const FieldPath& path) {
  Fields fields(context, value, path);
  Part part;
  const std::string type = fields.need_string("type");
  if (type == "text") {
    part.text = fields.string("text");
  } else if (type == "refusal") {
    part.kind = PartKind::kRefusal;
    part.text = fields.string("refusal");
  } else if (type == "image_url") {
    part.kind = PartKind::kImage;
    const Value* image = fields.find("image_url");
    if (image != nullptr && image->is_string()) {  // some clients
      read_image_url(image->as_string(), part);
    } else if (image == nullptr) {
      context.fail(path.at("image_url"), "an object is wanted");
    } else {
      const FieldPath at = path.at("image_url");
      Fields inner(context, *image, at);
      read_image_url(inner.need_string("url"), part);
      part.detail = inner.string("detail");
    }
  } else if (type == "file") {
    part.kind = PartKind::kDocument;
    const FieldPath at = path.at("file");
    Fields inner(context, need_object(fields, "file"), at);
    part.name = inner.string("filename");
    const std::string id = inner.string("file_id");
    if (!id.empty()) {
      part.url = "file:" + id;
    } else {
      read_file_data(inner.string("file_data"), part);
    }
  } else {
    return opaque_part(value, type);  // input_audio
  }
  part.extras = fields.rest();
  return part;
}

void parse_content(ReadContext& context, Fields& message, std::vector<Part>& out) {
  read_parts(context, message.find("content"), message.path().at("content"), "parts", parse_part, out);
}

Value without_kept(const Value& rest) {
  Value out;
  if (!rest.is_map()) return out;
  const Value kept = kept_members(rest);
  for (const auto& [key, value] : rest.as_map()) {
    if (kept.find(key) == nullptr) out.set(key, value);
  }
  return out;
}

void parse_tool_call(ReadContext& context, const Value& value, const FieldPath& path,
                     std::vector<Part>& out) {
  Fields fields(context, value, path);
  Part part = make_part(PartKind::kToolCall);
  part.id = fields.need_string("id");
  part.custom = fields.string("type") == "custom";
  const FieldPath call_path = path.at(part.custom ? "custom" : "function");
  Fields inner(context, need_object(fields, call_path.key), call_path);
  part.name = inner.need_string("name");
  part.arguments = inner.string(part.custom ? "input" : "arguments");
  read_call_members(kept_members(value), out, part);
  part.extras = without_kept(fields.rest());
  out.push_back(std::move(part));
}

// One message of the wire: a system text goes to `out.system` as long as no turn has begun.
void parse_message(ReadContext& context, const Value& value, const FieldPath& path, ChatRequest& out) {
  Fields fields(context, value, path);
  Message message;
  const std::string role = fields.need_string("role");
  if (role == "system" || role == "developer") {
    message.role = Role::kSystem;
    parse_content(context, fields, message.parts);
    if (out.messages.empty()) {
      Value extras = fields.rest();
      if (role == "developer") extras.set("role", role);
      for (Part& part : message.parts) {
        if (!extras.is_null() && part.extras.is_null()) part.extras = extras;
        out.system.push_back(std::move(part));
      }
      return;
    }
    message.extras = fields.rest();
    if (role == "developer") message.extras.set("role", role);
  } else if (role == "user") {
    parse_content(context, fields, message.parts);
    message.extras = fields.rest();
  } else if (role == "assistant") {
    message.role = Role::kAssistant;
    Part thinking = make_part(PartKind::kThinking, read_chat_thinking(fields));
    thinking.signature = seal_members(Seal::kChat, kept_members(value));
    if (!thinking.text.empty() || !thinking.signature.empty()) message.parts.push_back(std::move(thinking));
    parse_content(context, fields, message.parts);
    const std::string refusal = fields.string("refusal");
    if (!refusal.empty()) message.parts.push_back(make_part(PartKind::kRefusal, refusal));
    read_each(
        context, fields.find_list("tool_calls"), path.at("tool_calls"),
        [&](const Value& call, const FieldPath& at) { parse_tool_call(context, call, at, message.parts); });
    message.extras = without_kept(fields.rest());
    // Some servers refuse the very name, which answers have.
    if (const Value* none = value.find("refusal"); none != nullptr && none->is_null())
      message.extras.set("refusal", Value());
  } else if (role == "tool") {
    Part part = make_part(PartKind::kToolResult);
    part.id = fields.need_string("tool_call_id");
    parse_content(context, fields, part.content);
    part.extras = fields.rest();
    message.parts.push_back(std::move(part));
  } else {
    if (role != "function") fields.fail("role", "system, developer, user, assistant or tool is wanted");
    message.parts.push_back(opaque_part(value, "message of role function"));
  }
  out.messages.push_back(std::move(message));
}

Tool parse_tool(ReadContext& context, const Value& value, const FieldPath& path) {
  Fields fields(context, value, path);
  const std::string type = fields.need_string("type");
  if (type != "function" && type != "custom") return hosted_tool(value, type);
  const FieldPath body_path = path.at(type);
  Fields inner(context, need_object(fields, type), body_path);
  return read_openai_tool(inner, type);
}

void parse_tool_choice(ReadContext& context, const Value* value, const FieldPath& path, ChatRequest& out) {
  if (value == nullptr) return;
  if (value->is_string()) {
    const std::string_view word = value->as_string();
    out.tool_choice = read_openai_choice(context, word == "any" ? "required" : word, path);
    return;
  }
  Fields fields(context, *value, path);
  const std::string type = fields.need_string("type");
  const Value* named = type == "function" || type == "custom" ? fields.find_map(type) : nullptr;
  if (named == nullptr) return out.extras.set("tool_choice", *value);  // allowed_tools
  out.tool_choice = ToolChoice{ToolChoiceKind::kNamed, std::string(named->string_or("name", ""))};
  if (out.tool_choice->name.empty()) context.fail(path, "the name of a tool is wanted");
}

void parse_format(ReadContext& context, const Value* value, const FieldPath& path, ChatRequest& out) {
  if (value == nullptr) return;
  Fields fields(context, *value, path);
  const std::string type = fields.need_string("type");
  if (type == "json_schema") {
    const FieldPath at = path.at("json_schema");
    Fields inner(context, need_object(fields, "json_schema"), at);
    out.format = read_openai_schema_format(inner);
  } else if (type == "json_object" || type == "text") {
    out.format.emplace().kind = type == "text" ? FormatKind::kText : FormatKind::kJsonObject;
  } else {
    out.extras.set("response_format", *value);
  }
}

void parse_stop(ReadContext& context, const Value* value, const FieldPath& path, ChatRequest& out) {
  if (value == nullptr) return;
  if (value->is_string()) return out.stop.push_back(value->as_string());
  if (!value->is_list()) return context.fail(path, "a string or a list of strings is wanted");
  read_stop_sequences(context, value, path, out);
}

}  // namespace

void parse_chat_request(ReadContext& context, const Value& body, ChatRequest& out) {
  const FieldPath root;
  Fields fields(context, body, root);
  out.model = fields.need_string("model");
  read_each(context, fields.need_list("messages"), root.at("messages"),
            [&](const Value& value, const FieldPath& at) { parse_message(context, value, at, out); });
  read_each(
      context, fields.find_list("tools"), root.at("tools"),
      [&](const Value& value, const FieldPath& at) { out.tools.push_back(parse_tool(context, value, at)); });
  const Value* choice = fields.find("tool_choice");
  const Value* format = fields.find_map("response_format");
  out.parallel_tools = fields.boolean("parallel_tool_calls");
  out.max_tokens = fields.integer("max_completion_tokens", 1, kMaxRequestTokens);
  const std::optional<std::int64_t> older = fields.integer("max_tokens", 1, kMaxRequestTokens);
  out.older_limit = older && !out.max_tokens;
  if (!out.max_tokens) out.max_tokens = older;
  out.temperature = fields.real("temperature");
  out.top_p = fields.real("top_p");
  out.top_k = fields.integer("top_k", -1, std::numeric_limits<std::int64_t>::max());
  out.seed = fields.integer("seed", std::numeric_limits<std::int64_t>::min(),
                            std::numeric_limits<std::int64_t>::max());
  out.frequency_penalty = fields.real("frequency_penalty");
  out.presence_penalty = fields.real("presence_penalty");
  parse_stop(context, fields.find("stop"), root.at("stop"), out);
  const std::string effort = fields.string("reasoning_effort");
  if (!effort.empty()) {
    out.thinking.emplace();
    out.thinking->enabled = effort != "none";
    out.thinking->effort = effort;
  }
  out.answers = fields.integer("n", 1, 128).value_or(1);
  out.stream = fields.boolean("stream").value_or(false);
  const Value* stream_options = fields.find_map("stream_options");
  out.user = fields.string("user");
  out.extras = fields.rest();
  if (stream_options != nullptr) {
    out.stream_usage = stream_options->bool_or("include_usage", false);
    Value rest = *stream_options;
    if (rest.as_map().size() > (rest.find("include_usage") == nullptr ? 0U : 1U)) {
      out.extras.set("stream_options", std::move(rest));
    }
  }
  parse_tool_choice(context, choice, root.at("tool_choice"), out);
  parse_format(context, format, root.at("response_format"), out);
}

}  // namespace ez::models
