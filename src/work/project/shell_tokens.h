// A shell script as words and operators, without comments and the bodies of here-documents. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace ez::planning {

struct ShellToken {
  enum class Kind : std::uint8_t { kWord, kOperator, kRedirection };
  Kind kind = Kind::kWord;
  std::string text = {};     // a word without its quotes; a line end is the operator ";"
  bool quoted = false;       // so it is no reserved word
  bool expands = false;      // it has a variable, a substitution or a pattern
  bool substitutes = false;  // it runs a command; of a redirection: it reads a file
};

[[nodiscard]] std::vector<ShellToken> shell_tokens(std::string_view script);

}  // namespace ez::planning
