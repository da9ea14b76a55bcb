// The names that a text defines, by the forms that common languages and data formats share. Pure.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "languages/language.h"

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

// How often each name is defined again in one scope, so that one definition hides the other. In a program,
// assigning the same value again does not count, nor does assigning to a variable that was used in between.
[[nodiscard]] std::map<std::string, int> redefinitions_in(std::string_view path, std::string_view text);

}  // namespace ez::agents::checks
