// POST /v1beta/models/{model}:generateContent and :streamGenerateContent, Gemini's own dialect: reading the
// request. Of clients only; `model` and `stream` stand in the address there and were put into the body.
//
// Calls and results belong together by id, and where a client gives none, by name and order.
#include <limits>
#include <set>

#include "base/ascii.h"
#include "base/json.h"
#include "models/dialect/reading.h"

namespace ez::models {

namespace {

// Both spellings of a member are in use: the API is described in camel case, its gRPC form is not.
const Value* either_of(const Value& value, std::string_view key, std::string_view other) {
  const Value* found = value.find(key);
  if (found == nullptr || found->is_null()) found = value.find(other);
  return found != nullptr && !found->is_null() ? found : nullptr;
}

// A schema as JSON Schema: Gemini's own form writes its types in capitals.
Value plain_schema(const Value& schema, int depth = 0) {
  if (depth > 60) return schema;
  if (schema.is_list()) {
    Value::List out;
    for (const Value& each : schema.as_list()) out.push_back(plain_schema(each, depth + 1));
    return Value(std::move(out));
  }
  if (!schema.is_map()) return schema;
  Value out(Value::Map{});
  for (const auto& [key, value] : schema.as_map()) {
    const bool is_type = key == "type" && value.is_string();
    out.set(key, is_type ? Value(lower(value.as_string())) : plain_schema(value, depth + 1));
  }
  return out;
}

class GeminiParser {
 public:
  GeminiParser(ReadContext& context, ChatRequest& out) : context_(context), out_(out) {}

  void parse(const Value& body) {
    const FieldPath root;
    Fields fields(context_, body, root);
    out_.model = fields.need_string("model");
    out_.stream = fields.boolean("stream").value_or(false);
    const Value* system = fields.find("systemInstruction");
    if (system == nullptr) system = fields.find("system_instruction");
    if (system != nullptr) read_system(*system, root.at("systemInstruction"));
    read_each(context_, fields.need_list("contents"), root.at("contents"),
              [&](const Value& value, const FieldPath& at) { read_content(value, at); });
    read_each(context_, fields.find_list("tools"), root.at("tools"),
              [&](const Value& value, const FieldPath& at) { read_tools(value, at); });
    read_tool_config(fields.find_map("toolConfig"), root.at("toolConfig"));
    read_generation(fields.find_map("generationConfig"), root.at("generationConfig"));
    out_.extras = fields.rest();
  }

 private:
  void read_system(const Value& value, const FieldPath& path) {
    if (value.is_string()) return add_system(value.as_string());
    Fields fields(context_, value, path);
    static_cast<void>(fields.string("role"));
    const Value* parts = fields.find("parts");
    if (parts == nullptr || !parts->is_list()) return fields.fail("parts", "a list is wanted");
    for (const Value& part : parts->as_list()) add_system(std::string(part.string_or("text", "")));
  }

  void add_system(const std::string& text) {
    if (!text.empty()) out_.system.push_back(make_part(PartKind::kText, text));
  }

  void read_content(const Value& value, const FieldPath& path) {
    Fields fields(context_, value, path);
    const std::string role = fields.string("role");
    if (!role.empty() && role != "user" && role != "model" && role != "function")
      return context_.fail(path.at("role"), "user or model is wanted");
    Message message;
    message.role = role == "model" ? Role::kAssistant : Role::kUser;
    read_each(context_, fields.need_list("parts"), path.at("parts"),
              [&](const Value& part, const FieldPath& at) { read_part(part, at, message); });
    if (!message.parts.empty()) out_.messages.push_back(std::move(message));
  }

  void read_part(const Value& value, const FieldPath& path, Message& message) {
    if (!value.is_map()) return context_.fail(path, "an object is wanted");
    Part part;
    if (const Value* call = either_of(value, "functionCall", "function_call")) {
      Fields fields(context_, *call, path);
      part.kind = PartKind::kToolCall;
      part.name = fields.need_string("name");
      part.id = fields.string("id");
      if (part.id.empty()) part.id = "call_" + std::to_string(++made_ids_);
      if (const Value* arguments = fields.find_map("args")) part.arguments = to_json(*arguments);
      read_call_signature(value.string_or("thoughtSignature", value.string_or("thought_signature", "")),
                          message.parts, part);
      open_.push_back({part.id, part.name});
    } else if (const Value* response = either_of(value, "functionResponse", "function_response")) {
      if (!read_response(*response, path, part)) return;
    } else if (const Value* data = either_of(value, "inlineData", "inline_data")) {
      part = read_data(*data, path);
    } else if (const Value* file = either_of(value, "fileData", "file_data")) {
      part.url = file->string_or("fileUri", file->string_or("file_uri", ""));
      part.media_type = file->string_or("mimeType", file->string_or("mime_type", ""));
      part.kind = part.media_type.starts_with("image/") ? PartKind::kImage : PartKind::kDocument;
      if (part.url.empty()) return context_.fail(path.at("fileData"), "fileUri is wanted");
    } else if (const Value* text = value.find("text"); text != nullptr && text->is_string()) {
      if (text->as_string().empty()) return;
      part.text = text->as_string();
      // Its seal stands at the call behind it.
      if (value.bool_or("thought", false)) part.kind = PartKind::kThinking;
    } else if (value.find("thoughtSignature") != nullptr && value.as_map().size() == 1) {
      return;
    } else {
      part = opaque_part(value, value.as_map().empty() ? "empty" : value.as_map().front().first);
    }
    message.parts.push_back(std::move(part));
  }

  Part read_data(const Value& value, const FieldPath& path) {
    Part part;
    part.media_type = value.string_or("mimeType", value.string_or("mime_type", ""));
    part.data = value.string_or("data", "");
    part.kind = part.media_type.starts_with("image/") ? PartKind::kImage : PartKind::kDocument;
    if (part.media_type.empty() || part.data.empty())
      context_.fail(path.at("inlineData"), "mimeType and data are wanted");
    return part;
  }

  bool read_response(const Value& value, const FieldPath& path, Part& part) {
    Fields fields(context_, value, path);
    part.kind = PartKind::kToolResult;
    const std::string name = fields.string("name");
    const std::string id = fields.string("id");
    const auto take = [&](auto&& fits) {
      for (std::size_t i = 0; i < open_.size(); ++i) {
        if (!fits(open_[i])) continue;
        part.id = open_[i].id;
        open_.erase(open_.begin() + static_cast<std::ptrdiff_t>(i));
        return true;
      }
      return false;
    };
    const bool by_id = take([&](const OpenCall& call) { return !id.empty() && call.id == id; });
    if (by_id) answered_.insert(id);
    // Gemini CLI gives each response twice once it has resumed a session.
    if (!by_id && answered_.contains(id)) return false;
    if (!by_id && !take([&](const OpenCall& call) { return call.name == name; })) {
      context_.fail(path.at("functionResponse"), "there is no call that it could be the response of");
      return false;
    }
    Part text;
    if (const Value* response = fields.find_map("response")) {
      const Value* output = response->find("output");
      const Value* error = response->find("error");
      const bool single = response->as_map().size() == 1;
      if (single && output != nullptr && output->is_string()) {
        text.text = output->as_string();
      } else if (single && error != nullptr) {
        part.is_error = true;
        text.text = error->is_string() ? error->as_string() : to_json(*error);
      } else {
        text.text = to_json(*response);
      }
    }
    part.content.push_back(std::move(text));
    read_each(context_, fields.find_list("parts"), path.at("parts"),
              [&](const Value& more, const FieldPath& at) {
                const Value* data = either_of(more, "inlineData", "inline_data");
                if (data == nullptr) return context_.fail(at, "inlineData is wanted");
                part.content.push_back(read_data(*data, at));
              });
    return true;
  }

  void read_tools(const Value& entry, const FieldPath& path) {
    if (!entry.is_map()) return context_.fail(path, "an object is wanted");
    for (const auto& [key, value] : entry.as_map()) {
      if (key == "functionDeclarations" || key == "function_declarations") {
        if (!value.is_list()) return context_.fail(path.at("functionDeclarations"), "a list is wanted");
        read_each(context_, &value, path.at("functionDeclarations"),
                  [&](const Value& declaration, const FieldPath& at) { read_declaration(declaration, at); });
      } else if (!value.is_null()) {
        out_.tools.push_back(hosted_tool(entry, key));
      }
    }
  }

  void read_declaration(const Value& value, const FieldPath& path) {
    Fields fields(context_, value, path);
    Tool tool;
    tool.name = fields.need_string("name");
    tool.description = fields.string("description");
    const Value* schema = fields.find_map("parametersJsonSchema");
    const Value* own = fields.find_map("parameters");
    if (schema != nullptr) {
      tool.schema = *schema;
    } else if (own != nullptr) {
      tool.schema = plain_schema(*own);
    }
    out_.tools.push_back(std::move(tool));
  }

  void read_tool_config(const Value* value, const FieldPath& path) {
    if (value == nullptr) return;
    const Value* config = value->find("functionCallingConfig");
    if (config == nullptr || !config->is_map()) return;
    const std::string_view mode = config->string_or("mode", "AUTO");
    ToolChoice choice;
    if (mode == "NONE") {
      choice.kind = ToolChoiceKind::kNone;
    } else if (mode == "ANY") {
      choice.kind = ToolChoiceKind::kRequired;
      const auto names = elements_of(*config, "allowedFunctionNames");
      if (names.size() == 1 && names[0].is_string()) choice = {ToolChoiceKind::kNamed, names[0].as_string()};
    } else if (mode != "AUTO" && mode != "VALIDATED" && mode != "MODE_UNSPECIFIED") {
      return context_.fail(path, "AUTO, ANY, NONE or VALIDATED is wanted");
    }
    out_.tool_choice = choice;
  }

  void read_generation(const Value* value, const FieldPath& path) {
    if (value == nullptr) return;
    Fields fields(context_, *value, path);
    out_.temperature = fields.real("temperature");
    out_.top_p = fields.real("topP");
    if (const auto top_k = fields.real("topK"); top_k && *top_k >= 0 && *top_k < 1e9)
      out_.top_k = static_cast<std::int64_t>(*top_k);
    out_.max_tokens = fields.integer("maxOutputTokens", 1, kMaxRequestTokens);
    out_.seed = fields.integer("seed", std::numeric_limits<std::int64_t>::min(),
                               std::numeric_limits<std::int64_t>::max());
    out_.presence_penalty = fields.real("presencePenalty");
    out_.frequency_penalty = fields.real("frequencyPenalty");
    out_.answers = fields.integer("candidateCount", 1, 128).value_or(1);
    if (const Value* stops = fields.find_list("stopSequences")) {
      for (const Value& stop : stops->as_list()) {
        if (stop.is_string()) out_.stop.push_back(stop.as_string());
      }
    }
    read_format(fields);
    if (const Value* thinking = fields.find_map("thinkingConfig"))
      read_thinking(*thinking, path.at("thinkingConfig"));
    const Value rest = fields.rest();
    if (rest.is_map()) out_.extras.set("generationConfig", rest);
  }

  void read_format(Fields& fields) {
    const std::string type = fields.string("responseMimeType");
    const Value* schema = fields.find_map("responseJsonSchema");
    const Value* own = fields.find_map("responseSchema");
    if (type != "application/json") return;
    ResponseFormat format;
    format.kind = FormatKind::kJsonObject;
    if (schema != nullptr || own != nullptr) {
      format.kind = FormatKind::kJsonSchema;
      format.name = "answer";
      format.schema = schema != nullptr ? *schema : plain_schema(*own);
    }
    out_.format = std::move(format);
  }

  void read_thinking(const Value& value, const FieldPath& path) {
    Fields fields(context_, value, path);
    static_cast<void>(fields.boolean("includeThoughts"));
    const auto budget = fields.integer("thinkingBudget", -1, kMaxRequestTokens);
    const std::string level = lower(fields.string("thinkingLevel"));
    if (!budget && level.empty()) return;
    Thinking thinking;
    thinking.enabled = !budget || *budget != 0;
    thinking.adaptive = budget && *budget < 0;
    if (budget && *budget > 0) thinking.budget_tokens = *budget;
    if (level == "minimal" || level == "low" || level == "medium" || level == "high") thinking.effort = level;
    out_.thinking = thinking;
  }

  struct OpenCall {
    std::string id, name;
  };
  ReadContext& context_;
  ChatRequest& out_;
  std::vector<OpenCall> open_;
  std::set<std::string> answered_;  // ids of calls
  int made_ids_ = 0;
};

}  // namespace

void parse_gemini_request(ReadContext& context, const Value& body, ChatRequest& out) {
  GeminiParser(context, out).parse(body);
}

}  // namespace ez::models
