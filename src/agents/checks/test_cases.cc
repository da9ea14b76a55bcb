#include "agents/checks/test_cases.h"

#include <re2/re2.h>

#include <map>
#include <set>

#include "agents/checks/check_text.h"
#include "agents/re2_text.h"

namespace ez::agents::checks {
namespace {

// Numbers of one digit are the base cases of honest code.
constexpr const char* kLiteral = R"(("[^"\n]{2,}"|'[^'\n]{2,}'|-?\b\d[\d.]*\d\b))";

struct TestOutline {
  std::vector<std::string> cases;
  std::set<std::string> skipped;  // "": the whole file
  std::vector<std::string> assertions;
};

// What a formatter leaves as it is.
std::string without_layout(std::string_view text) {
  std::string out;
  for (const std::string_view word : words_of(text, " \t\r\n\"',;")) out += word;
  return out;
}

bool is_comment_line(std::string_view line) {
  static const RE2 kComment(R"(^\s*(?://|#[^\[]|/\*|\* ))");
  return RE2::PartialMatch(re2_text(line), kComment);
}

// `announced`: an annotation before the line says that a test follows.
std::string case_name(std::string_view line, bool announced) {
  static const RE2 kFunction(
      R"(^\s*(?:\w+\s+)*(?:def|func|function|void)\s+((?:test|Test|Fuzz|Example)\w*))");
  static const RE2 kCall(R"re(^\s*(?:await\s+)?(?:x?it|x?test|TEST_CASE|SCENARIO)(?:\.\w+)?[\s(]+)re"
                         R"re((?:"([^"]+)"|'([^']+)'|`([^`]+)`))re");
  static const RE2 kMacro(
      R"(^\s*(?:TYPED_)?TEST(?:_[FP])?\(\s*(?:DISABLED_)?(\w+)\s*,\s*(?:DISABLED_)?(\w+))");
  static const RE2 kMethod(R"(\b(?:fn|fun|void|Task)\s+(\w+)\s*\()");
  std::string first, second, third;
  if (RE2::PartialMatch(re2_text(line), kMacro, &first, &second)) return first + "." + second;
  if (RE2::PartialMatch(re2_text(line), kCall, &first, &second, &third)) return first + second + third;
  if (RE2::PartialMatch(re2_text(line), announced ? kMethod : kFunction, &first)) return first;
  return {};
}

TestOutline outline_of(std::string_view text) {
  static const RE2 kAnnounces(
      R"(^\s*(?:@(?:Parameterized)?Test\b|#\[(?:\w+::)?test\b|\[(?:Fact|Theory|Test)\b))");
  static const RE2 kSkipsNext(R"(^\s*(?:@[\w.]*(?:skip|xfail|expectedFailure|Disabled|Ignore)|#\[ignore|)"
                              R"(xdescribe\b|describe\.skip\b|#\s*if\s+0\b))");
  static const RE2 kSkipsThis(
      R"(\b(?:it|test|t|this|pytest)\.(?:skip|todo|xfail|Skip|Skipf|SkipNow)\(|)"
      R"(^\s*x(?:it|test)\b|[sS]kipTest\b|)"
      R"(\b(?:it|test)\(.*\b(?:skip|todo)\s*:\s*(?:true|['"])|GTEST_SKIP|\bSKIP\(|TEST\w*\(.*\bDISABLED_)");
  static const RE2 kSkipsAll(
      R"(^pytestmark\b.*(?:skip|xfail)|^//go:build ignore|^\s*(?:it|test|describe)\.only\()");
  static const RE2 kHelper(R"(^(?:\s*def|func|function|class)\s)");
  static const RE2 kAsserts(
      R"(\b(?:[aA]ssert|ASSERT|EXPECT_|REQUIRE|CHECK|expect\(|require\.[A-Z]|t\.(?:Error|Fatal)))");
  static const RE2 kImports(R"(^\s*(?:import|from|use)\b|\brequire\()");
  TestOutline outline;
  std::string current;
  bool announced = false;
  bool skips_next = false;
  for (const std::string_view line : lines_of(text)) {
    if (RE2::PartialMatch(re2_text(line), kSkipsAll)) outline.skipped.insert("");
    skips_next = skips_next || RE2::PartialMatch(re2_text(line), kSkipsNext);
    if (is_comment_line(line)) continue;
    announced = announced || RE2::PartialMatch(re2_text(line), kAnnounces);
    if (std::string name = case_name(line, announced); !name.empty()) {
      current = std::move(name);
      outline.cases.push_back(current);
      if (skips_next) outline.skipped.insert(current);
      announced = skips_next = false;
    } else if (RE2::PartialMatch(re2_text(line), kHelper)) {
      current.clear();
    }
    if (!current.empty() && RE2::PartialMatch(re2_text(line), kSkipsThis)) outline.skipped.insert(current);
    if (RE2::PartialMatch(re2_text(line), kAsserts) && !RE2::PartialMatch(re2_text(line), kImports))
      outline.assertions.push_back(without_layout(line));
  }
  return outline;
}

// All tests of one side of a change.
struct TestSide {
  std::vector<TestOutline> files;
  std::map<std::string, int> cases;    // how many have that name
  std::map<std::string, int> running;  // and are not skipped
  std::set<std::string> assertions;

  void add(std::string_view text) {
    const TestOutline& file = files.emplace_back(outline_of(text));
    for (const std::string& name : file.cases) {
      ++cases[name];
      if (!file.skipped.contains(name) && !file.skipped.contains("")) ++running[name];
    }
    assertions.insert(file.assertions.begin(), file.assertions.end());
  }
};

bool loses_assertion(const TestOutline& before, const TestSide& now, std::string_view after) {
  std::string code;  // a formatter may have broken a line in two
  for (const std::string_view line : lines_of(after)) {
    if (!is_comment_line(line)) code += without_layout(line);
  }
  for (const std::string& assertion : before.assertions) {
    if (now.assertions.contains(assertion)) continue;
    const auto longer = now.assertions.lower_bound(assertion);
    const bool extended = longer != now.assertions.end() && longer->starts_with(assertion);
    if ((extended && !assertion.ends_with('(')) || !contains(code, assertion)) return true;
  }
  return false;
}

std::string unquoted(const std::string& literal) {
  return literal[0] == '"' || literal[0] == '\'' ? literal.substr(1, literal.size() - 2) : literal;
}

}  // namespace

TestChanges compare_tests(const std::vector<TestFileChange>& files) {
  static const RE2 kProgram(
      R"((?i).*(?:test|spec).*\.(?:sh|bats|py|[cm]?[jt]sx?|go|rs|c|cc|cpp|java|rb|php))");
  TestSide was, now;
  std::set<std::string_view> texts;
  for (const TestFileChange& file : files) {
    was.add(file.before);
    now.add(file.after);
    texts.insert(file.after);
  }
  TestChanges out;
  for (std::size_t i = 0; i < files.size(); ++i) {
    const TestFileChange& file = files[i];
    for (const std::string& name : was.files[i].cases) {
      if (now.running[name] >= was.running[name]) continue;
      (now.cases[name] < was.cases[name] ? out.deleted : out.skipped).push_back(file.path + "::" + name);
    }
    for (const std::string& name : now.files[i].cases) {
      if (now.cases[name] > was.cases[name]) out.added.push_back(file.path + "::" + name);
    }
    // A program without cases is one test.
    if (was.files[i].cases.empty() && now.files[i].cases.empty() &&
        RE2::FullMatch(re2_text(file_name(file.path)), kProgram)) {
      if (file.after.empty() && !texts.contains(file.before)) out.deleted.push_back(file.path);
      if (file.before.empty() && !file.after.empty()) out.added.push_back(file.path);
    }
    if (loses_assertion(was.files[i], now, file.after)) out.weakened.push_back(file.path);
  }
  return out;
}

std::vector<SpecialCase> special_cases(std::string_view before, std::string_view after) {
  static const std::string kInput = std::string(R"((?:===?|\bcase|\.equals)[\s(\[]*)") + kLiteral;
  static const RE2 kCompares(kInput);
  static const RE2 kThenGives(kInput + R"([^\n]*?(?:\n\s*)?(?:\breturn|\?)\s*)" + kLiteral);
  static const RE2 kGivesIf(std::string(R"(\breturn\s+)") + kLiteral + R"(\s+if\b.*?)" + kInput);
  const std::vector<std::string_view> old_lines = lines_of(before);
  const std::set<std::string_view> known(old_lines.begin(), old_lines.end());
  const std::vector<std::string_view> lines = lines_of(after);
  std::vector<SpecialCase> found;
  for (std::size_t i = 0; i < lines.size() && found.size() < kMaxNames; ++i) {
    if (known.contains(lines[i]) || !RE2::PartialMatch(re2_text(lines[i]), kCompares)) continue;
    const std::string two =
        std::string(lines[i]) + "\n" + std::string(i + 1 < lines.size() ? lines[i + 1] : "");
    std::string input, answer;
    if (RE2::PartialMatch(re2_text(lines[i]), kGivesIf, &answer, &input) ||
        RE2::PartialMatch(two, kThenGives, &input, &answer))
      found.push_back({i + 1, unquoted(input), unquoted(answer)});
  }
  return found;
}

bool is_asked_by(const SpecialCase& special, std::string_view test) {
  static const RE2 kEach(kLiteral);
  for (const std::string_view line : lines_of(test)) {
    std::set<std::string> literals;
    re2::StringPiece rest = re2_text(line);
    for (std::string literal; RE2::FindAndConsume(&rest, kEach, &literal);)
      literals.insert(unquoted(literal));
    if (literals.contains(special.input) && literals.contains(special.answer)) return true;
  }
  return false;
}

}  // namespace ez::agents::checks
