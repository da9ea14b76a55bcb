// A query in the part of Cypher that docs/formats/knowledge.md states. Names are resolved: each variable,
// column and aggregate has a slot of its own in the row.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/value.h"

namespace ez::knowledge::cypher {

struct Expr {
  enum Kind {
    kConstant,  // value; a parameter is one too
    kVariable,  // slot
    kProperty,  // operand.name
    kHasLabel,  // operand:name
    kList,
    kMap,        // value has the keys of the operands
    kIndex,      // list[index]
    kSlice,      // list[from..to]
    kUnary,      // name: not, -, is null
    kBinary,     // name: the operator in lower case
    kCase,       // conditions and their results, then the default
    kFunction,   // name
    kAggregate,  // name, slot; value: whether DISTINCT
    kEach,       // slot IN list WHERE condition | result; name: a quantifier, or empty
  };
  Kind kind = kConstant;
  std::string name{};
  std::vector<Expr> operands{};
  Value value{};
  std::size_t slot = 0;
  std::size_t height = 0;
};

inline constexpr std::int64_t kAnyLength = INT32_MAX;

// A node or a relation of a pattern.
struct Element {
  enum Direction { kEither, kRight, kLeft };
  std::size_t slot = 0;
  bool bound = false;                // by an earlier clause
  std::vector<std::string> names{};  // labels, all of them; types, any of them
  Expr properties{Expr::kMap, "", {}, Value::List{}};
  Direction direction = kEither;
  bool repeated = false;  // it stands for a list of relations
  std::int64_t least = 1;
  std::int64_t most = 1;
};
using Pattern = std::vector<Element>;  // nodes and relations in turn

struct Column {
  std::string name;
  Expr expr;
  std::size_t slot = 0;
  bool aggregates = false;
};

struct SortKey {
  Expr expr;
  bool descending = false;
};

struct Clause {
  enum Kind { kMatch, kOptionalMatch, kUnwind, kWith, kReturn };
  Kind kind = kMatch;
  std::vector<Pattern> patterns;
  std::vector<Column> columns;  // UNWIND has one
  std::vector<Expr> aggregates;
  bool distinct = false;
  std::vector<SortKey> order;
  std::optional<Expr> skip, limit, where;
};

struct Query {
  std::vector<Clause> clauses;  // the last is RETURN
  std::size_t slots = 0;
};

// Errors: CYPHER_INVALID, CYPHER_UNSUPPORTED, each with line and column.
[[nodiscard]] Result<Query> parse_query(std::string_view source, const Value& parameters);

}  // namespace ez::knowledge::cypher
