// The members of a JSON object, or the elements of a list, as they are written. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace ez::models {

struct JsonPart {
  std::string name;        // empty in a list
  std::string_view head;   // the name as written, with its colon
  std::string_view value;  // as written
};

// `json` is valid and outlives the parts. None for other values.
[[nodiscard]] std::vector<JsonPart> json_parts(std::string_view json);

}  // namespace ez::models
