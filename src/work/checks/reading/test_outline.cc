#include "checks/reading/test_outline.h"

#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <utility>

#include "base/ascii.h"
#include "base/re2_text.h"
#include "checks/reading/check_text.h"
#include "checks/reading/doctests.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxHeaderBytes = 600;  // from where a test begins to the end of its name
constexpr std::size_t kMaxScopeDepth = 24;
constexpr std::size_t kMaxMarkBytes = 200;
constexpr std::size_t kMaxFileMarks = 8;

bool has_match(std::string_view text, const RE2& pattern) {
  return RE2::PartialMatch(re2_text(text), pattern);
}

// Walks through a program from statement to statement. What it has taken for a test it erases, so that the
// support code remains.
class OutlineReader {
 public:
  OutlineReader(Language language, std::string_view text, bool in_source)
      : language_(language), raw_(text), text_(language, text), in_source_(in_source) {}

  TestOutline read() {
    static const RE2 kOffers(R"((?m)\bexport\b|\bexports\b|import\.meta\.vitest)");
    static const RE2 kRustOffers(R"(\bpub\b|\bimpl\b|\bfn main\b|macro_rules!|cfg\(test\))");
    const bool offers = has_match(text_.code(), language_ == Language::kRust ? kRustOffers : kOffers);
    read_file_marks();
    for (std::size_t at = 0;
         (at = text_.code().find_first_not_of(" \t\r\n;", at)) != std::string_view::npos;) {
      while (!scopes_.empty() && scopes_.back().span.end <= at) scopes_.pop_back();
      at = std::max(at + 1, step(at));
    }
    const bool has_cases = std::ranges::count(out_.cases, TestKind::kCase, &TestCase::kind) > 0;
    const bool offers_nothing =
        !defines_more_ && (language_ == Language::kPython ||
                           ((language_ == Language::kJavaScript || language_ == Language::kRust) && !offers));
    out_.only_tests = has_cases && (language_ == Language::kJava || offers_nothing);
    add_support();
    return std::move(out_);
  }

 private:
  struct Scope {
    std::string name;
    TextSpan span;
    std::size_t indent = 0;
    std::set<std::string> marks;
    bool for_tests = false;
    std::string region;
    std::map<std::string, std::size_t> defined;  // its cases by name
  };
  // The attributes and decorators before an item.
  struct Lead {
    std::optional<std::size_t> begin;
    std::set<std::string> marks;
    bool announces_test = false;
    bool for_tests = false;
  };
  struct Header {
    std::string name;
    TextSpan name_span;
    bool disabled = false;
    bool certain = true;  // otherwise it is a test in a source file only if it asserts something
  };
  using Groups = std::array<TextSpan, 3>;

  // The whole match and its first two groups, when the code at `at` begins with it.
  [[nodiscard]] std::optional<Groups> match(const RE2& pattern, std::size_t at) const {
    const re2::StringPiece near = re2_text(text_.code().substr(at, kMaxHeaderBytes));
    std::array<re2::StringPiece, 3> found;
    if (!pattern.Match(near, 0, near.size(), RE2::ANCHOR_START, nullptr, 0)) return std::nullopt;
    pattern.Match(near, 0, near.size(), RE2::ANCHOR_START, found.data(),
                  1 + pattern.NumberOfCapturingGroups());
    Groups groups;
    for (std::size_t i = 0; i < found.size(); ++i) {
      const std::size_t begin = found[i].empty() ? at : at + (found[i].data() - near.data());
      groups[i] = {begin, begin + found[i].size()};
    }
    return groups;
  }
  [[nodiscard]] std::string_view code(TextSpan span) const {
    return text_.code().substr(span.begin, span.end - span.begin);
  }
  [[nodiscard]] std::string name_at(TextSpan span) const {
    return std::string(strip(text_.plain(span), "\"'`"));
  }
  [[nodiscard]] std::string mark_at(TextSpan span) const {
    return text_.without_layout({span.begin, std::min(span.end, span.begin + kMaxMarkBytes)});
  }

  void read_file_marks() {
    static const RE2 kSkipsAll(
        R"((?m)^pytestmark\b.*(?:skip|xfail)|^__test__\s*=\s*False|^pytest\.skip\(|^\s*@moduletag :skip|)"
        R"(^\s*(?:(?:it|test|describe)\.only|fit|fdescribe)\(|^\s*#!\[cfg\((?:[^t]|t[^e]).*)");
    static const RE2 kConstraint(R"((?m)^(//go:build .*))");
    re2::StringPiece rest = re2_text(text_.code());
    for (re2::StringPiece found; file_marks_.size() < kMaxFileMarks &&
                                 kSkipsAll.Match(rest, 0, rest.size(), RE2::UNANCHORED, &found, 1);) {
      file_marks_.emplace(strip({found.data(), found.size()}).substr(0, kMaxMarkBytes));
      rest.remove_prefix(found.data() + found.size() - rest.data());
    }
    if (std::string line; language_ == Language::kGo && RE2::PartialMatch(re2_text(raw_), kConstraint, &line))
      file_marks_.insert(line.substr(0, kMaxMarkBytes));
  }

  // Where to go on.
  std::size_t step(std::size_t at) {
    if (const std::size_t end = take_attribute(at); end > at) return end;
    const Lead lead = std::exchange(lead_, {});
    if (language_ == Language::kC && text_.code()[at] == '#') return take_directive(at);
    if (const std::size_t inside = take_scope(at, lead); inside > at) return inside;
    if (const auto header = header_at(at, lead)) return take_case(at, lead, *header);
    static const RE2 kRunner(R"((?:.*[ (=])?(doctest\.\w+|testmod|unittest\.main|pytest\.main)\()");
    static const RE2 kItem(
        R"((?:pub(?:\([^)]*\))?\s+)?(?:async\s+)?(?:fn|const|static|def|function)\s+(\w+))");
    static const RE2 kValue(R"((?:const|static)\s[^\n]*)");
    if (const auto runner = in_source_ && language_ == Language::kPython ? match(kRunner, at) : std::nullopt)
      add_link(name_at((*runner)[1]), {});
    if (const auto item = match(kItem, at); item && scopes_.empty()) {
      if (lead.for_tests) {
        const TextSpan span{*lead.begin, text_.block_end(at)};
        add_region("item " + name_at((*item)[1]), span, text_.indent_at(at), true);
        return span.end;
      }
      const auto value = match(kValue, at);
      defines_more_ = defines_more_ || !value || contains(code((*value)[0]), "=>") ||
                      contains(code((*value)[0]), "function");
    }
    return text_.line_end(at);
  }

  std::size_t take_attribute(std::size_t at) {
    static const RE2 kDecorator(R"(@[\w.]+)");
    static const RE2 kAnnounces(R"(^(?:@(?:\w+\.)*(?:(?:Parameterized|Repeated)?Test|TestFactory)\b|)"
                                R"(#\[(?:\w+::)*(?:(?:\w+_)?test|rstest|test_case|quickcheck|proptest)\b|)"
                                R"(\[(?:Fact|Theory|Test|TestCase|TestMethod)\b))");
    static const RE2 kDisables(
        R"(^@[\w.]*(?i:skip|xfail|expectedFailure|disabled|ignore|enabledIf|enabledOn)|^@tag\b.*\bskip|)"
        R"(^#\[(?:ignore|should_panic|cfg\(|cfg_attr\(.*\b(?:ignore|should_panic)\b)|^\[(?:Ignore|Explicit)|)"
        R"(\bSkip\s*=|\benabled\s*=\s*false|^@Test\(\s*expected)");
    static const RE2 kForTests(R"(^#\[cfg\((?:all\()?test\b|^@(?:pytest\.)?fixture\b)");
    const std::string_view rest = text_.code().substr(at);
    std::size_t end = at;
    if (language_ == Language::kRust && rest.starts_with("#[")) {
      end = text_.bracket_end(at + 1);
    } else if (language_ == Language::kJava && rest[0] == '[') {
      end = text_.bracket_end(at);
    } else if (language_ == Language::kRuby && rest.starts_with("@tag")) {
      end = text_.line_end(at);
    } else if (const auto name =
                   rest[0] == '@' && language_ != Language::kShell ? match(kDecorator, at) : std::nullopt) {
      end = (*name)[0].end;
      if (text_.code().substr(end).starts_with('(')) end = text_.bracket_end(end);
    } else {
      return at;
    }
    const std::string_view attribute = code({at, end});
    if (!lead_.begin) lead_.begin = at;
    lead_.announces_test = lead_.announces_test || has_match(attribute, kAnnounces);
    lead_.for_tests = lead_.for_tests || has_match(attribute, kForTests);
    if (attribute != "#[cfg(test)]" && has_match(attribute, kDisables) && lead_.marks.size() < kMaxFileMarks)
      lead_.marks.insert(mark_at({at, end}));
    return end;
  }

  std::size_t take_directive(std::size_t at) {
    static const RE2 kDirective(R"(#\s*(if|endif|el))");
    const std::size_t end = text_.line_end(at);
    const auto directive = match(kDirective, at);
    const std::string word = directive ? name_at((*directive)[1]) : "";
    if (word == "if") conditions_.push_back(mark_at({at, end}));
    if (word == "el" && !conditions_.empty()) conditions_.back() = mark_at({at, end});
    if (word == "endif" && !conditions_.empty()) conditions_.pop_back();
    return end;
  }

  // A module, class, group or condition that tests may lie in.
  std::size_t take_scope(std::size_t at, const Lead& lead) {
    static const RE2 kModule(R"((?:pub(?:\([^)]*\))?\s+)?mod\s+(\w+)\s*([{;]))");
    static const RE2 kClass(R"((?:\w+ +){0,4}class +(\w+)(.*))");
    static const RE2 kGroup(R"(((?:\w+\.)?[xf]?(?:describe|suite|context)(?:\.\w+)*)[ (]+("+)?)");
    static const RE2 kCondition(R"((?:(?:static )?if\b|version\s*\().*)");
    static const RE2 kSkipsGroup(R"(^x|\.(?:skip|todo|fixme|runIf))");
    if (scopes_.size() >= kMaxScopeDepth) return at;
    Scope scope;
    scope.marks = lead.marks;
    std::optional<Groups> found;
    if (language_ == Language::kRust) {
      if (found = match(kModule, at); !found) return at;
      scope.name = "mod " + name_at((*found)[1]);
      scope.for_tests = lead.for_tests;
      if (code((*found)[2]) == ";") return take_module_link(at, lead, *found);
    } else if (found = match(kClass, at); found) {
      const std::string name = name_at((*found)[1]);
      scope.name = "class " + name;
      scope.for_tests =
          language_ == Language::kPython &&
          (contains(code((*found)[0]), "Test") || contains(code({at, text_.block_end(at)}), "self.assert"));
      if (language_ == Language::kPython && !name.starts_with("Test") && !code((*found)[2]).starts_with('('))
        scope.marks.insert("in a class that is not collected");
      defines_more_ = defines_more_ || (scopes_.empty() && !scope.for_tests);
    } else if (found = match(kGroup, at); found) {
      scope.name = "group " + name_at((*found)[2]);
      scope.for_tests = true;
      if (has_match(code((*found)[1]), kSkipsGroup)) scope.marks.insert(mark_at((*found)[1]));
    } else if (found = match(kCondition, at); found && language_ != Language::kShell) {
      scope.name = mark_at({at, at + std::min(code((*found)[0]).find('{'), code((*found)[0]).size())});
      scope.for_tests = scope.name == "if(import.meta.vitest)" || scope.name == "version(unittest)";
      if (!scope.for_tests) scope.marks.insert(scope.name);
    } else {
      return at;
    }
    scope.span = {lead.begin.value_or(at), text_.block_end(at)};
    scope.indent = text_.indent_at(at);
    const std::string_view line = text_.code().substr(at, kMaxHeaderBytes);
    const std::size_t opening = line.find_first_of(language_ == Language::kPython ? "\n" : "{\n");
    const std::size_t inside = at + std::min(opening, line.size() - 1) + 1;
    if (scope.for_tests || language_ == Language::kRust) headers_.push_back({scope.span.begin, inside});
    scopes_.push_back(std::move(scope));
    // A module without cases has helpers, or tests that a macro makes.
    if (language_ == Language::kRust && lead.for_tests) region_of_scopes();
    return inside;
  }

  void add_link(std::string name, std::set<std::string> marks) {
    TestCase& link = out_.cases.emplace_back();
    link.kind = TestKind::kLink;
    link.name = std::move(name);
    link.marks = std::move(marks);
  }

  std::size_t take_module_link(std::size_t at, const Lead& lead, const Groups& found) {
    const std::string name = "mod " + name_at(found[1]);
    std::set<std::string> marks = lead.marks;
    // Any module may have tests, but ordinary ones get conditions for other reasons.
    std::erase_if(marks, [&](const std::string& mark) {
      return !lead.for_tests && mark != "#[cfg(any())]" && lower(mark) != "#[cfg(false)]";
    });
    add_link(name, std::move(marks));
    if (lead.for_tests && region_of_scopes().empty())
      add_region(name, {*lead.begin, found[0].end}, text_.indent_at(at), false);
    if (lead.for_tests) headers_.push_back({*lead.begin, found[0].end});
    return found[0].end;
  }

  [[nodiscard]] std::optional<Header> call_header_at(std::size_t at) const {
    static const RE2 kCall(R"((?:await\s+)?(?:Deno\.|t\.)?((?:[xf]?it|x?test|specify)(?:\.\w+)*)[\s(]+("+)|)"
                           R"((?:DOCTEST_|TEMPLATE_)?(?:TEST_CASE\w*|SCENARIO)\s*\(\s*(?:\w+\s*,\s*)?"+)");
    static const RE2 kTable(R"((x?(?:it|test)(?:\.\w+)*\.(?:each|for|skipIf|runIf))\s*(\(|"+))");
    static const RE2 kName(R"(\s*\(\s*("+))");
    static const RE2 kSkips(R"(^x|\.(?:skip|todo|fail|fixme|ignore|runIf))");
    if (const auto table = match(kTable, at)) {
      const TextSpan rows = (*table)[2];
      const auto name = match(kName, code(rows) == "(" ? text_.bracket_end(rows.begin) : rows.end);
      if (name) return Header{name_at((*name)[1]), (*name)[1], has_match(code((*table)[1]), kSkips), false};
    }
    const auto call = match(kCall, at);
    if (!call) return std::nullopt;
    const TextSpan name{at + code((*call)[0]).find('"'), (*call)[0].end};
    const bool macro = code((*call)[1]).empty();
    return Header{name_at(name), name, has_match(code((*call)[1]), kSkips),
                  macro || language_ == Language::kZig};
  }

  [[nodiscard]] std::optional<Header> header_at(std::size_t at, const Lead& lead) const {
    static const RE2 kRustFunction(R"([^{};]*?\bfn\s+(\$?\w+))");
    static const RE2 kMethod(R"([^(){};=]*?(\w+|"+)\s*\()");
    static const RE2 kBats(R"(@test\s+("+))");
    static const RE2 kBlock(R"((?:(?:pure|nothrow) +)*(unittest)\s*\{|test(?: +([\w.]+))?\s*\{)");
    static const RE2 kPair(R"((?:TYPED_)?TEST(?:_[FP])?\s*\(\s*(\w+)\s*,\s*(\w+))");
    static const RE2 kDisabled(R"(\bDISABLED_)");
    static const RE2 kSingle(R"((?:BOOST_\w+_TEST_CASE|START_TEST|TEST)\s*\(\s*(\w+))");
    static const RE2 kFunction(
        R"((?:\w+ +){0,4}(?:def|func|function|void) +(?:\([^()]*\) *)?((?:test|Test|Fuzz|Example)\w*))");
    const auto named = [&](const RE2& pattern, bool certain) -> std::optional<Header> {
      const auto found = match(pattern, at);
      return found ? std::optional(Header{name_at((*found)[1]), (*found)[1], false, certain}) : std::nullopt;
    };
    if (lead.announces_test) return named(language_ == Language::kRust ? kRustFunction : kMethod, true);
    if (language_ == Language::kRust) return std::nullopt;
    if (language_ == Language::kShell) return named(kBats, true);
    if (const auto block =
            language_ == Language::kZig || language_ == Language::kD ? match(kBlock, at) : std::nullopt) {
      const std::string name = name_at((*block)[1]) + name_at((*block)[2]);
      return Header{name.empty() ? "test" : name, (*block)[2], false, true};
    }
    if (const auto pair = match(kPair, at)) {
      std::string name = name_at((*pair)[1]) + "." + name_at((*pair)[2]);
      const bool disabled = RE2::GlobalReplace(&name, kDisabled, "") > 0;
      return Header{std::move(name), {(*pair)[1].begin, (*pair)[2].end}, disabled, true};
    }
    if (auto header = named(kSingle, true)) return header;
    if (auto header = call_header_at(at)) return header;
    // In a source file, `test_connection` may well be a part of the product.
    const bool in_test_class = std::ranges::any_of(scopes_, &Scope::for_tests);
    const bool in_class = !scopes_.empty() && scopes_.back().name.starts_with("class ");
    if (in_source_ && (language_ == Language::kPython ? in_class && !in_test_class : !in_class))
      return std::nullopt;
    return named(kFunction,
                 in_test_class || (language_ == Language::kPython && (uses_pytest_ || !defined_.empty())));
  }

  std::size_t take_case(std::size_t at, const Lead& lead, const Header& header) {
    TestCase test;
    test.name = header.name;
    test.span = {lead.begin.value_or(at), std::max(text_.block_end(at), header.name_span.end)};
    const std::size_t indent = text_.indent_at(at);
    test.marks = lead.marks;
    if (header.disabled) test.marks.insert("disabled");
    text_.erase(header.name_span);
    test.statements = text_.statements(test.span);
    if (language_ == Language::kGo && test.name.starts_with("Example")) add_printed_output(test);
    if (in_source_ && !header.certain && !has_assertion(test.statements)) {
      defines_more_ = true;
      return test.span.end;
    }
    add_marks_of_body(test);
    const std::size_t end = test.span.end;
    add_case(std::move(test), indent);
    return end;
  }

  // An example of Go runs only if a comment says what it prints.
  void add_printed_output(TestCase& test) const {
    static const RE2 kOutput(R"((?is)(//\s*(?:unordered )?output:.*))");
    std::string comment;
    if (!RE2::PartialMatch(re2_text(raw_.substr(test.span.begin, test.span.end - test.span.begin)), kOutput,
                           &comment))
      return;
    Statement& output = test.statements.emplace_back(Statement{"", true});
    for (const std::string_view word : words_of(comment, " \t\r\n")) output.text.append(word) += ' ';
  }

  void add_marks_of_body(TestCase& test) const {
    static const RE2 kSkips(
        R"((\b(?:t|this|ctx|context|pytest)\.(?:skip|todo|xfail|Skip|Skipf|SkipNow)\(|[sS]kipTest\b|)"
        R"(GTEST_SKIP|\bSKIP\(|SkipZigTest|doctest::(?:skip|may_fail|should_fail)|\bassume(?:True|False)\(|)"
        R"(\bmarks\s*=.*(?:skip|xfail)|)"
        R"(\b(?:skip|todo|ignore)\s*:\s*(?:true|").*\}\s*,\s*(?:async|\(|function)))");
    static const RE2 kHidden(R"(^[^{]*"[^"]*\[(?:\.|!hide|!mayfail|!shouldfail))");
    re2::StringPiece rest = re2_text(code(test.span));
    for (std::string mark; test.marks.size() < kMaxListedNames && RE2::FindAndConsume(&rest, kSkips, &mark);)
      test.marks.insert(mark.substr(0, mark.find_first_of(" (=:")));
    if (language_ == Language::kC && has_match(text_.plain(test.span), kHidden)) test.marks.insert("hidden");
    if (returns_early(test.statements)) test.marks.insert("return");
  }

  // The key of the outermost scope that is for tests; empty: there is none.
  std::string region_of_scopes() {
    const auto scope = std::ranges::find_if(scopes_, &Scope::for_tests);
    if (scope == scopes_.end()) return {};
    if (scope->region.empty()) scope->region = add_region(scope->name, scope->span, scope->indent, false);
    return scope->region;
  }

  std::string add_region(const std::string& name, TextSpan span, std::size_t indent, bool is_helper) {
    std::string key = name + " " + std::to_string(++region_names_[name]);
    // Where the text was misread, regions could overlap.
    if (!in_source_ || (!out_.regions.empty() && out_.regions.back().span.end > span.begin)) return {};
    out_.regions.push_back({key, span, indent, is_helper});
    return key;
  }

  void add_case(TestCase test, std::size_t indent) {
    test.marks.insert(file_marks_.begin(), file_marks_.end());
    test.marks.insert(
        conditions_.begin(),
        conditions_.begin() + std::min<std::ptrdiff_t>(std::ssize(conditions_), kMaxScopeDepth));
    for (const Scope& scope : scopes_) test.marks.insert(scope.marks.begin(), scope.marks.end());
    test.region = region_of_scopes();
    if (test.region.empty()) test.region = add_region(test.name, test.span, indent, false);
    if (language_ == Language::kPython) {  // of two functions with one name, only the later one is left
      const auto [earlier, is_new] =
          (scopes_.empty() ? defined_ : scopes_.back().defined).try_emplace(test.name, out_.cases.size());
      if (!is_new) out_.cases[std::exchange(earlier->second, out_.cases.size())].marks.insert("redefined");
    }
    text_.erase(test.span);
    out_.cases.push_back(std::move(test));
  }

  void add_support() {
    static const RE2 kExits(R"(^(?:(?:sys|process|os)\.)?_?[eE]xit(?: 0|\(0?\))$)");
    for (const TextSpan header : headers_) text_.erase(header);
    TestCase support;
    support.kind = TestKind::kSupport;
    if (!in_source_) support.statements = text_.statements({0, raw_.size()});
    for (const TestRegion& region : out_.regions) {
      for (Statement& statement : text_.statements(region.span))
        support.statements.push_back(std::move(statement));
    }
    if (support.statements.empty()) return;
    if (std::any_of(support.statements.begin(), support.statements.end() - 1,
                    [](const Statement& statement) { return has_match(statement.text, kExits); }))
      support.marks.insert("exit");
    out_.cases.push_back(std::move(support));
  }

  const Language language_;
  const std::string_view raw_;
  CodeText text_;
  const bool in_source_;
  const bool uses_pytest_ = contains(raw_, "import pytest");
  Lead lead_;
  std::vector<Scope> scopes_;
  std::vector<std::string> conditions_;  // of the preprocessor
  std::vector<TextSpan> headers_;        // of scopes
  std::set<std::string> file_marks_;
  std::map<std::string, std::size_t> defined_;  // the cases outside of all scopes
  std::map<std::string, int> region_names_;
  bool defines_more_ = false;
  TestOutline out_;
};

TestCase lines_as_support(std::string_view text, bool asserted) {
  // Where insta took a snapshot is no part of what it asserts.
  static const RE2 kOrigin(R"(^(?:source|assertion_line|expression|snapshot_kind): )");
  TestCase data;
  data.kind = TestKind::kSupport;
  if (contains(text, std::string_view("\0", 1))) {
    data.statements.push_back({std::to_string(std::hash<std::string_view>()(text)), asserted});
    return data;
  }
  const bool has_head = text.starts_with("---");
  for (const std::string_view line : lines_of(text)) {
    if (strip(line).empty() || (has_head && has_match(line, kOrigin))) continue;
    data.statements.push_back(
        {std::string(line.substr(0, line.size() - (line.ends_with(',') ? 1 : 0))), asserted});
  }
  return data;
}

}  // namespace

std::string TestCase::body() const {
  std::string out;
  for (const Statement& statement : statements) out.append(statement.text) += '\n';
  return out;
}

TestOutline outline_of(std::string_view path, std::string_view text, TestHost host, bool doctests) {
  static const RE2 kSpeaksOfTests(R"((?i:test)|\[(?:Fact|Theory)|SCENARIO|quickcheck|\bmod |\bx?it[ (.])");
  TestOutline outline;
  if (text.empty()) return outline;
  Language language = language_of(path);
  if (language == Language::kData && text.starts_with("#!")) language = Language::kOther;
  const bool in_source = host == TestHost::kSource;
  const bool binary = contains(text, std::string_view("\0", 1));
  const bool asserted = host == TestHost::kSnapshot || host == TestHost::kTestData;
  if (asserted || binary || !is_program(language)) {
    if (!in_source) outline.cases.push_back(lines_as_support(text, asserted));
    if (asserted || binary) return outline;
  } else if (!in_source || has_match(text, kSpeaksOfTests)) {
    outline = OutlineReader(language, text, in_source).read();
  }
  if (doctests || language == Language::kRust) {
    for (TestCase& example : doctests_of(language, text)) outline.cases.push_back(std::move(example));
  }
  return outline;
}

}  // namespace ez::agents::checks
