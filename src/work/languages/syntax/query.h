// Runs the queries of a language's folder: files *.scm in tree-sitter's query language, with the predicates
// #eq?, #any-of? and #match? (RE2), and each with `not-`. A query is compiled once, at its first use.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "languages/syntax/tree.h"

namespace ez::languages {

struct Capture {
  std::string_view name;  // without the @
  const Node* node = nullptr;

  bool operator==(const Capture&) const = default;
};

struct Match {
  std::vector<Capture> captures;

  // The first of that name, or null.
  [[nodiscard]] const Node* operator[](std::string_view name) const;
};

// `query`: "tests" for tests.scm; a language without that file has no matches. Nothing if the text was not
// parsed, or if the search was cut off at its limits. An invalid query is a broken invariant.
[[nodiscard]] std::optional<std::vector<Match>> matches_of(const Tree& tree, std::string_view query);

}  // namespace ez::languages
