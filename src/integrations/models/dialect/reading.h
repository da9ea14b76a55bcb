// What the dialects share for reading requests and answers. Internal to models/dialect.
//
// Mistakes go to the ReadContext, which keeps the first; what was read is then of no use.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "models/dialect/codec.h"

namespace ez::models {

inline constexpr std::int64_t kMaxRequestTokens = 1'000'000'000;

// Calls read(element, its path) for the elements of a list, up to the first mistake. Null is an empty list.
template <typename Read>
void read_each(ReadContext& context, const Value* list, const FieldPath& path, const Read& read) {
  if (list == nullptr) return;
  for (std::size_t i = 0; i < list->as_list().size() && !context.failed(); ++i)
    read(list->as_list()[i], path.at(i));
}

// The content of a message: a string, or a list of what `parse` reads and the dialect calls `elements`.
template <typename Parse>
void read_parts(ReadContext& context, const Value* content, const FieldPath& path, std::string_view elements,
                const Parse& parse, std::vector<Part>& out) {
  if (content == nullptr) return;
  if (content->is_string()) return out.push_back(make_part(PartKind::kText, content->as_string()));
  if (!content->is_list())
    return context.fail(path, "a string or a list of " + std::string(elements) + " is wanted");
  read_each(context, content, path,
            [&](const Value& element, const FieldPath& at) { out.push_back(parse(context, element, at)); });
}

// The member that has to be an object; a null Value after a mistake.
const Value& need_object(Fields& fields, std::string_view key);
void read_stop_sequences(ReadContext& context, const Value* list, const FieldPath& path, ChatRequest& out);
// What only the dialect itself understands.
Part opaque_part(const Value& block, std::string name);
Tool hosted_tool(const Value& declaration, std::string name);
// "data:image/png;base64,AAAA" → media_type and data; anything else → url.
void read_image_url(std::string_view url, Part& part);

// Of both OpenAI dialects. `type` is "function" or "custom".
Tool read_openai_tool(Fields& fields, std::string_view type);
ToolChoice read_openai_choice(ReadContext& context, std::string_view word, const FieldPath& path);
ResponseFormat read_openai_schema_format(Fields& fields);
// A data URL, or the bare base64 of a PDF.
void read_file_data(std::string_view text, Part& part);
// The thinking of a Chat message.
std::string read_chat_thinking(Fields& message);

}  // namespace ez::models
