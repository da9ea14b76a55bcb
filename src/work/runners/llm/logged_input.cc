#include "runners/llm/logged_input.h"

#include "base/json.h"

namespace ez::agents {

std::string logged_input(const Value& input) {
  if (!input.is_map() || input.as_map().empty()) return to_json(input);
  std::string members;
  for (const auto& [key, value] : input.as_map()) {
    const bool is_path = key == "path" || key == "file_path";
    members.insert(is_path ? 0 : members.size(), "," + to_json(Value(key)) + ":" + to_json(value));
  }
  return "{" + members.substr(1) + "}";
}

}  // namespace ez::agents
