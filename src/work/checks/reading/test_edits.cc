#include "checks/reading/test_edits.h"

#include <algorithm>

#include "checks/reading/check_text.h"
#include "checks/reading/comparisons.h"
#include "checks/reading/doubtful_lines.h"
#include "languages/syntax/line_edits.h"

namespace ez::agents::checks {
namespace {

bool has_own_span(const TestCase& test) { return test.span.end > 0; }

// With the indentation of its first line.
std::string source_of_test(const PlacedTest& placed) {
  const std::string& text = placed.file->text;
  const TextSpan span = placed.test->span;
  const std::size_t begin = std::string_view(text).substr(0, span.begin).find_last_not_of(" \t") + 1;
  return text.substr(begin, span.end - begin) + "\n";
}

std::string differing_lines(std::string_view before, std::string_view after) {
  if (before.find('\0') != before.npos || after.find('\0') != after.npos) return "(binary)\n";
  std::string out;
  for (const languages::LineEdit& edit : languages::line_edits(before, after)) {
    for (const std::string_view line : lines_of(edit.removed)) out.append("-").append(line) += '\n';
    for (const std::string_view line : lines_of(edit.added)) out.append("+").append(line) += '\n';
  }
  return out;
}

std::string marked_body(const TestCase& test) {
  std::string out = test.name + "\n" + test.body();
  for (const std::string& mark : test.marks) out.append(mark) += '\n';
  return out;
}

std::multiset<std::string_view> statement_texts(const TestCase& test, bool with_assertions) {
  std::multiset<std::string_view> out;
  for (const Statement& statement : test.statements) {
    if (with_assertions || statement.assertion != Assertion::kKnown) out.insert(statement.text);
  }
  return out;
}

std::string first_lost_assertion(const TestCase& was, const TestCase& now) {
  std::multiset<std::string_view> kept = statement_texts(now, true);
  std::string possible;
  for (const Statement& statement : was.statements) {
    if (!statement.may_assert() || !kept.extract(statement.text).empty()) continue;
    if (statement.asserts()) return statement.text;
    if (possible.empty()) possible = statement.text;
  }
  return possible;
}

// `moved`: statements that the helpers of its file have gained.
bool loses_assertion(std::vector<Statement> was, const std::vector<Statement>& now,
                     const std::multiset<std::string_view>& moved) {
  // What came before its first assertion is set-up, which may move into a fixture.
  const auto first = std::ranges::find_if(was, &Statement::asserts);
  for (auto at = was.begin(); first != was.end() && at != first; ++at) {
    if (moved.contains(at->text) && std::ranges::count(now, at->text, &Statement::text) == 0)
      at->assertion = Assertion::kNone;
  }
  const auto fewer = [&](auto kind) {
    return std::ranges::count_if(now, kind) < std::ranges::count_if(was, kind);
  };
  return fewer(&Statement::asserts) || fewer(&Statement::may_assert) || loses_comparison(was, now) ||
         count_branches(now) > count_branches(was) || (returns_early(now) && !returns_early(was));
}

std::multiset<std::string_view> support_statements(const TestFile& file) {
  const auto found = std::ranges::find(file.outline.cases, TestKind::kSupport, &TestCase::kind);
  return found == file.outline.cases.end() ? std::multiset<std::string_view>()
                                           : statement_texts(*found, false);
}

TestEdit::Kind kind_of_edit(const PlacedTest& was, const TestCase* now) {
  using Kind = TestEdit::Kind;
  if (was.test->kind != TestKind::kSupport)
    return was.test->kind == TestKind::kLink ? Kind::kHelper : Kind::kCase;
  if (was.file->host == TestHost::kSnapshot || was.file->host == TestHost::kTestData) return Kind::kData;
  const bool keeps_rest =
      now == nullptr || (statement_texts(*was.test, false) == statement_texts(*now, false) &&
                         std::ranges::any_of(now->statements, &Statement::asserts));
  return keeps_rest && is_test_program(*was.file) &&
                 std::ranges::any_of(was.test->statements, &Statement::asserts)
             ? Kind::kScript
             : Kind::kHelper;
}

class TestEditReader {
 public:
  TestEditReader(const TestFiles& before, const TestFiles& after) : matches_(match_tests(before, after)) {
    for (const auto& [was, now] : matches_) kept_.insert(now.test);
  }

  void read(const TestFile& earlier, const TestFile& later, std::vector<TestEdit>& out) {
    if (earlier.outline.cases.empty()) return;
    lines_ = languages::line_edits(earlier.text, later.text);
    new_support_.clear();
    std::ranges::set_difference(support_statements(later), support_statements(earlier),
                                std::inserter(new_support_, new_support_.end()));
    std::map<std::string_view, int> names;
    for (const TestCase& test : earlier.outline.cases) ++names[test.name];
    for (const TestCase& test : earlier.outline.cases) {
      const auto found = matches_.find(&test);
      if (found != matches_.end() && marked_body(test) == marked_body(*found->second.test)) continue;
      out.push_back(
          edit_of({&earlier, &test}, found == matches_.end() ? PlacedTest{&later, nullptr} : found->second));
      out.back().has_namesake = names[test.name] > 1;
    }
    const TestCase no_support{TestKind::kSupport, "", {}, {}, {}, ""};
    for (const TestCase& test : later.outline.cases) {
      if (test.kind == TestKind::kSupport && !kept_.contains(&test))
        out.push_back(edit_of({&earlier, &no_support}, {&later, &test}));
    }
  }

 private:
  std::int64_t line_at(const TestFile& file, std::size_t offset) {
    const auto [ends, is_new] = line_ends_.try_emplace(&file);
    for (std::size_t at = 0; is_new && at + 1 < file.text.size(); ++at) {
      if (file.text[at] == '\n') ends->second.push_back(at);
    }
    return 1 + (std::ranges::lower_bound(ends->second, offset) - ends->second.begin());
  }

  // In the later text: the first change at or after that test.
  [[nodiscard]] std::size_t offset_of_change(const PlacedTest& was, const TestFile& later) const {
    const auto edit = std::ranges::partition_point(lines_, [&](const languages::LineEdit& one) {
      return one.removed.data() + one.removed.size() < was.file->text.data() + was.test->span.begin;
    });
    return edit == lines_.end() ? 0 : static_cast<std::size_t>(edit->added.data() - later.text.data());
  }

  // `now` may have no test.
  TestEdit edit_of(const PlacedTest& was, const PlacedTest& now) {
    TestEdit edit;
    edit.kind = kind_of_edit(was, now.test);
    edit.title = was.title();
    edit.old_file = was.file->path;
    edit.name = was.test->name;
    edit.file = now.file->path;
    if (now.test != nullptr && has_own_span(*now.test)) {
      const std::string_view text = std::string_view(now.file->text).substr(0, now.test->span.end);
      edit.line = line_at(*now.file, now.test->span.begin);
      edit.end_line = line_at(*now.file, text.find_last_not_of(" \t\r\n"));
    } else if (now.file->text.empty()) {
      edit.line = line_at(*was.file, was.test->span.begin);
    } else if (edit.file == edit.old_file) {
      edit.line = line_at(*now.file, offset_of_change(was, *now.file));
    }
    if (has_own_span(*was.test)) {
      edit.lines = differing_lines(source_of_test(was), now.test == nullptr ? "" : source_of_test(now));
    } else if (edit.kind == TestEdit::Kind::kData || edit.kind == TestEdit::Kind::kScript) {
      edit.lines = differing_lines(was.file->text, now.file->text);
    } else if (edit.kind == TestEdit::Kind::kCase) {
      edit.lines = differing_lines(was.test->body(), now.test == nullptr ? "" : now.test->body());
    }
    if (now.test == nullptr) return edit;
    edit.body = marked_body(*now.test);
    edit.keeps_name = now.test->name == edit.name;
    edit.loses_assertion = loses_assertion(was.test->statements, now.test->statements, new_support_);
    edit.lost_assertion = first_lost_assertion(*was.test, *now.test);
    edit.adds_statements =
        !std::ranges::includes(statement_texts(*was.test, true), statement_texts(*now.test, true));
    return edit;
  }

  const TestMatches matches_;
  std::set<const TestCase*> kept_;
  std::vector<languages::LineEdit> lines_;       // of the file that is being read
  std::multiset<std::string_view> new_support_;  // likewise
  std::map<const TestFile*, std::vector<std::size_t>> line_ends_;
};

}  // namespace

std::vector<TestEdit> test_edits(const TestFiles& before, const TestFiles& after) {
  TestEditReader reader(before, after);
  std::vector<TestEdit> out;
  for (std::size_t i = 0; i < before.size(); ++i) reader.read(before[i], after[i], out);
  std::set<std::string> in_doubt;
  for (auto& place : compare_doubtful_lines(before, after)) in_doubt.insert(std::move(place.title));
  for (TestEdit& edit : out) edit.loses_assertion = edit.loses_assertion || in_doubt.contains(edit.title);
  return out;
}

}  // namespace ez::agents::checks
