// Expressions, by precedence climbing.
#include <algorithm>
#include <charconv>
#include <utility>

#include "base/ascii.h"
#include "base/json.h"
#include "knowledge/cypher/functions.h"
#include "knowledge/cypher/parser.h"

namespace ez::knowledge::cypher {
namespace {

constexpr std::size_t kMaxExpressionDepth = 48;
constexpr std::size_t kMaxRepeatedHeight = 3;  // of an operand that is copied, so that copies cannot multiply
constexpr int kNotPower = 4;
constexpr int kComparisonPower = 5;
constexpr int kSignPower = 10;

// How tightly an infix operator binds; -1: it is none.
int binding_power(const Token& token) {
  constexpr std::pair<std::string_view, int> kPowers[] = {
      {"or", 1}, {"xor", 2}, {"and", 3}, {"=", 5},  {"<>", 5},     {"<", 5},    {"<=", 5},
      {">", 5},  {">=", 5},  {"is", 6},  {"in", 6}, {"starts", 6}, {"ends", 6}, {"contains", 6},
      {"+", 7},  {"-", 7},   {"*", 8},   {"/", 8},  {"%", 8},      {"^", 9}};
  for (const auto& [text, power] : kPowers) {
    if (token.is(text)) return power;
  }
  return -1;
}

Expr constant_of(Value value) { return {Expr::kConstant, "", {}, std::move(value)}; }

}  // namespace

Expr Parser::make(Expr::Kind kind, std::string text, std::vector<Expr> operands) {
  Expr out{kind, std::move(text), std::move(operands)};
  for (const Expr& operand : out.operands) out.height = std::max(out.height, operand.height + 1);
  if (out.height > kMaxExpressionDepth) refuse("an expression of more than 48 levels");
  return out;
}

Expr Parser::expression(int least_power) {
  if (++depth_ > kMaxExpressionDepth) refuse("an expression of more than 48 levels");
  Expr left = prefixed(least_power);
  while (binding_power(peek()) >= least_power) left = infix(std::move(left), binding_power(peek()));
  --depth_;
  return left;
}

Expr Parser::prefixed(int least_power) {
  if (least_power <= kNotPower && take("not")) return make(Expr::kUnary, "not", {expression(kNotPower)});
  if (take("+")) return expression(kSignPower);
  if (!take("-")) return suffixed(atom());
  return peek().kind == Token::kNumber ? number(true) : make(Expr::kUnary, "-", {expression(kSignPower)});
}

Expr Parser::infix(Expr left, int power) {
  std::string text = lower(advance().text);
  if (text == "is") {
    const bool negated = take("not");
    expect("null");
    Expr test = make(Expr::kUnary, "is null", {std::move(left)});
    return negated ? make(Expr::kUnary, "not", {std::move(test)}) : test;
  }
  if (text == "starts" || text == "ends") {
    expect("with");
    text += " with";
  }
  Expr right = expression(power + 1);
  Expr whole = make(Expr::kBinary, text, {std::move(left), right});
  while (power == kComparisonPower && binding_power(peek()) == power) {  // a < b < c
    if (right.height > kMaxRepeatedHeight) refuse("a chain of comparisons with so long a middle");
    text = advance().text;
    const Expr link = make(Expr::kBinary, text, {right, expression(power + 1)});
    right = link.operands[1];
    whole = make(Expr::kBinary, "and", {std::move(whole), link});
  }
  return whole;
}

Expr Parser::suffixed(Expr operand) {
  while (peek().is(".") || peek().is("["))
    operand = advance().is(".") ? make(Expr::kProperty, name(), {operand}) : subscript(operand);
  if (take(":")) {
    operand = make(Expr::kHasLabel, name(), {operand});
    if (peek().is(":")) refuse("a test for several labels");
  }
  return operand;
}

Expr Parser::subscript(Expr list) {
  std::vector<Expr> operands{std::move(list), peek().is("..") ? constant_of(0) : expression()};
  const bool slice = take("..");
  if (slice) operands.push_back(peek().is("]") ? constant_of(kAnyLength) : expression());
  expect("]");
  return make(slice ? Expr::kSlice : Expr::kIndex, "", std::move(operands));
}

bool Parser::at_pattern() const {
  std::size_t ahead = 1;
  for (int open = 1; open > 0 && peek(ahead).kind != Token::kEnd; ++ahead)
    open += static_cast<int>(peek(ahead).is("(")) - static_cast<int>(peek(ahead).is(")"));
  if (peek(ahead).is("<")) ++ahead;
  return peek(ahead).is("-") && (peek(ahead + 1).is("-") || peek(ahead + 1).is("["));
}

Expr Parser::atom() {
  if (peek().kind == Token::kNumber) return number(false);
  if (peek().kind == Token::kString) return constant_of(advance().text);
  if (peek().is_name()) return word();
  if (take("{")) return map();
  if (take("$")) {
    const Value* given = parameters_.find(peek().text);
    if (given == nullptr) fail("the parameter `" + peek().text + "` is not given");
    advance();
    return constant_of(given == nullptr ? Value() : *given);
  }
  if (take("[")) {
    const bool named = peek().is_name() && !peek().is("null") && !peek().is("true") && !peek().is("false");
    if (named && !scope_.contains(peek().text) && peek(1).is("=")) refuse("a pattern comprehension");
    return named && peek(1).is("in") ? each("") : make(Expr::kList, "", operands_until("]"));
  }
  if (peek().is("(") && at_pattern()) refuse("a pattern in an expression (use OPTIONAL MATCH)");
  if (!take("(")) {
    unexpected("an expression");
    return {};
  }
  Expr inner = expression();
  expect(")");
  return inner;
}

Expr Parser::number(bool negative) {
  std::string text = peek().text;
  int base = 10;
  if (text.starts_with("0x") || text.starts_with("0o")) {
    base = text[1] == 'x' ? 16 : 8;
    text = text.substr(2);
  }
  text = std::string(negative ? "-" : "") + (text.starts_with('.') ? "0" : "") + text;
  Value value;
  if (base == 10 && text.find_first_of(".eE") != std::string::npos) {
    if (const auto real = parse_double(text)) value = *real;
  } else {
    std::int64_t whole = 0;
    const auto read = std::from_chars(text.data(), text.data() + text.size(), whole, base);
    if (read.ec == std::errc() && read.ptr == text.data() + text.size()) value = whole;
  }
  if (value.is_null()) fail("`" + peek().text + "` is no number, or too large");
  advance();
  return constant_of(value);
}

Expr Parser::word() {
  if (take("null")) return {};
  if (peek().is("true") || peek().is("false")) return constant_of(advance().is("true"));
  if (take("case")) return cases();
  if (peek(1).is("{")) refuse(peek().text + " {…}");
  std::string dotted = peek().text;
  std::size_t ahead = 1;
  for (; peek(ahead).is("."); ahead += 2) dotted += "." + peek(ahead + 1).text;
  if (peek(ahead).is("(")) {
    at_ += ahead + 1;
    return call(lower(dotted));
  }
  const auto known = scope_.find(peek().text);
  if (known == scope_.end()) {
    fail("the variable `" + peek().text + "` is not defined");
    return {};
  }
  advance();
  return {Expr::kVariable, "", {}, {}, known->second};
}

Expr Parser::call(const std::string& function) {
  for (const char* quantifier : {"all", "any", "none", "single"}) {
    if (function == quantifier) return each(function);
  }
  for (const char* known : {"count", "sum", "avg", "min", "max", "collect"}) {
    if (function == known) return aggregate(function);
  }
  const Function* found = find_function(function);
  if (found == nullptr) {
    refuse("the function " + function + "()");
    return {};
  }
  Expr out = make(Expr::kFunction, function, operands_until(")"));
  if (out.operands.size() < found->least || out.operands.size() > found->takes.size())
    fail(function + "() does not take " + std::to_string(out.operands.size()) + " arguments");
  for (const Expr& operand : out.operands) {
    if (function == "similarity" && operand.kind != Expr::kVariable) fail("similarity() takes two variables");
  }
  return out;
}

Expr Parser::aggregate(const std::string& function) {
  std::vector<Expr>* const collected = std::exchange(aggregates_, nullptr);
  if (collected == nullptr) fail(function + "() cannot stand here; give it a name in WITH");
  const bool distinct = take("distinct");
  const bool rows = function == "count" && !distinct && take("*");
  Expr out = make(Expr::kAggregate, function, {rows ? constant_of(1) : expression()});
  expect(")");
  out.value = distinct;
  out.slot = new_slot();
  if (collected != nullptr) collected->push_back(out);
  aggregates_ = collected;
  return out;
}

Expr Parser::each(const std::string& quantifier) {
  const std::string variable = name();
  expect("in");
  std::vector<Expr> operands{expression()};
  std::vector<Expr>* const collected = std::exchange(aggregates_, nullptr);
  const Scope outer = scope_;
  const Expr item{Expr::kVariable, "", {}, {}, new_slot()};
  scope_[variable] = item.slot;
  if (!quantifier.empty() && !peek().is("where")) unexpected("WHERE");
  operands.push_back(take("where") ? expression() : constant_of(true));
  operands.push_back(quantifier.empty() && take("|") ? expression() : item);
  expect(quantifier.empty() ? "]" : ")");
  scope_ = outer;
  aggregates_ = collected;
  Expr out = make(Expr::kEach, quantifier, std::move(operands));
  out.slot = item.slot;
  return out;
}

Expr Parser::map() {
  Value::List keys;
  std::vector<Expr> operands;
  for (bool more = !peek().is("}"); more; more = take(",")) {
    keys.emplace_back(name());
    expect(":");
    operands.push_back(expression());
  }
  expect("}");
  Expr out = make(Expr::kMap, "", std::move(operands));
  out.value = std::move(keys);
  return out;
}

Expr Parser::cases() {
  const bool compares = !peek().is("when");
  const Expr subject = compares ? expression() : Expr();
  if (subject.height > kMaxRepeatedHeight - 1) refuse("CASE with so long a subject (name it in WITH)");
  std::vector<Expr> operands;
  expect("when");
  do {
    operands.push_back(compares ? make(Expr::kBinary, "=", {subject, expression()}) : expression());
    expect("then");
    operands.push_back(expression());
  } while (take("when"));
  operands.push_back(take("else") ? expression() : Expr());
  expect("end");
  Expr out = make(Expr::kCase, "", std::move(operands));
  out.height = std::max(out.height, kMaxRepeatedHeight);
  return out;
}

std::vector<Expr> Parser::operands_until(std::string_view closer) {
  std::vector<Expr> operands;
  for (bool more = !peek().is(closer); more; more = take(",")) operands.push_back(expression());
  expect(closer);
  return operands;
}

}  // namespace ez::knowledge::cypher
