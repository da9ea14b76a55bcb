// The names that a text defines, by the forms that common languages and data formats share. Pure.
#pragma once

#include <set>
#include <string>
#include <string_view>

#include "checks/reading/language.h"

namespace ez::agents::checks {

enum class DefinitionKind {
  kNone,
  kImport,
  kFunction,  // or a type, or a test
  kGroup,     // its members are independent of each other: a class, a module, a group of tests
  kValue,     // a constant, a variable, a key or a named argument
};

struct Definition {
  DefinitionKind kind = DefinitionKind::kNone;
  std::string name;  // empty for an import
};
// `statement`: a line or an element of a list, without blanks before it.
[[nodiscard]] Definition definition_in(std::string_view path, Language format, std::string_view statement);

// Whether the name is a whole word in the first 8,000 bytes of the text.
[[nodiscard]] bool is_used_soon(std::string_view text, std::string_view name);

// The names that the merged text defines again in one scope more often than either side does, so that one
// definition hides the other. Assigning the same value again does not count, nor does assigning to a variable
// that was used in between.
[[nodiscard]] std::set<std::string> defined_twice(std::string_view path, std::string_view ours,
                                                  std::string_view theirs, std::string_view merged);

}  // namespace ez::agents::checks
