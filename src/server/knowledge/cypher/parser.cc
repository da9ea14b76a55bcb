#include "knowledge/cypher/parser.h"

#include <algorithm>
#include <utility>

namespace ez::knowledge::cypher {
namespace {

constexpr std::size_t kMaxQueryTokens = 2'000;
constexpr std::size_t kMaxQuerySlots = 128;

bool uses_slots_from(const Expr& expr, std::size_t first) {
  if (expr.kind == Expr::kVariable) return expr.slot >= first;
  return std::any_of(expr.operands.begin(), expr.operands.end(),
                     [first](const Expr& operand) { return uses_slots_from(operand, first); });
}

bool same_expression(const Expr& a, const Expr& b) {
  return a.kind == b.kind && a.name == b.name && a.value == b.value && a.slot == b.slot &&
         std::equal(a.operands.begin(), a.operands.end(), b.operands.begin(), b.operands.end(),
                    same_expression);
}

// Whether it has one value for all rows of a group.
bool is_grouped(const Expr& expr, const Clause& clause, std::size_t first_slot) {
  if (expr.kind == Expr::kAggregate) return true;
  for (const Column& column : clause.columns) {
    if (!column.aggregates && same_expression(column.expr, expr)) return true;
  }
  if (expr.kind == Expr::kVariable) return expr.slot >= first_slot;
  return std::all_of(expr.operands.begin(), expr.operands.end(),
                     [&](const Expr& operand) { return is_grouped(operand, clause, first_slot); });
}

}  // namespace

const Token& Parser::peek(std::size_t ahead) const {
  return error_ || at_ + ahead >= tokens_.size() ? tokens_.back() : tokens_[at_ + ahead];
}

const Token& Parser::advance() {
  const Token& token = peek();
  if (token.kind != Token::kEnd) ++at_;
  return token;
}

bool Parser::take(std::string_view wanted) {
  if (!peek().is(wanted)) return false;
  advance();
  return true;
}

void Parser::expect(std::string_view wanted) {
  if (!take(wanted)) unexpected("`" + std::string(wanted) + "`");
}

std::string Parser::name() {
  if (!peek().is_name() || peek().text.empty()) unexpected("a name");
  // Neo4j reads escapes before it looks for the end of a name.
  if (peek().text.find_first_of("\\`") != std::string::npos) refuse("a name with a backslash or a backtick");
  return advance().text;
}

void Parser::fail(std::string_view what, Code code) {
  if (!error_) error_ = Error(code, what).in(position_text(source_, peek().begin));
}

void Parser::refuse(const std::string& what) {
  fail(what + " is outside the part of Cypher that ez runs itself", Code::CypherUnsupported);
}

void Parser::unexpected(const std::string& wanted) {
  for (const char* writing : {"create", "merge", "set", "delete", "detach", "remove", "foreach", "drop"}) {
    if (peek().is(writing))
      fail(peek().text + " writes; that takes Neo4j and --write", Code::CypherUnsupported);
  }
  for (const char* other :
       {"call", "union", "load", "show", "use", "using", "explain", "profile", "=~", "&"}) {
    if (peek().is(other)) refuse(peek().text);
  }
  fail("expected " + wanted + ", found " +
       (peek().kind == Token::kEnd ? "the end" : "`" + peek().text + "`"));
}

std::size_t Parser::new_slot(Holds holds) {
  if (slots_.size() == kMaxQuerySlots) refuse("a query with more than 128 variables");
  slots_.push_back(holds);
  return slots_.size() - 1;
}

Result<Query> Parser::query() {
  if (tokens_.size() > kMaxQueryTokens) refuse("a query of more than 2000 tokens");
  Query out;
  while (!error_ && (out.clauses.empty() || out.clauses.back().kind != Clause::kReturn))
    out.clauses.push_back(clause());
  take(";");
  if (peek().kind != Token::kEnd) unexpected("the end");
  if (error_) return *error_;
  out.slots = slots_.size();
  return out;
}

Clause Parser::clause() {
  Clause out;
  first_slot_ = slots_.size();
  if (peek().is("match") || peek().is("optional")) {
    match(out);
  } else if (take("unwind")) {
    unwind(out);
  } else if (peek().is("with") || peek().is("return")) {
    projection(out);
  } else {
    unexpected("MATCH, UNWIND, WITH or RETURN");
  }
  return out;
}

void Parser::match(Clause& out) {
  if (take("optional")) out.kind = Clause::kOptionalMatch;
  expect("match");
  do {
    if (peek().is_name() && peek(1).is("=")) refuse("a named path");
    if (peek().is_name() && peek(1).is("(")) refuse(peek().text + "()");
    Pattern pattern{node(out)};
    while (peek().is("-") || peek().is("<")) {
      pattern.push_back(relation(out));
      pattern.push_back(node(out));
    }
    out.patterns.push_back(std::move(pattern));
  } while (take(","));
  where(out);
}

Element Parser::node(Clause& out) {
  Element element;
  if (peek().is("{") || peek().is("+") || peek(1).is("(")) refuse("a quantified pattern");
  expect("(");
  bind(element, peek().is_name() ? name() : "", Holds::kNode);
  while (take(":")) element.names.push_back(name());
  if (peek().is("|")) refuse("a label expression");
  properties(element, out);
  expect(")");
  return element;
}

Element Parser::relation(Clause& out) {
  Element element;
  const bool left = take("<");
  expect("-");
  if (take("[")) {
    const std::string variable = peek().is_name() ? name() : "";
    for (bool more = take(":"); more; more = take("|")) {
      take(":");
      const std::string type = name();
      if (std::count(element.names.begin(), element.names.end(), type) == 0) element.names.push_back(type);
    }
    if (take("*")) length(element);
    bind(element, variable, element.repeated ? Holds::kOther : Holds::kRelation);
    properties(element, out);
    expect("]");
  } else {
    bind(element, "", Holds::kRelation);
  }
  expect("-");
  if (take(">") != left) element.direction = left ? Element::kLeft : Element::kRight;
  return element;
}

void Parser::length(Element& element) {
  const auto bound_or = [this](std::int64_t fallback) {
    if (peek().kind != Token::kNumber) return fallback;
    const Value given = number(false).value;
    if (!given.is_int()) fail("the length of a path is a whole number");
    return given.is_int() ? std::min(given.as_int(), kAnyLength) : fallback;
  };
  const bool has_least = peek().kind == Token::kNumber;
  element.repeated = true;
  element.least = bound_or(1);
  element.most = take("..") || !has_least ? bound_or(kAnyLength) : element.least;
}

void Parser::bind(Element& element, const std::string& variable, Holds holds) {
  const auto known = scope_.find(variable);
  if (known == scope_.end()) {
    element.slot = new_slot(holds);
    if (!variable.empty()) scope_[variable] = element.slot;
    return;
  }
  element.slot = known->second;
  element.bound = element.slot < first_slot_;
  const Holds held = slots_[element.slot];
  if ((held != holds && held != Holds::kAnything) || (holds != Holds::kNode && !element.bound))
    fail("`" + variable + "` stands for something else already");
  if (element.repeated) refuse("a given list of relations in a pattern");
}

void Parser::properties(Element& element, Clause& out) {
  if (take("{")) {
    Expr given = map();
    if (!uses_slots_from(given, first_slot_)) {
      element.properties = std::move(given);
    } else if (element.repeated) {
      refuse("a property of a path that depends on the same MATCH");
    } else {
      // What it is compared with may be found later than the element itself.
      const Expr variable{Expr::kVariable, "", {}, {}, element.slot};
      for (std::size_t i = 0; i < given.operands.size(); ++i) {
        const Expr property = make(Expr::kProperty, given.value.as_list()[i].as_string(), {variable});
        add_condition(out, make(Expr::kBinary, "=", {property, given.operands[i]}));
      }
    }
  }
  if (peek().is("where")) refuse("WHERE inside a pattern");
}

void Parser::where(Clause& out) {
  if (take("where")) add_condition(out, expression());
}

void Parser::add_condition(Clause& out, Expr condition) {
  out.where = out.where ? make(Expr::kBinary, "and", {*out.where, condition}) : std::move(condition);
}

void Parser::unwind(Clause& out) {
  out.kind = Clause::kUnwind;
  Expr list = expression();
  expect("as");
  out.columns.push_back({name(), std::move(list), new_slot()});
  if (!scope_.emplace(out.columns[0].name, out.columns[0].slot).second)
    fail("`" + out.columns[0].name + "` stands for something else already");
}

Column Parser::column(const Clause& of) {
  const Token& first = peek();
  const std::size_t aggregates_before = of.aggregates.size();
  Column out{"", expression()};
  out.aggregates = of.aggregates.size() > aggregates_before;
  const bool variable = out.expr.kind == Expr::kVariable;
  if (take("as")) {
    out.name = name();
  } else if (variable && first.is_name()) {
    out.name = first.text;
  } else if (of.kind == Clause::kWith) {
    unexpected("AS and a name");
  } else if (!error_) {
    out.name = source_.substr(first.begin, tokens_[at_ - 1].end - first.begin);
  }
  const bool plain = out.expr.kind == Expr::kList || out.expr.kind == Expr::kMap ||
                     (out.expr.kind == Expr::kConstant && !out.expr.value.is_null());
  const Holds holds = plain ? Holds::kOther : Holds::kAnything;
  out.slot = new_slot(variable ? slots_[out.expr.slot] : holds);
  return out;
}

void Parser::projection(Clause& out) {
  out.kind = advance().is("with") ? Clause::kWith : Clause::kReturn;
  out.distinct = take("distinct");
  const bool all = take("*");
  if (all) {
    for (const auto& [variable, slot] : scope_)
      out.columns.push_back({variable, {Expr::kVariable, "", {}, {}, slot}, new_slot(slots_[slot])});
  }
  aggregates_ = &out.aggregates;
  for (bool more = !all || take(","); more; more = take(",")) out.columns.push_back(column(out));
  if (out.columns.empty()) fail("there is no variable that * could stand for");
  Scope projected;
  for (const Column& made : out.columns) {
    if (!projected.emplace(made.name, made.slot).second) fail("two columns are named `" + made.name + "`");
    if (!is_grouped(made.expr, out, first_slot_))
      fail("`" + made.name + "` uses what is no key of its group");
    scope_[made.name] = made.slot;
  }
  if (out.aggregates.empty()) aggregates_ = nullptr;
  const bool groups = out.distinct || !out.aggregates.empty();
  if (take("order")) {
    expect("by");
    do {
      out.order.push_back({expression(), take("desc") || take("descending")});
      if (!out.order.back().descending && !take("asc")) take("ascending");
      if (groups && !is_grouped(out.order.back().expr, out, first_slot_))
        fail("after DISTINCT or an aggregate, ORDER BY sees the columns only");
    } while (take(","));
  }
  aggregates_ = nullptr;
  out.skip = row_count("skip");
  out.limit = row_count("limit");
  if (out.kind == Clause::kWith) where(out);
  if (groups && out.where && !is_grouped(*out.where, out, first_slot_))
    fail("after DISTINCT or an aggregate, WHERE sees the columns only");
  scope_ = std::move(projected);
}

std::optional<Expr> Parser::row_count(std::string_view keyword) {
  if (!take(keyword)) return std::nullopt;
  Scope outer = std::exchange(scope_, {});
  Expr count = expression();
  scope_ = std::move(outer);
  return count;
}

Result<Query> parse_query(std::string_view source, const Value& parameters) {
  EZ_ASSIGN(auto tokens, tokenize(source));
  return Parser(source, std::move(tokens), parameters).query();
}

}  // namespace ez::knowledge::cypher
