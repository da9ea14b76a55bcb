#include "project/ci/expressions.h"
#include <algorithm>
#include "base/ascii.h"
#include "base/json.h"
#include "base/re2_text.h"
#include "base/value_members.h"
#include "languages/commands.h"
#include "languages/foreign_yaml.h"
#include "languages/text.h"
#include "project/ci/jobs.h"

namespace ez::project {
namespace {

using languages::contains;
using languages::is_listed;
using languages::scalar_text;

constexpr std::size_t kMaxExpressionTokens = 300;  // also bounds the recursion

bool is_undecided(const Value& value) {
  return contains(scalar_text(value), kCiUnknown) || scalar_text(value).starts_with("${");
}
bool is_falsy(const Value& value) { return value.is_null() || value == Value(false) || value == Value(""); }

Value function_value(const std::string& name, Value::List arguments) {
  if (is_listed("success always failure cancelled", name)) return is_listed("success always", name);
  if (arguments.empty() || std::ranges::any_of(arguments, is_undecided)) return kCiUnknown;
  const std::string first = scalar_text(arguments[0]), last = lower(scalar_text(arguments.back()));
  if (name == "startswith") return lower(first).starts_with(last);
  if (name == "endswith") return lower(first).ends_with(last);
  if (name == "contains" && arguments[0].is_list())
    return std::ranges::count(arguments[0].as_list(), arguments.back()) > 0;
  if (name == "contains") return contains(lower(first), last);
  if (name == "format") {
    return languages::fill_between(first, "{", "}", [&](const std::string& digit) {
      const std::size_t index = digit.size() == 1 && is_digit(digit[0])
                                    ? static_cast<std::size_t>(digit[0] - '0') + 1
                                    : arguments.size();
      return index < arguments.size() ? scalar_text(arguments[index]) : std::string(kCiUnknown);
    });
  }
  if (name != "fromjson") return kCiUnknown;
  const Result<Value> parsed = parse_json(first);
  return parsed.ok() ? *parsed : Value(kCiUnknown);
}

class ActionsExpression {
 public:
  ActionsExpression(std::string_view text, const Value& contexts) : contexts_(contexts) {
    static const RE2 kToken(R"(('(?:[^']|'')*'|\d[\d.]*|[\w-]+|&&|\|\||[=!<>]=|\S))");
    re2::StringPiece rest = re2_text(text);
    for (std::string token; RE2::FindAndConsume(&rest, kToken, &token);) tokens_.push_back(token);
  }

  Value value() {
    if (tokens_.size() > kMaxExpressionTokens) return kCiUnknown;
    const Value result = either();
    return at_ == tokens_.size() ? result : Value(kCiUnknown);
  }

 private:
  std::string next() { return at_ < tokens_.size() ? tokens_[at_++] : ""; }

  bool take(std::string_view any) {
    const bool found = at_ < tokens_.size() && is_listed(any, tokens_[at_]);
    if (found) ++at_;
    return found;
  }

  // A secret or an unknown value gives way to its default, as in the pull request of a fork.
  Value either() {
    Value left = both();
    while (take("||")) {
      const Value right = both();
      if (is_falsy(left) || left == Value(kCiSecret) ||
          (is_undecided(left) && right != Value(false) && !right.is_null()))
        left = right;
    }
    return left;
  }

  Value both() {
    Value left = comparison();
    while (take("&&")) {
      const Value right = comparison();
      if (!is_falsy(left) && (!is_undecided(left) || is_falsy(right))) left = right;
    }
    return left;
  }

  Value comparison() {
    Value left = operand();
    if (!take("== != < > <= >=")) return left;
    const std::string sign = tokens_[at_ - 1];
    const Value right = operand();
    if (is_undecided(left) || is_undecided(right) || !is_listed("== !=", sign)) return kCiUnknown;
    return ((is_falsy(left) && is_falsy(right)) || lower(scalar_text(left)) == lower(scalar_text(right))) ==
           (sign == "==");
  }

  Value operand() {
    const std::string token = next();
    if (token.empty()) return kCiUnknown;
    if (token == "!") {
      const Value inner = operand();
      return is_undecided(inner) ? inner : Value(is_falsy(inner));
    }
    if (token == "(") {
      const Value inner = either();
      return take(")") ? inner : Value(kCiUnknown);
    }
    if (token[0] == '\'') return token.substr(1, token.size() - 2);
    if (is_digit(token[0])) return token;
    if (is_listed("true false null", token)) return token == "null" ? Value() : Value(token == "true");
    if (!take("(")) return member_of(member_at(contexts_, token), is_listed("matrix inputs", token));
    Value::List arguments;
    while (at_ < tokens_.size() && !take(")")) {
      arguments.push_back(either());
      take(",");
    }
    return member_of(function_value(lower(token), std::move(arguments)), true);
  }

  Value member_of(Value found, bool is_complete) {
    while (take(". [")) {
      const bool is_index = tokens_[at_ - 1] == "[";
      const std::string key = is_index ? scalar_text(either()) : next();
      if (is_index) take("]");
      if (!found.is_string()) found = Value(member_at(found, key));
    }
    return found.is_null() && !is_complete ? Value(kCiUnknown) : found;
  }

  const Value& contexts_;
  std::vector<std::string> tokens_;
  std::size_t at_ = 0;
};

}  // namespace

Value resolve_expressions(const Value& value, const Value& contexts) {
  if (value.is_list()) {
    Value::List items = value.as_list();
    for (Value& item : items) item = resolve_expressions(item, contexts);
    return items;
  }
  if (value.is_map()) {
    Value::Map members = value.as_map();
    for (auto& member : members) member.second = resolve_expressions(member.second, contexts);
    return members;
  }
  if (!value.is_string()) return value;
  const std::string_view text = strip(value.as_string());
  if (text.starts_with("${{") && text.find("}}") == text.size() - 2)
    return ActionsExpression(text.substr(3, text.size() - 5), contexts).value();
  return languages::fill_between(text, "${{", "}}", [&](const std::string& inner) {
    return scalar_text(ActionsExpression(inner, contexts).value());
  });
}

bool condition_may_hold(const Value& condition, const Value& contexts) {
  const std::string text = scalar_text(condition);
  return text.empty() ||
         !is_falsy(resolve_expressions(contains(text, "${{") ? text : "${{" + text + "}}", contexts));
}

}  // namespace ez::project
