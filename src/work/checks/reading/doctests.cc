#include "checks/reading/doctests.h"

#include <re2/re2.h>

#include <algorithm>
#include <optional>

#include "base/ascii.h"
#include "base/re2_text.h"
#include "checks/reading/check_text.h"
#include "checks/reading/test_code.h"

namespace ez::agents::checks {
namespace {

TestCase new_doctest(const std::string& owner) {
  TestCase test;
  test.kind = TestKind::kDoctest;
  test.name = owner.empty() ? "doctest" : "doctest of " + owner;
  return test;
}

// One example at a prompt, with what it prints.
struct PromptExample {
  std::string source;
  std::string output;
};

void add_example(TestCase& test, const PromptExample& example, const languages::Syntax* syntax,
                 const std::string& owner) {
  static const RE2 kBinds(R"(^\s*(?:def\s+(\w+)|(?:\w+\.)?(\w+)\s*=[^=]))");
  const TestCode source(syntax, example.source);
  if (example.output.empty() && source.statements().empty()) return;  // an import
  std::string defined, assigned;
  if (RE2::PartialMatch(example.source, kBinds, &defined, &assigned) && defined + assigned == owner)
    test.marks.insert("redefined");
  const std::string_view skips = contains(example.source, "+SKIP") ? "skipped " : "";
  test.statements.push_back(
      {std::string(skips) + source.without_layout({0, example.source.size()}) + "\n" + example.output,
       skips.empty() ? Assertion::kKnown : Assertion::kNone});
}

std::vector<TestCase> prompt_doctests(const languages::Syntax* syntax, std::string_view text, bool in_prose) {
  static const RE2 kPrompt(R"((?:[rRuU]?(?:"""|''')\s*)?(?:>>>|iex(?:\(\d+\))?>)(?: (.*))?)");
  static const RE2 kGoesOn(R"((?:\.\.\.|\.\.\.(?:\(\d+\))?>)(?: (.*))?)");
  static const RE2 kDefines(R"(^(?:async )?(?:def|class|defmacro) +([\w?!]+))");
  static const RE2 kCloses(R"(^(?:```|~~~)|\s*(?:"""|''')$)");
  const bool above = syntax->doctests == languages::Doctests::kPromptAbove;
  std::vector<TestCase> out;
  std::string owner;
  TestCase test = new_doctest(owner);
  std::optional<PromptExample> example;
  const auto end_example = [&] {
    if (example) add_example(test, *example, syntax, owner);
    example.reset();
  };
  const auto end_test = [&](const std::string& next) {
    if (above) test.name = new_doctest(next).name;
    if (has_assertion(test.statements)) out.push_back(std::move(test));
    test = new_doctest(next);
    if (!above) owner = next;
  };
  for (const std::string_view whole : lines_of(text)) {
    std::string line(strip(whole));
    const bool fence = line.starts_with("```") || line.starts_with("~~~");
    const bool closes = (example || contains(line, ">>>")) && RE2::Replace(&line, kCloses, "");
    if (std::string part; fence || line.empty()) {
      end_example();
    } else if (RE2::FullMatch(line, kPrompt, &part)) {
      end_example();
      example = PromptExample{part, ""};
    } else if (example && example->output.empty() && RE2::FullMatch(line, kGoesOn, &part)) {
      example->source += "\n" + part;
    } else if (example) {
      example->output += line + "\n";
    } else if (!in_prose && RE2::PartialMatch(line, kDefines, &part)) {
      end_test(part);
    }
    if (closes) end_example();
  }
  end_example();
  end_test("");
  return out;
}

// Nullopt: a block with these words after its fence is not run.
std::optional<TestCase> fenced_doctest(const languages::Syntax* syntax, std::string_view words,
                                       const std::string& program) {
  static const RE2 kRuns(
      R"(rust|edition\d+|test_harness|standalone_crate|E\d+|should_panic|compile_fail|ignore-.*)");
  TestCase test = new_doctest("");
  for (const std::string_view word : words_of(words, " \t,")) {
    if (!RE2::FullMatch(re2_text(word), kRuns)) return std::nullopt;
    if (word == "should_panic" || word == "compile_fail" || word.starts_with("ignore"))
      test.marks.emplace(word);
  }
  test.statements = TestCode(syntax, program).statements();
  if (returns_early(test.statements)) test.marks.insert("return");
  if (std::ranges::any_of(test.statements, &Statement::asserts) || !test.marks.empty()) {
    for (Statement& statement : test.statements) statement.assertion = Assertion::kKnown;
  }
  return test;
}

std::vector<TestCase> fenced_doctests(const languages::Syntax* syntax, std::string_view text) {
  static const RE2 kItem(R"(\b(?:fn|struct|enum|trait|type|mod|static|macro_rules!)\s+(\w+))");
  std::vector<TestCase> out;
  std::size_t named = 0;  // the later ones wait for the item that they are about
  std::optional<std::string_view> words;
  std::string program;
  bool in_comment = false;
  for (const std::string_view whole : lines_of(text)) {
    std::string_view line = strip(whole);
    const bool of_module = line.starts_with("//!");
    if (!in_comment && (line.starts_with("/**") || line.starts_with("/*!"))) in_comment = true;
    if (in_comment) {
      in_comment = !line.ends_with("*/");
      if (line.starts_with("* ")) line.remove_prefix(2);
    } else if (of_module || (line.starts_with("///") && !line.starts_with("////"))) {
      line = strip(line.substr(3));
    } else {
      if (line.empty() || line.starts_with("#[") || line.starts_with("//")) continue;
      words.reset();
      if (std::string item; named < out.size() && RE2::PartialMatch(re2_text(line), kItem, &item)) {
        for (; named < out.size(); ++named) out[named].name = new_doctest(item).name;
      }
      continue;
    }
    if (!line.starts_with("```") && !line.starts_with("~~~")) {
      if (line == "#" || line.starts_with("# ")) line.remove_prefix(1);  // hidden from readers, but it runs
      if (words) program.append(line) += '\n';
    } else if (!words) {
      words = strip(line, "`~");
      program.clear();
    } else {
      if (auto test = fenced_doctest(syntax, *words, program)) out.push_back(std::move(*test));
      if (of_module) named = out.size();
      words.reset();
    }
  }
  return out;
}

}  // namespace

std::vector<TestCase> doctests_of(std::string_view path, std::string_view text, bool prompts) {
  using languages::Doctests;
  const bool in_prose = languages::is_prose(path);
  const languages::Syntax* syntax = languages::syntax_of(in_prose ? ".py" : path);
  if (syntax == nullptr || syntax->doctests == Doctests::kNone) return {};
  if (syntax->doctests == Doctests::kFenced) return fenced_doctests(syntax, text);
  if (!prompts || !contains(text, syntax->doctests == Doctests::kPromptAbove ? "iex" : ">>>")) return {};
  return prompt_doctests(syntax, text, in_prose);
}

}  // namespace ez::agents::checks
