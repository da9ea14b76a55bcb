#include "models/dialect/reading.h"

#include <utility>

namespace ez::models {

const Value& need_object(Fields& fields, std::string_view key) {
  static const Value missing;
  const Value* object = fields.find_map(key);
  if (object == nullptr) fields.fail(key, "an object is wanted");
  return object == nullptr ? missing : *object;
}

void read_stop_sequences(ReadContext& context, const Value* list, const FieldPath& path, ChatRequest& out) {
  read_each(context, list, path, [&](const Value& stop, const FieldPath& at) {
    if (!stop.is_string()) return context.fail(at, "a string is wanted");
    out.stop.push_back(stop.as_string());
  });
}

Part opaque_part(const Value& block, std::string name) {
  Part part = make_part(PartKind::kOpaque);
  part.name = std::move(name);
  part.raw = block;
  return part;
}

Tool hosted_tool(const Value& declaration, std::string name) {
  Tool tool;
  tool.kind = ToolKind::kHosted;
  tool.name = std::move(name);
  tool.raw = declaration;
  return tool;
}

void read_image_url(std::string_view url, Part& part) {
  constexpr std::string_view kData = "data:", kBase64 = ";base64,";
  const std::size_t comma = url.substr(0, 256).find(kBase64);
  if (!url.starts_with(kData) || comma == std::string_view::npos) {
    part.url = url;
    return;
  }
  part.media_type = url.substr(kData.size(), comma - kData.size());
  part.data = url.substr(comma + kBase64.size());
}

Tool read_openai_tool(Fields& fields, std::string_view type) {
  Tool tool;
  tool.kind = type == "custom" ? ToolKind::kCustom : ToolKind::kFunction;
  tool.name = fields.need_string("name");
  tool.description = fields.string("description");
  if (const Value* schema = fields.find_map("parameters")) tool.schema = *schema;
  tool.strict = fields.boolean("strict");
  tool.extras = fields.rest();
  return tool;
}

ToolChoice read_openai_choice(ReadContext& context, std::string_view word, const FieldPath& path) {
  if (word == "none") return {ToolChoiceKind::kNone, {}};
  if (word == "required") return {ToolChoiceKind::kRequired, {}};
  if (word != "auto") context.fail(path, "none, auto, required or an object is wanted");
  return {};
}

ResponseFormat read_openai_schema_format(Fields& fields) {
  ResponseFormat format;
  format.kind = FormatKind::kJsonSchema;
  format.name = fields.string("name");
  format.description = fields.string("description");
  if (const Value* schema = fields.find_map("schema")) format.schema = *schema;
  format.strict = fields.boolean("strict");
  return format;
}

void read_file_data(std::string_view text, Part& part) {
  read_image_url(text, part);
  if (!part.data.empty()) return;
  part.data = std::exchange(part.url, {});
  part.media_type = "application/pdf";
}

std::string read_chat_thinking(Fields& message) {
  // DeepSeek, Kimi, vLLM: "reasoning_content"; OpenRouter: "reasoning".
  std::string thinking = message.string("reasoning_content");
  const Value* reasoning = message.find("reasoning");
  if (thinking.empty() && reasoning != nullptr && reasoning->is_string()) thinking = reasoning->as_string();
  return thinking;
}

}  // namespace ez::models
