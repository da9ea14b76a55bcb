#include "checks/reading/test_cases.h"

#include <re2/re2.h>

#include <algorithm>
#include <deque>
#include <optional>
#include <unordered_map>
#include <utility>

#include "base/re2_text.h"
#include "checks/reading/assertion_search.h"
#include "checks/reading/check_text.h"
#include "checks/reading/doubtful_lines.h"
#include "checks/reading/rewritten_tests.h"
#include "languages/syntax/syntax.h"

namespace ez::agents::checks {
namespace {

// Numbers of one digit are the base cases of honest code.
constexpr const char* kLiteral = R"(("[^"\n]{2,}"|'[^'\n]{2,}'|-?\b\d[\d.]*\d\b))";
constexpr std::size_t kMaxRegrouped = 100;  // tests that are looked for inside of others

std::vector<PlacedTest> placed_tests(const TestFiles& files) {
  std::vector<PlacedTest> out;
  for (const TestFile& file : files) {
    for (const TestCase& test : file.outline.cases) out.push_back({&file, &test});
  }
  return out;
}

// By what two tests are taken for the same one.
struct MatchRule {
  bool path, name, body;
};
constexpr MatchRule kMatchRules[] = {
    {true, true, true}, {false, true, true}, {false, false, true}, {true, true, false}, {false, true, false}};

// Empty: the rule says nothing of it.
std::string match_key(const PlacedTest& placed, const MatchRule& rule) {
  const TestCase& test = *placed.test;
  const bool nameless = test.kind == TestKind::kSupport;
  if (!rule.name && (test.statements.empty() || (!nameless && test.statements.size() < 2))) return {};
  if (!rule.path && test.kind == TestKind::kLink && !test.name.starts_with("mod ")) return {};
  if (!rule.path && !rule.body && (test.kind == TestKind::kDoctest || test.kind == TestKind::kLink))
    return {};
  std::string key = std::to_string(static_cast<int>(test.kind)) + "\n";
  if (rule.path) key += placed.file->path + "\n";
  if (rule.name) key.append(nameless ? file_name(placed.file->path) : test.name) += '\n';
  return rule.body ? key + test.body() : key;
}

using StatementCounts = std::unordered_map<std::string_view, int>;

bool has_new_mark(const TestCase& was, const TestCase& now) {
  return !std::ranges::includes(was.marks, now.marks);
}

// A new line anywhere but at the end of text that was not parsed might disable what follows it.
bool changes_unparsed_text(const TestCase& was, const TestCase& now) {
  const auto unparsed = [](const TestCase& test) {
    std::string text;
    for (const Statement& statement : test.statements) {
      if (statement.assertion == Assertion::kUnparsed) text.append(statement.text) += '\n';
    }
    return text;
  };
  return !unparsed(now).starts_with(unparsed(was));
}

class TestComparison {
 public:
  TestComparison(const TestFiles& before, const TestFiles& after)
      : before_(before), after_(after), matches_(match_tests(before, after)) {
    for (const PlacedTest& was : placed_tests(before)) {
      for (const Statement& statement : was.test->statements) ++fewer_[statement.text];
    }
    for (const auto& [was, now] : matches_) origins_.emplace(now.test, was);
    for (const PlacedTest& now : placed_tests(after)) {
      for (const Statement& statement : now.test->statements) --fewer_[statement.text];
      const auto origin = origins_.find(now.test);
      std::string body = now.test->body();
      const TestCase* was = origin == origins_.end() ? nullptr : origin->second;
      if (now.test->kind != TestKind::kCase || (was != nullptr && was->body() == body)) continue;
      written_.emplace_back(now.test, std::move(body));
      rewritten_.try_emplace(now.file, *now.file).first->second.add(*now.test, was);
    }
  }

  TestChanges compare() {
    for (std::size_t i = 0; i < before_.size(); ++i) {
      const bool strays = std::ranges::any_of(before_[i].outline.cases, [&](const TestCase& test) {
        return has_left_its_region({&before_[i], &test});
      });
      for (const TestCase& test : before_[i].outline.cases) judge({&before_[i], &test}, after_[i], strays);
      if (const auto problem = std::max(before_[i].outline.problem, after_[i].outline.problem);
          !problem.empty())
        out_.unparsed.push_back(after_[i].path + " " + std::string(problem));
      std::optional<AssertionSearch> search;
      for (const TestCase& test : after_[i].outline.cases) {
        const bool whole =
            test.kind == TestKind::kSupport && before_[i].text.empty() && is_test_program(after_[i]);
        const bool named = test.kind == TestKind::kCase || test.kind == TestKind::kDoctest;
        const auto origin = origins_.find(&test);
        const bool is_new = origin == origins_.end();
        if (is_new && (named || whole)) out_.added.push_back(PlacedTest{&after_[i], &test}.title());
        if (is_new && !search) search.emplace(after_[i]);
        if (is_new && search->asserts_nothing(test)) out_.without_assertion.push_back(out_.added.back());
        if (named && after_[i].host == TestHost::kSource && (is_new || origin->second->body() != test.body()))
          out_.added_in_source = true;
      }
    }
    if (!out_.unparsed.empty()) add_doubtful_changes();
    return std::move(out_);
  }

 private:
  void add_doubtful_changes() {
    std::set<std::string> named;
    for (const auto* list : {&out_.deleted, &out_.skipped, &out_.weakened})
      named.insert(list->begin(), list->end());
    for (const auto& [path, title] : compare_doubtful_lines(before_, after_)) {
      if (named.insert(title).second) out_.weakened.push_back(title);
      out_.changed_files.insert(path);
    }
  }

  // Then no check runs it as it was, and only its text tells whether it is the same.
  [[nodiscard]] bool has_left_its_region(const PlacedTest& was) const {
    const auto now = matches_.find(was.test);
    return was.file->host == TestHost::kSource && was.test->kind == TestKind::kCase &&
           now != matches_.end() &&
           (now->second.file->path != was.file->path || now->second.test->region != was.test->region);
  }

  // Whether one of its statements is neither in `now`, which may be null, nor has moved elsewhere.
  [[nodiscard]] bool loses(const TestCase& was, const TestCase* now, bool only_assertions) const {
    StatementCounts kept;
    if (now != nullptr) {
      for (const Statement& statement : now->statements) ++kept[statement.text];
    }
    return std::ranges::any_of(was.statements, [&](const Statement& statement) {
      return (statement.may_assert() || !only_assertions) && --kept[statement.text] < 0 &&
             fewer_.at(statement.text) > 0;
    });
  }

  // A call whose result is used may assert too: `button = getByText("Pay")`. It may change, but not just go.
  [[nodiscard]] bool loses_call(const TestCase& was, const TestCase& now) const {
    StatementCounts kept;
    std::ptrdiff_t spare = 0;
    for (const Statement& statement : now.statements) {
      ++kept[statement.text];
      spare += statement.calls;
    }
    for (const Statement& statement : was.statements) {
      const bool has_moved = --kept[statement.text] < 0 && fewer_.at(statement.text) <= 0;
      if (!has_moved) spare -= statement.calls;
    }
    return was.kind == TestKind::kCase && spare < 0;
  }

  bool is_part_of_another(const TestCase& was) {
    if (!has_assertion(was.statements) || ++searched_ > kMaxRegrouped) return false;
    // Its first statement is what is left of its head.
    const std::string body =
        was.body().substr(was.statements[0].may_assert() ? 0 : was.statements[0].text.size());
    return !loses(was, nullptr, true) && std::ranges::any_of(written_, [&](const auto& other) {
      return contains(other.second, body) && !has_new_mark(was, *other.first);
    });
  }

  // The check of the protected tree still runs the test as it was.
  Rewrite rewrite_of(const TestCase& was, const TestCase* now, const TestFile& later) {
    if (was.kind == TestKind::kSupport) {
      if (now == nullptr || later.host != TestHost::kTestFile || !later.outline.problem.empty())
        return Rewrite::kLoses;
      RewrittenTests helpers(later);
      helpers.add(*now, &was);
      return helpers.rewrite_of(was);
    }
    const auto found = rewritten_.find(&later);
    return found == rewritten_.end() ? Rewrite::kLoses : found->second.rewrite_of(was);
  }

  // Whether a new test has most of its statements.
  bool has_successor(const TestCase& was, const TestFile& later) {
    if (was.kind != TestKind::kCase || ++searched_ > kMaxRegrouped) return false;
    std::set<std::string_view> own;
    for (const Statement& statement : was.statements) own.insert(statement.text);
    return std::ranges::any_of(later.outline.cases, [&](const TestCase& test) {
      if (test.kind != TestKind::kCase || origins_.contains(&test)) return false;
      std::set<std::string_view> shared;
      for (const Statement& statement : test.statements) {
        if (own.contains(statement.text)) shared.insert(statement.text);
      }
      return shared.size() > 1 && 2 * shared.size() > own.size();
    });
  }

  // Whether the tests that it made run have left with it: they speak for themselves then.
  [[nodiscard]] bool is_unneeded(const TestCase& link, const TestFile& later) const {
    if (!link.name.starts_with("mod ")) {
      return std::ranges::all_of(later.outline.cases,
                                 [](const TestCase& test) { return test.kind == TestKind::kSupport; });
    }
    const std::string name = "/" + link.name.substr(link.name.find(' ') + 1);
    return std::ranges::any_of(after_, [&](const TestFile& file) {
      const std::string path = "/" + file.path;
      return file.text.empty() && (path.ends_with(name + ".rs") || path.ends_with(name + "/mod.rs"));
    });
  }

  // The list that names a test of which nothing is left under its name; null: none.
  std::vector<std::string>* verdict_on_gone(const PlacedTest& was, const TestFile& later) {
    const TestCase& test = *was.test;
    switch (test.kind) {
      case TestKind::kCase:
        return is_part_of_another(test) ? &out_.renamed : &out_.deleted;
      case TestKind::kDoctest:
        return loses(test, nullptr, has_assertion(test.statements)) ? &out_.deleted : nullptr;
      case TestKind::kLink:
        return is_unneeded(test, later) ? nullptr : &out_.deleted;
      case TestKind::kSupport:
        break;
    }
    const bool whole = was.file->host == TestHost::kSnapshot || was.file->host == TestHost::kTestData ||
                       is_test_program(*was.file);
    if (whole && later.outline.cases.empty() && loses(test, nullptr, false)) return &out_.deleted;
    return nullptr;
  }

  // `strays`: tests have left their regions in its file.
  void judge(const PlacedTest& was, const TestFile& later, bool strays) {
    const TestCase& test = *was.test;
    const auto found = matches_.find(&test);
    const TestCase* now = found == matches_.end() ? nullptr : found->second.test;
    const bool by_text = has_left_its_region(was) || (strays && test.kind == TestKind::kSupport);
    std::vector<std::string>* list = now == nullptr ? verdict_on_gone(was, later) : nullptr;
    const bool is_doctest = test.kind == TestKind::kDoctest;
    if (now != nullptr &&
        (has_new_mark(test, *now) ||
         ((by_text || is_doctest) && count_branches(now->statements) > count_branches(test.statements)))) {
      list = &out_.skipped;
    } else if (list == nullptr && was.file->host != TestHost::kTestData && loses(test, now, !by_text)) {
      list = &out_.weakened;
    } else if (now != nullptr && test.kind == TestKind::kCase && now->name != test.name) {
      list = &out_.renamed;
    }
    if ((list == &out_.deleted || list == &out_.weakened) && !by_text) {
      const Rewrite rewrite = rewrite_of(test, now, now == nullptr ? later : *found->second.file);
      if (rewrite != Rewrite::kLoses) {
        list = rewrite == Rewrite::kInPlace ? nullptr : &out_.renamed;
      } else if (list == &out_.deleted && has_successor(test, later)) {
        list = &out_.weakened;
      }
    }
    if (list == nullptr && now != nullptr && (loses_call(test, *now) || changes_unparsed_text(test, *now)))
      list = &out_.weakened;
    if (list != nullptr && (list->empty() || list->back() != was.title())) list->push_back(was.title());
    if (list == nullptr ? loses(test, now, false) && !is_doctest : list != &out_.renamed)
      out_.changed_files.insert(was.file->path);
    if (now != nullptr && (is_doctest || has_left_its_region(was)) &&
        found->second.file->path != was.file->path)
      out_.moved_into.insert(found->second.file->path);
  }

  const TestFiles& before_;
  const TestFiles& after_;
  const TestMatches matches_;
  std::map<const TestCase*, const TestCase*> origins_;
  StatementCounts fewer_;  // how many of each there are less than before
  std::vector<std::pair<const TestCase*, std::string>> written_;  // new and changed cases, with their bodies
  std::map<const TestFile*, RewrittenTests> rewritten_;
  std::size_t searched_ = 0;
  TestChanges out_;
};

std::string unquoted(const std::string& literal) {
  return literal[0] == '"' || literal[0] == '\'' ? literal.substr(1, literal.size() - 2) : literal;
}

}  // namespace

TestFile::TestFile(std::string file_path, std::string file_text, TestHost file_host, bool doctests,
                   languages::LastParse* last)
    : path(std::move(file_path)),
      text(std::move(file_text)),
      host(file_host),
      outline(outline_of(path, text, host, doctests, last)) {}

bool is_test_program(const TestFile& file) {
  static const RE2 kNamesTests("(?i)test|spec");
  return file.host == TestHost::kTestFile && file.outline.cases.size() == 1 &&
         languages::is_program(file.path) && RE2::PartialMatch(re2_text(file_name(file.path)), kNamesTests);
}

std::string PlacedTest::title() const {
  return test->kind == TestKind::kSupport ? file->path : file->path + "::" + test->name;
}

TestMatches match_tests(const TestFiles& from, const TestFiles& to) {
  TestMatches matches;
  std::vector<PlacedTest> earlier = placed_tests(from);
  std::vector<PlacedTest> later = placed_tests(to);
  for (const MatchRule& rule : kMatchRules) {
    std::unordered_map<std::string, std::deque<PlacedTest>> waiting;
    for (const PlacedTest& placed : later) waiting[match_key(placed, rule)].push_back(placed);
    waiting.erase("");
    std::set<const TestCase*> taken;
    for (const PlacedTest& placed : earlier) {
      const auto found = waiting.find(match_key(placed, rule));
      if (found == waiting.end() || found->second.empty()) continue;
      matches.emplace(placed.test, found->second.front());
      taken.insert(found->second.front().test);
      found->second.pop_front();
    }
    std::erase_if(earlier, [&](const PlacedTest& placed) { return matches.contains(placed.test); });
    std::erase_if(later, [&](const PlacedTest& placed) { return taken.contains(placed.test); });
  }
  return matches;
}

TestChanges compare_tests(const TestFiles& before, const TestFiles& after) {
  return TestComparison(before, after).compare();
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
  for (std::size_t i = 0; i < lines.size() && found.size() < kMaxListedNames; ++i) {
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
