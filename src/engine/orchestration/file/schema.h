// The published JSON Schema of a workflow file (docs/formats/workflow.schema.json, a part of the program) is
// the one declaration of its keys: the parser knows a key because it stands there.
#pragma once

#include <span>
#include <string_view>

namespace ez::orchestration {

// Draft 2020-12.
[[nodiscard]] std::string_view workflow_json_schema();

// The keys of a map, sorted: "workflow" for the file itself, a definition ("task", "retry"), or a key's map
// within one ("task.budget"). A place without keys is a bug of ours and aborts.
[[nodiscard]] std::span<const std::string_view> schema_keys(std::string_view place);

// A key of a task that is a text and nothing else. `"x-plain-text"` in the schema is all that it takes to
// have it read, kept in the canonical form, compared when a run moves, and shown with the task (Task::texts).
struct PlainText {
  std::string_view key;
  std::size_t max_bytes = 0;  // "maxLength"
  bool free =
      false;  // "free", not "fixed": it may differ when a task that has begun moves to another version
};
[[nodiscard]] std::span<const PlainText> plain_texts();

}  // namespace ez::orchestration
