#include "checks/reading/rewritten_tests.h"

#include <re2/re2.h>

#include <algorithm>
#include <cctype>
#include <span>
#include <utility>

#include "base/re2_text.h"
#include "checks/reading/check_text.h"
#include "checks/reading/test_code.h"
#include "checks/reading/word_set.h"

namespace ez::agents::checks {
namespace {

using CodeTokens = std::vector<std::string>;
using TokenRun = std::span<const std::string>;

constexpr std::size_t kMaxAssertionTokens = 400;
constexpr std::size_t kMaxWrittenTests = 300;  // of one file
constexpr std::size_t kMaxTableBytes = 64 * 1024;

void append_tokens(std::string_view text, CodeTokens& out) {
  static const RE2 kToken(R"re(("[^"]*"|-?\d[\w.]*|\w+|\S))re", RE2::Latin1);
  re2::StringPiece rest = re2_text(text);
  for (std::string token; RE2::FindAndConsume(&rest, kToken, &token);) out.push_back(token);
}

CodeTokens code_tokens(std::string_view text) {
  CodeTokens out;
  append_tokens(text, out);
  return out;
}

// `choices` has a blank before and after each.
bool is_one_of(const std::string& token, std::string_view choices) {
  return contains(choices, " " + token + " ");
}

int nesting_of(const std::string& token) {
  return token == "(" || token == "[" || token == "{"   ? 1
         : token == ")" || token == "]" || token == "}" ? -1
                                                        : 0;
}

bool is_constant_token(const std::string& token) {
  return token[0] == '"' || std::isdigit(static_cast<unsigned char>(token[token[0] == '-' ? 1 : 0])) != 0 ||
         is_one_of(token, " true false True False None null nil undefined ");
}

bool is_name_token(const std::string& token) { return is_word_byte(token[0]) && !is_constant_token(token); }

bool is_token_at(TokenRun tokens, std::size_t at, std::string_view token) {
  return at < tokens.size() && tokens[at] == token;
}

// Not a member, and not the name of an argument.
bool is_variable_at(TokenRun tokens, std::size_t at) {
  return is_name_token(tokens[at]) && (at == 0 || tokens[at - 1] != ".") &&
         (!is_token_at(tokens, at + 1, "=") || is_token_at(tokens, at + 2, "="));
}

CodeTokens with_values(const CodeTokens& tokens, const std::map<std::string, CodeTokens>& values) {
  CodeTokens out;
  for (std::size_t at = 0; at < tokens.size(); ++at) {
    const auto value = is_variable_at(tokens, at) ? values.find(tokens[at]) : values.end();
    if (value == values.end() || out.size() + value->second.size() > kMaxAssertionTokens) {
      out.push_back(tokens[at]);
    } else {
      out.insert(out.end(), value->second.begin(), value->second.end());
    }
  }
  return out;
}

// False: it is none.
bool note_assignment(const std::string& statement, std::map<std::string, CodeTokens>& values) {
  static const RE2 kAssigns(R"((?s)(?:\w+ )*(\w+(?:,\w+)*)(?::[\w<>&]*)?=([^=>].*))");
  std::string names, expression;
  if (statement.starts_with("for") || !RE2::FullMatch(statement, kAssigns, &names, &expression)) return false;
  CodeTokens value = with_values(code_tokens(expression), values);
  // A statement has lost the braces at its end.
  for (auto open = std::ranges::count(value, "{") - std::ranges::count(value, "}"); open > 0; --open)
    value.emplace_back("}");
  const std::vector<std::string_view> targets = words_of(names, ",");
  for (std::size_t i = 0; i < targets.size(); ++i) {
    CodeTokens& stored = values[std::string(targets[i])] = value;
    if (targets.size() > 1) stored.push_back("#" + std::to_string(i));
  }
  return true;
}

void append_source(const TestCode& code, TextSpan span, CodeTokens& out) {
  append_tokens(code.without_layout({span.begin, std::min(span.end, span.begin + kMaxTableBytes)}), out);
}

// The variables that are defined at the top of the file.
std::map<std::string, TextSpan> tables_in(const TestCode& code) {
  static const RE2 kDefines(R"(^(?:(?:export|const|let|var|static) )*(\w+)[^=\n]*=)");
  std::map<std::string, TextSpan> out;
  for (const languages::Node* node : code.root().named_children()) {
    if (std::string name; RE2::PartialMatch(re2_text(node->text), kDefines, &name))
      out.emplace(name, TextSpan{node->begin, node->end});
  }
  return out;
}

// Whether one pair of brackets has all these values as items, or as items of its items.
bool has_row_of(const CodeTokens& source, const std::vector<TokenRun>& values) {
  std::map<std::size_t, std::set<std::size_t>> found;  // by the opening bracket: which values
  std::set<std::size_t> rows;
  std::vector<std::size_t> open;
  for (std::size_t at = 0; at < source.size(); ++at) {
    for (std::size_t i = 0; i < values.size() && !open.empty(); ++i) {
      const std::size_t end = at + values[i].size();
      if (end >= source.size() || !std::ranges::equal(values[i], TokenRun(source).subspan(at, end - at)) ||
          !is_one_of(source[at - 1], " ( [ { , : = ") || !is_one_of(source[end], " ) ] } , : "))
        continue;
      rows.insert(open.back());
      found[open.back()].insert(i);
      if (open.size() > 1) found[open[open.size() - 2]].insert(i);
    }
    if (nesting_of(source[at]) > 0) open.push_back(at);
    if (nesting_of(source[at]) < 0 && !open.empty()) open.pop_back();
  }
  return std::ranges::any_of(rows, [&](std::size_t row) { return found[row].size() == values.size(); });
}

std::ptrdiff_t count_exits(const TestCase& test) {
  static const RE2 kLeavesLoop(R"(\b(?:continue|break)$)");
  return count_branches(test.statements) + std::ranges::count_if(test.statements, [](const Statement& one) {
           return RE2::PartialMatch(one.text, kLeavesLoop);
         });
}

}  // namespace

// Compares an earlier assertion with a later one, token by token. The later one may be stricter, and a
// parameter in it may stand for a value that is in a row of its table.
class RewrittenTests::Matcher {
 public:
  Matcher(const Reading& earlier, TokenRun was, const Written& later, TokenRun now,
          std::ptrdiff_t& steps_left)
      : earlier_(earlier), later_(later), was_(was), now_(now), steps_left_(steps_left) {}

  bool matches() {
    if (was_.size() > kMaxAssertionTokens || now_.size() > kMaxAssertionTokens)
      return std::ranges::equal(was_, now_);
    return match_from(0, 0);
  }
  [[nodiscard]] bool needs_row() const { return needs_row_; }

 private:
  bool match_from(std::size_t i, std::size_t j) {
    for (; i < was_.size() && j < now_.size(); ++i, ++j) {
      if (--steps_left_ < 0) return false;
      if (is_variable_at(now_, j) && later_.reading.parameters.contains(now_[j])) return bind(i, j);
      if (was_[i] == ")" && now_[j] != ")") j = after_added_arguments(i, j);
      if (!is_token_at(now_, j, was_[i]) && !is_stricter(i, j)) return false;
    }
    return i == was_.size() && j == now_.size() && has_its_row();
  }

  // The end of `row.input`, without a method that is called on it.
  static std::size_t path_end(TokenRun tokens, std::size_t at) {
    for (++at; at + 1 < tokens.size() && tokens[at] == "." && !is_token_at(tokens, at + 2, "(");) at += 2;
    return at;
  }

  bool bind(std::size_t i, std::size_t j) {
    const std::size_t next = path_end(now_, j);
    const TokenRun path = now_.subspan(j, next - j);
    const auto known =
        std::ranges::find_if(bound_, [&](const auto& one) { return std::ranges::equal(one.first, path); });
    const bool is_known = known != bound_.end();
    const TokenRun known_value = is_known ? known->second : TokenRun();
    int depth = 0;
    for (std::size_t end = i; end < was_.size() && --steps_left_ > 0; ++end) {
      depth += nesting_of(was_[end]);
      if (depth < 0 || (depth == 0 && was_[end] == ",")) break;
      const TokenRun value = was_.subspan(i, end + 1 - i);
      if (depth > 0 || (is_known && !std::ranges::equal(known_value, value))) continue;
      bound_.emplace_back(path, value);
      if (match_from(end + 1, next)) return true;
      bound_.pop_back();
    }
    return false;
  }

  bool has_its_row() {
    std::vector<TokenRun> values;
    for (const auto& [path, value] : bound_) {
      const bool renamed =
          earlier_.parameters.contains(value[0]) && !later_.reading.parameters.contains(value[0]);
      if (!(renamed || path[0] == value[0]) || !std::ranges::equal(path.subspan(1), value.subspan(1)))
        values.push_back(value);
    }
    needs_row_ = !values.empty();
    if (!needs_row_) return true;
    steps_left_ -= std::ssize(later_.source) / 16;
    return later_.reading.is_table && has_row_of(later_.source, values);
  }

  // Under a negation, a stricter comparison accepts more.
  [[nodiscard]] bool is_negated() const { return std::ranges::count(was_, "not") > 0; }

  [[nodiscard]] bool is_stricter(std::size_t i, std::size_t j) const {
    if (j >= now_.size() || is_negated()) return false;
    if (was_[i] == "Exception" && i >= 2 && is_one_of(was_[i - 2], " raises assertRaises assertThrows "))
      return is_name_token(now_[j]) && !is_one_of(now_[j], " BaseException Throwable ");
    return is_one_of(
        was_[i] + ">" + now_[j],
        " toEqual>toStrictEqual equal>strictEqual deepEqual>deepStrictEqual assertEquals>assertEqual ");
  }

  // Skips what only narrows the expected error, or names the row in a failure.
  [[nodiscard]] std::size_t after_added_arguments(std::size_t i, std::size_t j) const {
    std::size_t end = j;
    for (int depth = 0; end < now_.size() && (depth += nesting_of(now_[end])) >= 0;) ++end;
    if (end == j || end == now_.size() || is_negated()) return j;
    const bool narrows = (i >= 2 && was_[i - 1] == "(" && is_one_of(was_[i - 2], " toThrow toThrowError ")) ||
                         (now_[j] == "," && now_[j + 1] == "match" && is_token_at(was_, 2, "raises"));
    const bool names_row = now_[j] == "," && path_end(now_, j + 1) == end && end + 1 == now_.size() &&
                           is_one_of(now_[end - 1], " name msg message desc description ");
    return narrows || names_row ? end : j;
  }

  const Reading& earlier_;
  const Written& later_;
  const TokenRun was_;
  const TokenRun now_;
  std::ptrdiff_t& steps_left_;
  std::vector<std::pair<TokenRun, TokenRun>> bound_;  // parameters, and what they stand for
  bool needs_row_ = false;
};

RewrittenTests::Reading RewrittenTests::reading_of(const TestCase& test) {
  static const RE2 kHasParameters(R"(^for\b|\b(?:def|fn|func|function|void)\(|=>)");
  static const RE2 kTable(R"(^for\b|parametrize\(|\.each\b|\.forEach\(|)"
                          R"(ParameterizedTest|InlineData|TestCase\(|#\[(?:test_)?case\b)");
  constexpr std::string_view kOfNoMeaning =
      " def fn func function void it test each forEach parametrize subTest Run for in of range self this t ";
  Reading out;
  std::map<std::string, CodeTokens> values;
  for (const Statement& statement : test.statements) {
    const CodeTokens tokens = code_tokens(statement.text);
    if (statement.may_assert()) {
      out.assertions.push_back({statement.text, with_values(tokens, values)});
      continue;
    }
    if (test.kind == TestKind::kSupport) {
      // Any other statement may begin the next function, which has its own variables.
      if (RE2::PartialMatch(statement.text, kHasParameters) || !note_assignment(statement.text, values))
        values.clear();
      continue;
    }
    out.is_table = out.is_table || RE2::PartialMatch(statement.text, kTable);
    const bool has_parameters = RE2::PartialMatch(statement.text, kHasParameters);
    for (std::size_t at = 0; at < tokens.size(); ++at) {
      const std::string& token = tokens[at];
      if (is_one_of(token, kOfNoMeaning)) continue;
      if (has_parameters && is_variable_at(tokens, at)) out.parameters.insert(token);
      const bool names_table =
          (at > 0 && is_one_of(tokens[at - 1], " in of range ")) || (at > 1 && tokens[at - 2] == "each") ||
          is_token_at(tokens, at + 2, "forEach") || contains(statement.text, ".parametrize(");
      const bool is_used = is_token_at(tokens, at + 1, "(") || (names_table && !values.contains(token));
      if (is_constant_token(token) || (is_name_token(token) && is_used)) out.inputs.insert(token);
    }
    note_assignment(statement.text, values);
  }
  return out;
}

void RewrittenTests::read_written() {
  if (std::exchange(is_read_, true) || written_.empty()) return;
  if (written_.size() > kMaxWrittenTests) written_.erase(written_.begin() + kMaxWrittenTests, written_.end());
  for (Written& written : written_) written.reading = reading_of(*written.test);
  if (std::ranges::none_of(written_, [](const Written& one) { return one.reading.is_table; })) return;
  const TestCode text(languages::syntax_of(file_.path), file_.text);
  const std::map<std::string, TextSpan> tables = tables_in(text);
  for (Written& written : written_) {
    append_source(text, written.test->span, written.source);
    for (const std::string& name : written.reading.inputs) {
      const auto table = tables.find(name);
      if (table != tables.end() && written.source.size() < kMaxTableBytes)
        append_source(text, table->second, written.source);
    }
  }
}

Rewrite RewrittenTests::rewrite_of(const TestCase& was) {
  if (was.kind == TestKind::kDoctest || !has_assertion(was.statements) || steps_left_ < 0)
    return Rewrite::kLoses;
  read_written();
  const Reading earlier = reading_of(was);
  std::vector<const Written*> candidates;
  for (const Written& written : written_) {
    steps_left_ -= std::ssize(written.test->statements);
    if (std::ranges::includes(was.marks, written.test->marks) &&
        count_exits(*written.test) <= count_exits(was))
      candidates.insert(written.origin == &was ? candidates.begin() : candidates.end(), &written);
  }
  std::set<const Assertion*> taken;
  std::set<const Written*> regrouped_in;
  const auto is_kept_by = [&](const Assertion& assertion, const Written& later) {
    const bool itself = later.origin == &was;
    for (const Assertion& now : later.reading.assertions) {
      if (taken.contains(&now)) continue;
      Matcher matcher(earlier, assertion.tokens, later, now.tokens, steps_left_);
      if (!(itself && now.text == assertion.text) && !matcher.matches()) continue;
      if (!matcher.needs_row()) {
        // What another test has always asserted does not make up for a loss.
        if (!itself && later.origin != nullptr &&
            std::ranges::count(later.origin->statements, now.text, &Statement::text) > 0)
          continue;
        taken.insert(&now);
      }
      if (!itself || matcher.needs_row() || earlier.parameters != later.reading.parameters)
        regrouped_in.insert(&later);
      return true;
    }
    return false;
  };
  for (const Assertion& assertion : earlier.assertions) {
    if (steps_left_ < 0 ||
        std::ranges::none_of(candidates, [&](const Written* later) { return is_kept_by(assertion, *later); }))
      return Rewrite::kLoses;
  }
  if (regrouped_in.empty()) return Rewrite::kInPlace;
  if (candidates.front()->origin == &was) regrouped_in.insert(candidates.front());
  std::set<std::string> missing = earlier.inputs;
  for (const Written* later : regrouped_in) {
    for (const std::string& token : later->reading.inputs) missing.erase(token);
    if (!later->reading.is_table) continue;
    for (const std::string& token : later->source) missing.erase(token);
  }
  return missing.empty() ? Rewrite::kRegrouped : Rewrite::kLoses;
}

}  // namespace ez::agents::checks
