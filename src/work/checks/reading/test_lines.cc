#include "checks/reading/test_lines.h"

#include <re2/re2.h>

#include <map>

#include "base/ascii.h"
#include "base/re2_text.h"
#include "checks/reading/check_text.h"

namespace ez::agents::checks {
namespace {

bool only_closes(std::string_view line) { return strip(line, " \t)]};,").empty() || strip(line) == "end"; }

void add_unparsed_line(std::string_view line, std::vector<Statement>& out) {
  if (!strip(line).empty()) out.push_back({std::string(strip(line)), Assertion::kUnparsed});
}

}  // namespace

std::vector<Statement> data_lines(std::string_view text, bool asserted) {
  // Where insta took a snapshot is no part of what it asserts.
  static const RE2 kOrigin(R"(^(?:source|assertion_line|expression|snapshot_kind): )");
  const Assertion assertion = asserted ? Assertion::kKnown : Assertion::kNone;
  if (contains(text, std::string_view("\0", 1)))
    return {Statement{std::to_string(std::hash<std::string_view>()(text)), assertion}};
  std::vector<Statement> out;
  const bool has_head = text.starts_with("---");
  for (const std::string_view line : lines_of(text)) {
    if (strip(line).empty() || (has_head && RE2::PartialMatch(re2_text(line), kOrigin))) continue;
    out.push_back({std::string(line.substr(0, line.size() - (line.ends_with(',') ? 1 : 0))), assertion});
  }
  return out;
}

std::vector<Statement> unparsed_lines(std::string_view text) {
  std::vector<Statement> out;
  for (const std::string_view line : lines_of(text)) add_unparsed_line(line, out);
  // The last test keeps its end, where an option might disable it. What closes the class around it may move.
  const auto last_code =
      std::find_if(out.rbegin(), out.rend(), [](const Statement& line) { return !only_closes(line.text); });
  if (last_code - out.rbegin() > 1) out.pop_back();
  return out;
}

std::vector<Statement> unparsed_inline_tests(std::string_view text) {
  static const RE2 kBeginsTest(
      R"(^\s*(?:(?:@?\w+ +)*unittest\s*(?:\{|$)|version ?\(unittest)"
      R"(|(?:@|#?\[<?)(?:[\w:]*[tT]est|cfg\(test|Fact|Theory)\b|(?:it|test|describe)[ (]+["'`])"
      R"(|(?:\w+_)?TEST(?:_[FP]|_CASE\w*)?\(|SCENARIO\())");
  static const RE2 kMayBeginTest(R"(^\s*(?:\w+ +)*(?:def|func|function|void) +test)");
  const bool asserts = contains(text, "ssert") || contains(text, "expect(");
  constexpr std::size_t kOutside = std::string_view::npos;
  std::vector<Statement> out;
  std::size_t test_indent = kOutside;
  std::string_view previous;  // may disable the test
  for (const std::string_view line : lines_of(text)) {
    const std::size_t indent = line.find_first_not_of(" \t");
    if (indent == std::string_view::npos) continue;
    if (test_indent == kOutside && (RE2::PartialMatch(re2_text(line), kBeginsTest) ||
                                    (asserts && RE2::PartialMatch(re2_text(line), kMayBeginTest)))) {
      test_indent = indent;
      if (!previous.ends_with('}') && !previous.ends_with(';')) add_unparsed_line(previous, out);
    }
    if (test_indent != kOutside) add_unparsed_line(line, out);
    if (indent <= test_indent && (only_closes(line) || line.ends_with('}'))) test_indent = kOutside;
    previous = line;
  }
  return out;
}

bool may_have_inline_tests(const languages::Syntax* syntax, std::string_view text) {
  static const std::map<const languages::Syntax*, RE2> kSigns = [] {
    std::map<const languages::Syntax*, RE2> signs;
    for (const languages::Syntax* one : languages::all_syntaxes())
      signs.try_emplace(one, re2_text(one->test_signs), RE2::Latin1);
    return signs;
  }();
  return syntax == nullptr || RE2::PartialMatch(re2_text(text), kSigns.at(syntax));
}

}  // namespace ez::agents::checks
