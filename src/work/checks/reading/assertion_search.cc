#include "checks/reading/assertion_search.h"

#include <re2/re2.h>

#include <algorithm>

#include "checks/reading/word_set.h"
#include "languages/syntax/syntax.h"

namespace ez::agents::checks {
namespace {

bool may_assert(const Statement& statement) {
  static const RE2 kNeverFails(R"((?i)assert true$|\b(?:assert(?:true|!)?|\w+\.ok)\(true\))"
                               R"(|expect\(true\)\.tobe(?:\(true\)|truthy\(\)))"
                               R"(|\bt\.(?:end|plan|pass|parallel|logf?)\(|\(t ?\*testing\.t\))"
                               R"(|(?:function\(t\)|\bt=>))");
  static const RE2 kCanFail(
      R"((?i:assert|should|raise|throw|panic|reject|snapshot|warns|unwrap|approv)"
      R"(|(?:expect|fail|verify|check|ensure|must|match|compare|equal|[a-z_]test|test_)\w*[(.!<]))"
      R"(|\bs?t[.,)]|\b(?:self|this)\.[a-z_]\w*\(|\b(?:ok|is|eq|then|super|(?:get|find)(?:All)?By\w+)\()"
      R"(|^with [\w.]+:|\(expected=|\bdone\b|\?$)");
  std::string text = statement.text;
  const bool is_constant = RE2::GlobalReplace(&text, kNeverFails, "") > 0;
  return (statement.asserts() && !is_constant) || RE2::PartialMatch(text, kCanFail);
}

}  // namespace

AssertionSearch::AssertionSearch(const TestFile& file) {
  static const RE2 kDefined(R"(\b(?:def|function|func|fn|fun|void|const|let|var|macro_rules!) ?(\w+))");
  static const RE2 kImported(
      R"((?m)^(from (?:\.|\S*(?:test|helper|util))\S* import (?:\([^)]*|.*))"
      R"(|(?:import|const|var|let) [\w\s{},*]+(?:from |= require\()['"][^'"]*(?:test|helper|util|support))"
      R"(|(?:use|import) .*(?:[tT]est|[hH]elper|[uU]til|common).*))");
  const languages::Syntax* syntax = languages::syntax_of(file.path);
  readable_ = syntax != nullptr && syntax->assertions_have_common_names;
  for (const std::string& line : all_matches(file.text, kImported)) helpers_.merge(words_in(line));
  for (const char* word : {"from", "import", "const", "var", "let", "as", "test", "it", "Test"})
    helpers_.erase(word);
  for (const TestCase& code : file.outline.cases) {
    if (code.kind != TestKind::kSupport || std::ranges::none_of(code.statements, may_assert)) continue;
    for (const Statement& statement : code.statements) helpers_.merge(all_matches(statement.text, kDefined));
  }
}

bool AssertionSearch::asserts_nothing(const TestCase& test) const {
  static const RE2 kLooksForCrash(
      R"((?i)smoke|^(?:benchmark|example|fuzz|testmain$)|accept|allow|compile)"
      R"(|(?:no|not|n'?t|never|without)[ _]?(?:raise|throw|crash|panic|fail|err|exc|hang))");
  return !RE2::PartialMatch(test.name, kLooksForCrash) && has_no_assertion(test);
}

bool AssertionSearch::has_no_assertion(const TestCase& test) const {
  static const RE2 kCalled(R"((?:^|[^\w.])(\w+)[(!])");
  static const RE2 kUsed(R"((\w+)[(!.])");
  if (!readable_ || test.kind != TestKind::kCase || !test.marks.empty()) return false;
  WordSet fixtures;
  const auto has_any = [](const WordSet& names, const WordSet& wanted) {
    return std::ranges::any_of(wanted, [&](const std::string& name) { return names.contains(name); });
  };
  for (const Statement& statement : test.statements) {
    if (may_assert(statement) || has_any(helpers_, all_matches(statement.text, kUsed)) ||
        has_any(fixtures, all_matches(statement.text, kCalled)))
      return false;
    if (statement.text.starts_with("def(") || statement.text.starts_with("async def("))
      fixtures = words_in(statement.text);
  }
  return true;
}

}  // namespace ez::agents::checks
