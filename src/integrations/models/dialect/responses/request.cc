// POST /v1/responses: reading the request. Writing it: request_render.cc.
#include <utility>

#include "models/dialect/reading.h"

namespace ez::models {

namespace {

Part parse_part(ReadContext& context, const Value& value, const FieldPath& path) {
  Fields fields(context, value, path);
  Part part;
  const std::string type = fields.need_string("type");
  if (type == "input_text" || type == "output_text" || type == "text") {
    part.text = fields.string("text");
    // What an answer has, and no request needs.
    static_cast<void>(fields.find("annotations"));
    static_cast<void>(fields.find("logprobs"));
  } else if (type == "refusal") {
    part.kind = PartKind::kRefusal;
    part.text = fields.string("refusal");
  } else if (type == "input_image") {
    part.kind = PartKind::kImage;
    const std::string id = fields.string("file_id");
    if (!id.empty()) {
      part.url = "file:" + id;
    } else {
      read_image_url(fields.need_string("image_url"), part);
    }
    part.detail = fields.string("detail");
  } else if (type == "input_file") {
    part.kind = PartKind::kDocument;
    part.name = fields.string("filename");
    const std::string id = fields.string("file_id");
    const std::string url = fields.string("file_url");
    if (!id.empty()) {
      part.url = "file:" + id;
    } else if (!url.empty()) {
      part.url = url;
    } else {
      read_file_data(fields.need_string("file_data"), part);
    }
  } else {
    return opaque_part(value, type);
  }
  part.extras = fields.rest();
  return part;
}

std::string joined_texts(const Value* list) {
  std::string out;
  if (list == nullptr) return out;
  for (const Value& each : list->as_list()) {
    if (!out.empty()) out += "\n\n";
    out += each.string_or("text", "");
  }
  return out;
}

Tool parse_tool(ReadContext& context, const Value& value, const FieldPath& path) {
  Fields fields(context, value, path);
  const std::string type = fields.need_string("type");
  return type == "function" || type == "custom" ? read_openai_tool(fields, type) : hosted_tool(value, type);
}

void parse_tool_choice(ReadContext& context, const Value* value, const FieldPath& path, ChatRequest& out) {
  if (value == nullptr) return;
  if (value->is_string()) {
    out.tool_choice = read_openai_choice(context, value->as_string(), path);
    return;
  }
  Fields fields(context, *value, path);
  const std::string type = fields.need_string("type");
  if (type == "allowed_tools") return out.extras.set("tool_choice", *value);
  const bool hosted = type != "function" && type != "custom";
  out.tool_choice = ToolChoice{ToolChoiceKind::kNamed, hosted ? type : fields.need_string("name")};
}

void parse_text(ReadContext& context, const Value* value, const FieldPath& path, ChatRequest& out) {
  if (value == nullptr) return;
  Fields fields(context, *value, path);
  const Value* body = fields.find_map("format");
  Value rest = fields.rest();
  if (!rest.is_null()) out.extras.set("text", std::move(rest));  // verbosity
  if (body == nullptr) return;
  const FieldPath at = path.at("format");
  Fields inner(context, *body, at);
  const std::string type = inner.need_string("type");
  ResponseFormat format;
  if (type == "json_object") {
    format.kind = FormatKind::kJsonObject;
  } else if (type == "json_schema") {
    format = read_openai_schema_format(inner);
  } else if (type != "text") {
    context.fail(at.at("type"), "text, json_object or json_schema is wanted");
  }
  out.format = std::move(format);
}

void parse_reasoning(ReadContext& context, const Value* value, const FieldPath& path, ChatRequest& out) {
  if (value == nullptr) return;
  Fields fields(context, *value, path);
  Thinking thinking;
  thinking.effort = fields.string("effort");
  thinking.summary = fields.string("summary");
  thinking.enabled = thinking.effort != "none";
  Value rest = fields.rest();
  if (!rest.is_null()) out.extras.set("reasoning", std::move(rest));
  out.thinking = std::move(thinking);
}

}  // namespace

Message parse_responses_item(ReadContext& context, const Value& item, const FieldPath& path) {
  Message message;
  Fields fields(context, item, path);
  const std::string type = fields.string("type");
  if (type.empty() || type == "message") {
    const std::string role = fields.need_string("role");
    if (role == "assistant") {
      message.role = Role::kAssistant;
    } else if (role == "system" || role == "developer") {
      message.role = Role::kSystem;
    } else if (role != "user") {
      context.fail(path.at("role"), "user, assistant, system or developer is wanted");
    }
    read_parts(context, fields.find("content"), path.at("content"), "parts", parse_part, message.parts);
    message.extras = fields.rest();
    if (role == "developer") message.extras.set("role", role);
    return message;
  }
  message.role = Role::kAssistant;
  Part part;
  if (type == "function_call" || type == "custom_tool_call") {
    part.kind = PartKind::kToolCall;
    part.custom = type == "custom_tool_call";
    part.id = fields.need_string("call_id");
    part.name = fields.need_string("name");
    part.arguments = fields.string(part.custom ? "input" : "arguments");
    part.extras = fields.rest();
  } else if (type == "function_call_output" || type == "custom_tool_call_output") {
    message.role = Role::kUser;
    part.kind = PartKind::kToolResult;
    part.custom = type == "custom_tool_call_output";
    part.id = fields.need_string("call_id");
    read_parts(context, fields.find("output"), path.at("output"), "parts", parse_part, part.content);
    part.extras = fields.rest();
  } else if (type == "reasoning") {
    const std::string id = fields.string("id");
    part.kind = PartKind::kThinking;
    part.text = joined_texts(fields.find_list("summary"));
    const std::string open = joined_texts(fields.find_list("content"));
    if (part.text.empty()) part.text = open;
    const std::string sealed = fields.string("encrypted_content");
    if (!sealed.empty()) part.signature = seal(Seal::kOpenAi, id, sealed);
    if (unseal(part.signature).seal == Seal::kAnthropicRedacted) part.kind = PartKind::kRedactedThinking;
    part.id = id;
    if (unseal(sealed).seal == Seal::kNone) part.raw = item;  // otherwise we had put a name in front
  } else {
    part = opaque_part(item, type);
  }
  message.parts.push_back(std::move(part));
  return message;
}

void parse_responses_request(ReadContext& context, const Value& body, ChatRequest& out) {
  const FieldPath root;
  Fields fields(context, body, root);
  out.model = fields.need_string("model");
  const std::string instructions = fields.string("instructions");
  if (!instructions.empty()) out.system.push_back(make_part(PartKind::kText, instructions));
  const Value* input = fields.find("input");
  const FieldPath input_path = root.at("input");
  if (input != nullptr && input->is_string()) {
    out.messages.emplace_back().parts.push_back(make_part(PartKind::kText, input->as_string()));
  } else if (input != nullptr && input->is_list()) {
    read_each(context, input, input_path, [&](const Value& item, const FieldPath& at) {
      if (item.string_or("type", "") == "item_reference") out.stored_context = true;
      out.messages.push_back(parse_responses_item(context, item, at));
    });
  } else if (input != nullptr) {
    context.fail(input_path, "a string or a list of items is wanted");
  }
  return_call_seals(out.messages);
  read_each(
      context, fields.find_list("tools"), root.at("tools"),
      [&](const Value& value, const FieldPath& at) { out.tools.push_back(parse_tool(context, value, at)); });
  const Value* choice = fields.find("tool_choice");
  const Value* text = fields.find_map("text");
  const Value* reasoning = fields.find_map("reasoning");
  out.parallel_tools = fields.boolean("parallel_tool_calls");
  out.max_tokens = fields.integer("max_output_tokens", 1, kMaxRequestTokens);
  out.temperature = fields.real("temperature");
  out.top_p = fields.real("top_p");
  out.stream = fields.boolean("stream").value_or(false);
  out.user = fields.string("user");
  out.extras = fields.rest();
  for (const std::string_view stored : {"previous_response_id", "conversation", "prompt"}) {
    const Value* value = body.find(stored);
    if (value != nullptr && !value->is_null()) out.stored_context = true;
  }
  parse_tool_choice(context, choice, root.at("tool_choice"), out);
  parse_text(context, text, root.at("text"), out);
  parse_reasoning(context, reasoning, root.at("reasoning"), out);
}

}  // namespace ez::models
