#include "checks/reading/code_text.h"

#include <re2/re2.h>

#include <algorithm>
#include <cctype>
#include <utility>

#include "base/re2_text.h"
#include "checks/reading/check_text.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kNowhere = std::string_view::npos;
constexpr std::size_t kMaxRegexLiteral = 300;
constexpr std::size_t kMaxIndent = 200;
constexpr std::string_view kBlanks = " \t\r\n";

bool is_blank_byte(char c) { return kBlanks.find(c) != kNowhere; }
bool opens_bracket(char c) { return c == '(' || c == '[' || c == '{'; }
bool closes_bracket(char c) { return c == ')' || c == ']' || c == '}'; }

bool has_braces(Language language) {
  return language != Language::kPython && language != Language::kRuby && language != Language::kShell &&
         language != Language::kOther;
}

std::size_t after_text(std::string_view text, std::size_t from, std::string_view closing) {
  const std::size_t found = text.find(closing, from);
  return found == kNowhere ? text.size() : found + closing.size();
}

std::size_t end_of_line(std::string_view text, std::size_t at) {
  return std::min(text.find('\n', at), text.size());
}

// What the preprocessor leaves out: from `#if 0` to its `#else` or `#endif`.
std::size_t disabled_lines_end(std::string_view text, std::size_t at) {
  static const RE2 kNever(R"(^#\s*if\s+(?:0|false)\s*(?:$|/))");
  static const RE2 kDirective(R"(^\s*#\s*(if|endif|el))");
  if (!RE2::PartialMatch(re2_text(text.substr(at, end_of_line(text, at) - at)), kNever)) return at;
  for (int depth = 0; at < text.size(); ++at) {
    const std::size_t begin = std::exchange(at, end_of_line(text, at));
    std::string word;
    if (!RE2::PartialMatch(re2_text(text.substr(begin, at - begin)), kDirective, &word)) continue;
    depth += word == "if" ? 1 : word == "endif" || depth == 1 ? -1 : 0;
    if (depth == 0) break;
  }
  return std::min(at, text.size());
}

// `at` when no comment begins there.
std::size_t comment_end(Language language, std::string_view text, std::size_t at) {
  const std::string_view rest = text.substr(at);
  if (!has_braces(language)) {
    const bool apart = language == Language::kPython || at == 0 || is_blank_byte(text[at - 1]);
    return rest[0] == '#' && apart ? end_of_line(text, at) : at;
  }
  if (rest.starts_with("//")) return end_of_line(text, at);
  if (rest.starts_with("/*")) return after_text(text, at + 2, "*/");
  if (language == Language::kD && rest.starts_with("/+")) return after_text(text, at + 2, "+/");
  const bool directive = language == Language::kC && rest[0] == '#' && (at == 0 || text[at - 1] == '\n');
  return directive ? disabled_lines_end(text, at) : at;
}

// `at` when it is not closed on its line, as it has to be.
std::size_t quoted_end(std::string_view text, std::size_t at, std::string_view quote, bool over_lines) {
  for (std::size_t i = at + quote.size(); i < text.size(); ++i) {
    if (text[i] == '\\') {
      ++i;
    } else if (text.substr(i).starts_with(quote)) {
      return i + quote.size();
    } else if (text[i] == '\n' && !over_lines) {
      return at;
    }
  }
  return over_lines ? text.size() : at;
}

std::size_t rust_string_end(std::string_view text, std::size_t at) {
  if (text[at] == '"') return quoted_end(text, at, "\"", true);
  if (text[at] == '\'') {  // a character, or else a lifetime
    const std::string_view near = text.substr(at, 12);
    const bool longer = near.size() > 1 && (near[1] == '\\' || static_cast<unsigned char>(near[1]) >= 0x80);
    return longer || (near.size() > 2 && near[2] == '\'') ? at + quoted_end(near, 0, "'", false) : at;
  }
  if (text[at] != 'r' || (at > 0 && is_word_byte(text[at - 1]) && text[at - 1] != 'b')) return at;
  const std::size_t quote = text.find_first_not_of('#', at + 1);
  if (quote == kNowhere || text[quote] != '"') return at;
  return after_text(text, quote + 1, "\"" + std::string(quote - at - 1, '#'));
}

// `at` when no string begins there. `last`: the last byte of code before it that is no blank.
std::size_t string_end(Language language, std::string_view text, std::size_t at, char last) {
  if (language == Language::kRust) return rust_string_end(text, at);
  const std::string_view rest = text.substr(at);
  switch (rest[0]) {
    case '`':
      if (language == Language::kGo || language == Language::kD) return after_text(text, at + 1, "`");
      return quoted_end(text, at, "`", language == Language::kJavaScript);
    case '/':
      if (language != Language::kJavaScript || std::string_view("(,=:[!&|?").find(last) == kNowhere)
        return at;
      return at + quoted_end(rest.substr(0, kMaxRegexLiteral), 0, "/", false);
    case '\\':
      return language == Language::kZig && rest.starts_with("\\\\") ? end_of_line(text, at) : at;
    case '\'':
    case '"':
      break;
    default:
      return at;
  }
  if (language == Language::kC && at > 0) {
    if (rest[0] == '\'' && std::isdigit(static_cast<unsigned char>(text[at - 1])) != 0) return at;
    const std::size_t open = rest.substr(0, 18).find('(');
    if (rest[0] == '"' && text[at - 1] == 'R' && open != kNowhere)
      return after_text(text, at + open, ")" + std::string(rest.substr(1, open - 1)) + "\"");
  }
  const bool triple = rest.starts_with(R"(""")") || rest.starts_with("'''");
  return quoted_end(text, at, rest.substr(0, triple ? 3 : 1), triple);
}

const RE2& assertion_of(Language language) {
  static const RE2 kOfRust(R"(\b\w*assert\w*[!(]|\bexpect(?:_file)?!)");
  static const RE2 kOfShell(R"(\bassert|^\s*(?:test|\[\[?) )");
  static const RE2 kOfOthers(
      R"(\b(?:(?:static_)?[aA]ssert|(?:XCT|BOOST_|DOCTEST_)?(?:Assert|ASSERT|REQUIRE|CHECK)|EXPECT_|refute|)"
      R"(expect(?:[A-Z]\w*)?\(|require\.[A-Z]|t\.(?:Error|Fatal)|pytest\.raises))");
  return language == Language::kRust ? kOfRust : language == Language::kShell ? kOfShell : kOfOthers;
}

// A test that moves to another module of Rust calls the same things by other paths.
bool drop_module_name(std::string& out) {
  static const RE2 kModule(R"([a-z][a-z0-9_]+)");
  static const RE2 kNumber(R"([iuf](?:\d+|size))");
  std::size_t begin = out.size();
  while (begin > 0 && is_word_byte(out[begin - 1])) --begin;
  const re2::StringPiece word = re2_text(std::string_view(out).substr(begin));
  if (!RE2::FullMatch(word, kModule) || RE2::FullMatch(word, kNumber)) return false;
  out.resize(begin);
  return true;
}

// Formatters differ on `(x) => y` and `x => y`.
void drop_arrow_brackets(std::string& out) {
  if (!out.ends_with(')')) return;
  std::size_t begin = out.size() - 1;
  while (begin > 0 && is_word_byte(out[begin - 1])) --begin;
  if (begin == 0 || begin == out.size() - 1 || out[begin - 1] != '(') return;
  out.pop_back();
  out.erase(begin - 1, 1);
}

}  // namespace

bool is_word_byte(char c) {
  const auto byte = static_cast<unsigned char>(c);
  return std::isalnum(byte) != 0 || c == '_' || byte >= 0x80;
}

bool has_assertion(const std::vector<Statement>& statements) {
  return std::ranges::any_of(statements, &Statement::asserts);
}

std::ptrdiff_t count_branches(const std::vector<Statement>& statements) {
  static const RE2 kBranches(
      R"(^(?:if|while|return|del)\b|^try(?:$|[:{])|suppress\(|catch_unwind|[sS]kipTest|pytest\.skip)");
  return std::ranges::count_if(
      statements, [](const Statement& statement) { return RE2::PartialMatch(statement.text, kBranches); });
}

bool returns_early(const std::vector<Statement>& statements) {
  static const RE2 kLeaves(R"((?:^|[ :{)])return(?: Ok\(\(\)\)| None)?$)");
  const auto first = std::ranges::find_if(statements, &Statement::asserts);
  return first != statements.end() && std::any_of(statements.begin(), first, [](const Statement& statement) {
           return RE2::PartialMatch(statement.text, kLeaves);
         });
}

CodeText::CodeText(Language language, std::string_view text)
    : language_(language), code_(text), plain_(text) {
  char last = '(';
  for (std::size_t at = 0; at < text.size();) {
    if (const std::size_t end = comment_end(language, text, at); end > at) {
      erase({at, end});
      at = end;
    } else if (const std::size_t closed = string_end(language, text, at, last); closed > at) {
      code_.replace(at, closed - at, closed - at, '"');
      at = closed;
      last = '"';
    } else {
      if (!is_blank_byte(text[at])) last = text[at];
      at += text[at] == '\\' ? 2 : 1;
    }
  }
}

std::string_view CodeText::plain(TextSpan span) const {
  return std::string_view(plain_).substr(span.begin, span.end - span.begin);
}

void CodeText::erase(TextSpan span) {
  for (std::size_t at = span.begin; at < span.end; ++at) {
    if (code_[at] != '\n') code_[at] = plain_[at] = ' ';
  }
}

std::size_t CodeText::line_end(std::size_t at) const { return end_of_line(code_, at); }

std::size_t CodeText::indent_at(std::size_t at) const {
  std::size_t begin = at;
  while (begin > 0 && code_[begin - 1] != '\n' && at - begin < kMaxIndent) --begin;
  return std::min(code_.find_first_not_of(" \t", begin), at) - begin;
}

std::size_t CodeText::bracket_end(std::size_t at) const {
  for (int depth = 0; at < code_.size(); ++at) {
    if (opens_bracket(code_[at])) ++depth;
    if (closes_bracket(code_[at]) && --depth <= 0) return at + 1;
  }
  return code_.size();
}

std::size_t CodeText::block_end(std::size_t at) const {
  const std::size_t indent = indent_at(at);
  const bool braces = has_braces(language_);
  while (at < code_.size()) {
    const char c = code_[at];
    if (closes_bracket(c)) return at;
    if (braces && c == ';') return at + 1;
    if (opens_bracket(c)) {
      at = bracket_end(at);
      if (braces && c == '{') return at;
    } else if (c == '\n') {
      const std::size_t next = code_.find_first_not_of(kBlanks, at);
      if (next == kNowhere) return at;
      if (indent_at(next) <= indent && code_[next] != '{') {
        const bool closing = language_ == Language::kRuby ? code().substr(next).starts_with("end")
                                                          : language_ == Language::kRust;  // `where`
        if (!closing) return at;
        if (language_ == Language::kRuby) return next + 3;
      }
      at = next;
    } else {
      ++at;
    }
  }
  return code_.size();
}

std::size_t CodeText::statement_end(TextSpan span) const {
  int depth = 0;
  char last = ' ';
  for (std::size_t at = span.begin; at < span.end; ++at) {
    const char c = code_[at];
    if (depth == 0 && (c == ';' || closes_bracket(c) || (c == '{' && last == ')'))) return at;
    if (depth == 0 && c == '\n' && last != '\\') {
      const std::size_t next = code_.find_first_not_of(kBlanks, at);
      if (next >= span.end) return at;
      const bool at_operator = has_braces(language_) &&
                               (contains("+?:&|", {&last, 1}) || contains("+?:&|", code().substr(next, 1)));
      if (code_[next] != '.' && code_[next] != '<' && !at_operator) return at;
      at = next - 1;
    }
    depth += opens_bracket(c) ? 1 : closes_bracket(c) ? -1 : 0;
    if (!is_blank_byte(c)) last = c;
  }
  return span.end;
}

std::string CodeText::without_layout(TextSpan span) const {
  constexpr std::string_view kCast = " as any", kAny = "interface{}";
  // A cast of TypeScript matters only to a test of types.
  const bool drops_casts = language_ == Language::kJavaScript && !contains(plain(span), "Type");
  std::string out;
  bool apart = false;     // blanks came before this byte
  bool indented = false;  // in a string, only blanks came since a line end
  for (std::size_t at = span.begin; at < span.end; ++at) {
    const char c = plain_[at];
    if (code_[at] == '"') {
      indented = c == '\n' || c == '\r' || (indented && is_blank_byte(c));
      if (c == '\\' && contains("\"'", std::string_view(plain_).substr(at + 1, 1))) continue;
      if (!indented || c == '\n') out += c == '\'' || c == '`' ? '"' : c;
    } else if (drops_casts && code().substr(at, span.end - at).starts_with(kCast) &&
               !is_word_byte(code_[at + kCast.size()])) {
      at += kCast.size() - 1;
    } else if (language_ == Language::kGo && code().substr(at, span.end - at).starts_with(kAny)) {
      out += apart && !out.empty() && is_word_byte(out.back()) ? " any" : "any";
      at += kAny.size() - 1;
    } else if (is_blank_byte(c) || c == ';' || c == '\\') {
      apart = true;
      continue;
    } else if (language_ == Language::kRust && code().substr(at).starts_with("::") &&
               is_word_byte(code_[at + 2]) && drop_module_name(out)) {
      ++at;
    } else {
      if (closes_bracket(c) && out.ends_with(',')) out.pop_back();
      if (language_ == Language::kJavaScript && code().substr(at).starts_with("=>")) drop_arrow_brackets(out);
      if (apart && is_word_byte(c) && !out.empty() && is_word_byte(out.back())) out += ' ';
      out += c;
    }
    apart = false;
  }
  if (out.ends_with(',')) out.pop_back();
  return out;
}

std::size_t CodeText::find_outside_brackets(TextSpan span, std::string_view part) const {
  std::size_t at = span.begin;
  while (at < span.end && !code().substr(at).starts_with(part))
    at = opens_bracket(code_[at]) ? bracket_end(at) : at + 1;
  return std::min(at, span.end);
}

TextSpan CodeText::unwrapped(TextSpan span) const {
  const std::size_t open = code_.find_first_not_of(kBlanks, span.begin);
  if (open >= span.end || code_[open] != '(') return span;
  const std::size_t end = bracket_end(open);
  if (end > span.end || end <= open + 2 || code_.find_first_not_of(kBlanks, end) < span.end) return span;
  const TextSpan inside{open + 1, end - 1};
  const bool is_tuple = find_outside_brackets(inside, ",") < inside.end;
  const bool is_generator = find_outside_brackets(inside, " for ") < inside.end;
  return is_tuple || is_generator ? span : inside;
}

std::string CodeText::python_assertion(TextSpan condition) const {
  static const RE2 kBindsLoosely(R"(\b(?:or|and|not|if|in|is|lambda)\b|[=<>])");
  condition.end = find_outside_brackets(condition, ",");
  condition = unwrapped(condition);
  const std::size_t right = std::min(find_outside_brackets(condition, "==") + 2, condition.end);
  TextSpan expected = unwrapped({right, condition.end});
  if (RE2::PartialMatch(re2_text(code().substr(right, condition.end - right)), kBindsLoosely))
    expected = {right, condition.end};
  return "assert " + without_layout({condition.begin, right}) + without_layout(expected);
}

std::vector<Statement> CodeText::statements(TextSpan span) const {
  static const RE2 kImport(R"(\s*(?:import|from|(?:pub )?use|using|package|extern crate|#\s*include)\s|)"
                           R"([^;]{0,200}=\s*require\("+\))");
  static const RE2 kOfPython(R"(assert\b)");
  static const RE2 kFailsInGo(R"(t\.(?:Error|Fatal))");
  static const RE2 kGuard(R"([\s}]*(?:else )?if\b(?:(.*);)?(.*)\{\s*)");
  std::vector<Statement> out;
  TextSpan previous;  // the last part that has any code
  const auto add = [&](TextSpan part, bool asserts) {
    std::string text = without_layout(part);
    if (!text.empty()) previous = part;
    // Brackets at its ends belong to the lines around it.
    if (!asserts) {
      text.erase(0, text.find_first_not_of("{}()],"));
      text.erase(text.find_last_not_of("{}") + 1);
    }
    if (std::ranges::any_of(text, [](char c) { return is_word_byte(c) || c == '"'; }))
      out.push_back({std::move(text), asserts});
  };
  const auto add_assertion = [&](TextSpan part) {
    const re2::StringPiece all = re2_text(code().substr(part.begin, part.end - part.begin));
    const auto begins_with = [&](const RE2& pattern) {
      return pattern.Match(all, 0, all.size(), RE2::ANCHOR_START, nullptr, 0);
    };
    const auto span_of = [&](re2::StringPiece piece) {
      const auto begin = static_cast<std::size_t>(piece.data() - code_.data());
      return TextSpan{begin, begin + piece.size()};
    };
    re2::StringPiece setup, condition;
    if (language_ == Language::kPython && begins_with(kOfPython)) {
      out.push_back({python_assertion({part.begin + std::string_view("assert").size(), part.end}), true});
    } else if (language_ == Language::kGo && begins_with(kFailsInGo) && !out.empty() &&
               RE2::FullMatch(re2_text(code().substr(previous.begin, previous.end - previous.begin)), kGuard,
                              &setup, &condition)) {
      // What Go asserts is the condition; the call only words the failure.
      out.pop_back();
      if (!setup.empty()) add(span_of(setup), false);
      out.push_back({"fails if " + without_layout(span_of(condition)), true});
      previous = part;
    } else {
      add(part, true);
    }
  };
  std::size_t end = span.begin;
  for (std::size_t at = span.begin; at < span.end;) {
    if (end <= at) end = at + end_of_line(code().substr(at, span.end - at), 0);
    const re2::StringPiece line = re2_text(code().substr(at, end - at));
    re2::StringPiece found;
    if (kImport.Match(line, 0, line.size(), RE2::ANCHOR_START, nullptr, 0)) {
      at = statement_end({at, span.end}) + 1;
    } else if (assertion_of(language_).Match(line, 0, line.size(), RE2::UNANCHORED, &found, 1)) {
      const auto begin = static_cast<std::size_t>(found.data() - code_.data());
      add({at, begin}, false);
      at = std::max(begin + 1, statement_end({begin, span.end}));
      add_assertion({begin, at});
    } else {
      add({at, end}, false);
      at = end + 1;
    }
  }
  return out;
}

}  // namespace ez::agents::checks
