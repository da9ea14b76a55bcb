// The patterns of a query: tree-sitter's notation without quantifiers and groups of siblings. Pure.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "languages/syntax/query.h"

namespace re2 {
class RE2;
}

namespace ez::languages {

// What one node has to be.
struct NodePattern {
  std::vector<bool> symbols;  // by Node::symbol: whether it may be of that kind
  std::string field;
  std::vector<std::string> absent_fields;
  std::vector<std::string> captures;
  std::vector<NodePattern> alternatives;
  std::vector<NodePattern> children;
  bool is_next = false;  // no named sibling is passed over before it
  bool is_last = false;  // none follows it
};

struct QueryPredicate {
  bool negated = false;
  std::vector<std::string> captures;  // the first is tested; a second is compared with it
  std::vector<std::string> words;
  std::shared_ptr<const re2::RE2> pattern;

  [[nodiscard]] bool holds(const Match& match) const;
};

struct QueryPattern {
  NodePattern root;
  std::vector<QueryPredicate> predicates;
};

// `query`: as for matches_of().
[[nodiscard]] std::string query_text(const Syntax& syntax, std::string_view query);
// An invalid text is a broken invariant.
[[nodiscard]] std::vector<QueryPattern> patterns_of(const Syntax& syntax, std::string_view text);

}  // namespace ez::languages
