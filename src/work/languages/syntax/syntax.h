// How the source files of a language are read: one half of what a folder of list.def provides. Plain data.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "languages/text.h"

namespace ez::languages {

// Examples in documentation that run as tests.
enum class Doctests {
  kNone,
  kPromptInside,  // after `>>>`, in the definition that they are about
  kPromptAbove,   // after `iex>`, before it
  kFenced,        // blocks of Markdown in `///` comments
};

// Lists are words with blanks between them.
struct Syntax {
  std::string_view name;
  std::string_view extensions;
  // Its key in the folder's grammars.json. Empty: files are known to be programs, but cannot be parsed.
  std::string_view grammar{};
  // Beginnings of paths below languages/. The query `tests` is made of all files PREFIX + "tests.scm".
  std::string_view queries{};
  // An RE2 pattern. A source without a match has no tests, and is not parsed to find any.
  std::string_view test_signs{};
  std::string_view interpreters{};  // in the `#!` line of a file without a known extension
  Doctests doctests = Doctests::kNone;
  bool assertions_have_common_names = false;  // so a new test without any can be reported
  std::string_view strings{};                 // the kinds of nodes that are one token, whatever is inside
  bool indentation_matters = false;
  // For undoing hunks: lines that make a function return at once. A condition in them keeps linters and type
  // checkers from objecting to unreachable code.
  std::string_view stub{};
  bool refuses_unused_imports = false;
  bool caches_by_second =
      false;  // compiled code counts as current if its source has the same size and second
  // Where there is no stub: a statement that makes a function fail, unless its `true` is replaced by `false`.
  std::string_view crash{};
};

#define EZ_LANGUAGE(folder)                         \
  namespace folder {                                \
  [[nodiscard]] std::span<const Syntax> syntaxes(); \
  }
#include "languages/list.def"
#undef EZ_LANGUAGE

[[nodiscard]] const std::vector<const Syntax*>& all_syntaxes();
// By the extension, or the `#!` line; null for data, prose and languages without a folder.
[[nodiscard]] const Syntax* syntax_of(std::string_view path, std::string_view text = {});
// Also true for some languages without a folder.
[[nodiscard]] bool is_program(std::string_view path);
[[nodiscard]] bool is_prose(std::string_view path);
// Prose with one of the conventional file names, such as CHANGELOG or NEWS.rst.
[[nodiscard]] bool is_changelog(std::string_view path);

}  // namespace ez::languages
