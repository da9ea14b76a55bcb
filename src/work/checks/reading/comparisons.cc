#include "checks/reading/comparisons.h"

#include <re2/re2.h>

#include <algorithm>

#include "base/ascii.h"
#include "base/re2_text.h"
#include "checks/reading/check_text.h"
#include "checks/reading/word_set.h"

namespace ez::agents::checks {
namespace {

using AssertionTokens = std::vector<std::string>;

// Any other comparison is the name of its matcher. The earlier form passes too, so directions do not matter.
constexpr std::string_view kEquality = "==", kInequality = "!=", kStrictOrder = "<",
                           kOrderOrEquality = "<=", kMembership = "<in>", kRaising = "<raises>";

struct ChangedAssertions {
  std::multiset<std::string> comparisons;
  std::ptrdiff_t alternatives = 0;
  std::string text;  // in lower case
};

AssertionTokens tokens_of_assertion(std::string_view text) {
  static const RE2 kToken(R"re(("(?:[^"\\]|\\.)*"|\w+|[=!]==?|<<|>>|[<>]=|[=-]>|\|\||&&|\S))re", RE2::Latin1);
  AssertionTokens tokens;
  re2::StringPiece rest = re2_text(text);
  for (std::string token; RE2::FindAndConsume(&rest, kToken, &token);) tokens.push_back(token);
  return tokens;
}

// Of the functions of xUnit, Jest, chai, node:assert, testify, AssertJ, googletest and their like. Empty: it
// tests only whether a value is true.
std::string comparison_of_matcher(const std::string& name, bool& is_negated) {
  static const RE2 kWord("([A-Z]?[a-z]+|[A-Z]+)");
  static const RE2 kNegates("not|refute|false|falsy");
  static const RE2 kFiller(
      "xcta?|s?sert|assert|expect|require|check|should|must|that|to|be|is|true|truthy|ok|"
      "deep|strict|than|or");
  static const RE2 kEquals(
      "(?:list|dict|set|tuple|sequence|multiline|array)?(?:equals?|eq)|same|none|null|nil");
  static const RE2 kOrders("less|greater|lt|gt"), kOrdersOrEquals("(?:less|greater)equal|le|ge");
  static const RE2 kContains("in|contains?|includes?"), kRaises("raises|throws?(?:error)?");
  std::string rest;
  bool says_is = false;
  re2::StringPiece words = re2_text(name);
  for (std::string word; RE2::FindAndConsume(&words, kWord, &word);) {
    word = lower(word);
    const bool negates = RE2::FullMatch(word, kNegates);
    is_negated = is_negated != negates;
    if (word != "not") says_is = word == "be" || word == "is";
    if (!negates && !RE2::FullMatch(word, kFiller)) rest += word;
  }
  return std::string((rest.empty() && says_is) || RE2::FullMatch(rest, kEquals) ? kEquality
                     : rest == "ne"                                             ? kInequality
                     : RE2::FullMatch(rest, kOrders)                            ? kStrictOrder
                     : RE2::FullMatch(rest, kOrdersOrEquals)                    ? kOrderOrEquality
                     : RE2::FullMatch(rest, kContains)                          ? kMembership
                     : RE2::FullMatch(rest, kRaises)                            ? kRaising
                                                                                : std::string_view(rest));
}

// The matchers that are called outside of all brackets.
std::vector<std::string> named_comparisons(const AssertionTokens& tokens, bool& is_negated) {
  static const RE2 kBegins("^_?(?:(?i:(?:xct)?assert|expect|require|check|should|must|refute)|raises$)");
  static const RE2 kInChain("^(?:to|is|has|contains)(?:[A-Z_]|$)");
  std::vector<std::string> found;
  int depth = 0;
  bool has_begun = false, is_called = false;
  for (std::size_t at = 0; at + 1 < tokens.size(); ++at) {
    const std::string& token = tokens[at];
    depth += contains("([{", token) ? 1 : contains(")]}", token) ? -1 : 0;
    if (depth != 0 || !is_word_byte(token[0])) continue;
    const bool begins = RE2::PartialMatch(token, kBegins);
    const bool is_member = has_begun && tokens[at - 1] == ".";
    if (is_member && token == "not") is_negated = !is_negated;
    has_begun = has_begun || begins;
    // After the keyword `assert`, calls are operands.
    if (begins && is_word_byte(tokens[at + 1][0])) return found;
    if (tokens[at + 1] != "(" && tokens[at + 1] != "!") continue;
    const bool continues_chain =
        is_member && (!is_called || RE2::PartialMatch(token, kInChain) || (at > 1 && tokens[at - 2] != ")"));
    if (!begins && !continues_chain) continue;
    is_called = true;
    if (std::string one = comparison_of_matcher(token, is_negated); !one.empty())
      found.push_back(std::move(one));
  }
  return found;
}

std::vector<std::string> operator_comparisons(const AssertionTokens& tokens, bool& is_negated) {
  std::vector<std::string> found;
  for (std::size_t at = 0; at + 1 < tokens.size(); ++at) {
    const std::string &token = tokens[at], &next = tokens[at + 1];
    if (token == "is" && next == "not") {
      found.emplace_back(kInequality);
      ++at;
    } else if (token == "not" && next != "in" && next != ".") {
      is_negated = !is_negated;
    } else if (token == "is" || token.starts_with("==")) {
      found.emplace_back(kEquality);
    } else if (token.starts_with("!=")) {
      found.emplace_back(kInequality);
    } else if (token == "<" || token == ">") {
      found.emplace_back(kStrictOrder);
    } else if (token == "<=" || token == ">=") {
      found.emplace_back(kOrderOrEquality);
    } else if (token == "in") {
      found.emplace_back(kMembership);
    }
  }
  return found;
}

std::string negated_comparison(const std::string& comparison) {
  for (const auto& [one, other] : {std::pair(kEquality, kInequality), {kStrictOrder, kOrderOrEquality}}) {
    if (comparison == one || comparison == other) return std::string(comparison == one ? other : one);
  }
  return comparison;
}

void add_changed_assertion(const std::string& text, ChangedAssertions& out) {
  static const RE2 kWithTruthValue(R"(==(?:[Tt]rue|[Ff]alse)\)?$)");
  const AssertionTokens tokens = tokens_of_assertion(text);
  const bool is_guard = text.starts_with("fails if ");
  bool is_negated = is_guard;
  std::vector<std::string> found = is_guard ? AssertionTokens() : named_comparisons(tokens, is_negated);
  if (found.empty()) found = operator_comparisons(tokens, is_negated);
  out.alternatives += std::ranges::count(tokens, is_guard ? "and" : "or") +
                      std::ranges::count(tokens, is_guard ? "&&" : "||");
  out.text += lower(text);
  // `x == True` says hardly more than `x`.
  if (found.size() == 1 && RE2::PartialMatch(text, kWithTruthValue)) return;
  for (const std::string& one : found) out.comparisons.insert(is_negated ? negated_comparison(one) : one);
}

ChangedAssertions assertions_not_in(const std::vector<Statement>& own, const std::vector<Statement>& other) {
  std::multiset<std::string_view> same;
  for (const Statement& statement : other) same.insert(statement.text);
  ChangedAssertions changed;
  for (const Statement& statement : own) {
    if (statement.assertion == Assertion::kKnown && same.extract(statement.text).empty())
      add_changed_assertion(statement.text, changed);
  }
  return changed;
}

bool is_stricter_comparison(const std::string& later, const std::string& earlier) {
  return earlier == kInequality || (earlier == kOrderOrEquality && later == kStrictOrder) ||
         (later == kEquality && earlier != kRaising) ||
         (earlier == kRaising && later.starts_with("raises"));  // with a pattern of the message
}

}  // namespace

bool loses_comparison(const std::vector<Statement>& was, const std::vector<Statement>& now) {
  const ChangedAssertions earlier = assertions_not_in(was, now);
  ChangedAssertions later = assertions_not_in(now, was);
  if (earlier.text.empty()) return false;
  if (later.alternatives > earlier.alternatives) return true;
  std::vector<std::string> missing;
  for (const std::string& one : earlier.comparisons) {
    // As `assertIsInstance` becomes `assert isinstance`.
    const bool is_spelled_out = is_letter(one[0]) && contains(later.text, one + "(");
    if (later.comparisons.extract(one).empty() && !is_spelled_out) missing.push_back(one);
  }
  return std::ranges::any_of(missing, [&](const std::string& one) {
    const auto stricter = std::ranges::find_if(
        later.comparisons, [&](const std::string& other) { return is_stricter_comparison(other, one); });
    if (stricter == later.comparisons.end()) return true;
    later.comparisons.erase(stricter);
    return false;
  });
}

}  // namespace ez::agents::checks
