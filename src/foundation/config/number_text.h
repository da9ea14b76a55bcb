// Numbers that do not come back as they were written: 3.10 is 3.1, and the commit 72225e2 is 7222500. Whoever
// meant a text has to be told.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ez::config {

struct ChangedNumber {
  std::string written;
  std::string read;
  std::size_t offset = 0;  // in a JSON text

  // Seven or more digits, with at most an `e` among them: a commit or another id, which nobody means as a
  // number that reads differently.
  [[nodiscard]] bool looks_like_id() const;
};

// Of a plain scalar of YAML; nothing when it is no number, or one that is written as it is read.
[[nodiscard]] std::optional<ChangedNumber> changed_number(std::string_view scalar);
// Of a JSON text, in order; at most `most`. `read` is empty for an id that is too large for a number.
[[nodiscard]] std::vector<ChangedNumber> changed_numbers(std::string_view json, std::size_t most);

}  // namespace ez::config
