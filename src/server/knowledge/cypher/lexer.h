// The tokens of Cypher. Any character is one, so that queries outside our part of the language can be read.
#pragma once

#include <string>
#include <vector>

#include "base/result.h"

namespace ez::knowledge::cypher {

struct Token {
  enum Kind { kEnd, kWord, kQuotedName, kString, kNumber, kSymbol };
  Kind kind = kEnd;
  std::string text{};  // without quotes and escapes
  std::size_t begin = 0;
  std::size_t end = 0;

  // A symbol, or a keyword that is given in lower case.
  [[nodiscard]] bool is(std::string_view wanted) const;
  [[nodiscard]] bool is_name() const { return kind == kWord || kind == kQuotedName; }
};

// The last one is kEnd. Errors: CYPHER_INVALID.
[[nodiscard]] Result<std::vector<Token>> tokenize(std::string_view source);

// "line 2, column 7".
[[nodiscard]] std::string position_text(std::string_view source, std::size_t offset);

}  // namespace ez::knowledge::cypher
