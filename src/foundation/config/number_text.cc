#include "config/number_text.h"

#include <algorithm>

#include "base/json.h"
#include "config/source_tree.h"

namespace ez::config {

bool ChangedNumber::looks_like_id() const {
  constexpr std::size_t kShortestCommit = 7;
  return written.size() >= kShortestCommit && written.find_first_not_of("0123456789e") == std::string::npos;
}

std::optional<ChangedNumber> changed_number(std::string_view scalar) {
  const Value value = plain_scalar_value(scalar);
  if (!value.is_int() && !value.is_double()) return std::nullopt;
  std::string read = to_json(value);
  if (read == scalar) return std::nullopt;
  return ChangedNumber{std::string(scalar), std::move(read), 0};
}

std::vector<ChangedNumber> changed_numbers(std::string_view json, std::size_t most) {
  constexpr std::string_view kNumber = "0123456789+-.eE";
  std::vector<ChangedNumber> out;
  for (std::size_t at = 0; at < json.size() && out.size() < most;) {
    if (json[at] == '"') {
      for (++at; at < json.size() && json[at] != '"'; ++at) {
        if (json[at] == '\\') ++at;
      }
      ++at;
    } else if (json[at] == '-' || (json[at] >= '0' && json[at] <= '9')) {
      const std::size_t end = std::min(json.find_first_not_of(kNumber, at), json.size());
      const std::string_view written = json.substr(at, end - at);
      if (auto changed = changed_number(written)) {
        changed->offset = at;
        out.push_back(std::move(*changed));
      } else if (ChangedNumber id{std::string(written), "", at};
                 id.looks_like_id() && plain_scalar_value(written).is_string()) {
        out.push_back(std::move(id));
      }
      at = end;
    } else {
      ++at;
    }
  }
  return out;
}

}  // namespace ez::config
