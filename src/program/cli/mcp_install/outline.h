// Where each setting stands in a JSON or TOML text, so that one can be edited without touching the others.
// JSON may have comments and trailing commas; TOML is version 1.1. Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace ez::cli::mcp_install {

enum class Syntax { kJson, kToml };
using KeyPath = std::vector<std::string>;
inline constexpr std::size_t kNowhere = std::string::npos;

struct Setting {
  enum class Kind {
    kValue,    // anything that takes no members, arrays of tables too
    kBraces,   // an object or an inline table
    kSection,  // a [table] header, or the top of a TOML file
  };
  Kind kind = Kind::kValue;
  KeyPath path;
  std::size_t owner = kNowhere;  // index of the braces or section that it stands in; none for sections
  std::size_t begin = 0;         // of the key; these four are byte offsets
  std::size_t value_begin = 0;
  std::size_t end = 0;
  std::size_t comma = kNowhere;      // the one that follows it
  std::vector<std::string> strings;  // the value if it is a string, or the strings of an array
};

// Checks the whole text. Gives the root, then in order its members and everything below its member `within`.
// JSON without a value gives nothing. INVALID_ARGUMENT with the line; never quotes the text.
[[nodiscard]] Result<std::vector<Setting>> read_outline(std::string_view text, Syntax syntax,
                                                        std::string_view within);

[[nodiscard]] bool is_within(const KeyPath& path, const KeyPath& prefix);

}  // namespace ez::cli::mcp_install
