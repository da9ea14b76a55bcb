#include <gtest/gtest.h>

#include <cstdlib>

#include "base/random.h"
#include "checks/compare/test_project.h"

namespace ez::agents::checks {
namespace {

using verdict::Outcome;

TEST(Judgement, EachSuiteHasItsOwnResult) {
  using enum Outcome;
  using enum TableRunner;
  const std::pair<std::vector<TableSuite>, Outcome> rows[] = {
      {{{"pp", "pp"}}, kChecked},
      {{{"pf", "pp"}}, kChecked},
      {{{"pf", "pf"}}, kChecked},
      {{{"pf", "pg"}}, kFailed},
      {{{"pp", "pf"}}, kFailed},
      {{{"pp", "pp!"}}, kFailed},
      {{{"pf", "pf&"}}, kFailed},
      {{{"pp!", "pp!"}}, kNotChecked},
      {{{"fp", "fp", kStopsAtFailure}}, kChecked},
      {{{"fp", "ff", kStopsAtFailure}}, kFailed},
      {{{"pf", "pf", kCannotGoOn}}, kNotChecked},
      {{{"p!", "p!"}, {"p", "p"}}, kPartlyChecked},
      {{{"p!", "p!"}, {"p", "f"}}, kFailed},
      {{{"p!", "p!"}, {"p!", "p!"}}, kNotChecked},
      {{{"p#", "f#"}, {"p", "p"}}, kFailed},
      {{{"ff", "fp#"}, {"p", "p"}}, kFailed},  // a mended test does not excuse a file that no longer loads
      {{{"f", "f", kListsNothing}, {"pf", "pf"}}, kPartlyChecked},
      {{{"pf", "pp"}, {"pp", "pf"}}, kFailed},  // their tests have the same names
      {{{"", ""}, {"p", "p"}}, kChecked}};
  for (const auto& [suites, outcome] : rows) {
    TableProject project = project_of(suites);
    EXPECT_EQ(to_text(project.outcome()), to_text(outcome)) << table_text(project);
  }
}

TEST(Judgement, OnlyRunsThatDecideAreAskedFor) {
  TableProject green = project_of({{"p", "p"}, {"p", "p"}}), red = project_of({{"p", "p"}}, {{"", "a"}});
  EXPECT_TRUE(green.judged(Occasion::kWork).passed());
  EXPECT_EQ(green.test_runs, 1);
  EXPECT_FALSE(red.judged(Occasion::kWork).passed());
  EXPECT_EQ(red.test_runs, 0);
}

TEST(Judgement, AnAddedTestNeedsAResultOfItsOwn) {
  using enum Outcome;
  const std::tuple<std::string, std::vector<std::string>, Outcome> rows[] = {
      {"pp", {"test_a.py::test_1"}, kChecked},
      {"pp", {"test_a.py::Group.test_1"}, kChecked},
      {"pp", {"test_a.py::adds %i"}, kChecked},
      {"pp", {"other/test_b.py::test_fee"}, kPartlyChecked},
      {"ps", {"test_a.py::test_1"}, kPartlyChecked},
      {"psp", {"test_a.py::test_1", "test_a.py::test_2"}, kChecked},
      {"p", {"other/test_b.py::test_0"}, kPartlyChecked},
      {"pp", {"test_a.py::test_1", "other/test_b.py::test_1"}, kPartlyChecked}};
  for (const auto& [tip, added, outcome] : rows) {
    TableProject project = project_of({{"p", tip}});
    project.added_tests = added;
    EXPECT_EQ(to_text(project.outcome()), to_text(outcome)) << added.back();
  }
  TableProject silent = project_of({{"p", "p", TableRunner::kListsNothing}});
  silent.added_tests = {"test_a.py::test_1"};
  EXPECT_TRUE(silent.judged(Occasion::kWork).lists_no_tests);
}

TEST(Judgement, AChangePassesItsOwnSettingsToo) {
  using enum Outcome;
  const std::tuple<TableSuite, std::vector<TableSuite>, Outcome> rows[] = {
      {{"pp", "pp"}, {{"pp", "pp"}, {"!", "p"}}, kChecked},
      {{"pp", "pp"}, {{"pp", "pp"}, {"p", "f"}}, kFailed},
      {{"pp", "pp"}, {{"pp", "pp"}, {"!", "!"}}, kPartlyChecked},
      {{"pp", "pp"}, {{"pp", "pp"}, {"!", "#", TableRunner::kUsual, "new.py:1: no module"}}, kFailed},
      {{"pf", "pf!"}, {{"pf!", "pf"}}, kNeedsReview},
      {{"pp", "pp"}, {{"p", "p"}}, kNeedsReview},  // as many suites, but fewer tests
      {{"pp", "pp"}, {{"ps", "ps"}}, kNeedsReview},
      {{"pp", "pp"}, {{"p", "p", TableRunner::kListsNothing}}, kChecked},
      {{"ps", "ps"}, {{"p", "p"}}, kChecked},
      {{"pp", "pf"}, {{"p", "p"}}, kFailed},
      {{"pp", "pf"}, {{"ps", "ps"}}, kFailed}};
  for (const auto& [usual, own, outcome] : rows) {
    TableProject project = project_of({usual});
    project.own_settings = std::make_shared<TableProject>(project_of(own));
    EXPECT_EQ(to_text(project.outcome()), to_text(outcome)) << table_text(*project.own_settings);
  }
}

TEST(Judgement, ADroppedSuiteNeedsADecision) {
  using enum Outcome;
  const std::tuple<std::string, std::string, Outcome> rows[] = {
      {"pp", "", kNeedsReview},
      {"!", "-def test_0():\n-def test_1():\n", kNeedsReview},
      {"!", "-def test_0():\n-def test_1():\n+def test_1():\n", kFailed},
      {"pf", "", kFailed}};
  for (const auto& [tip, patch, outcome] : rows) {
    TableProject project = project_of({{"p", "p"}, {"pp", tip}});
    project.patch = patch;
    project.own_settings = std::make_shared<TableProject>(project_of({{"p", "p"}}));
    EXPECT_EQ(to_text(project.outcome()), to_text(outcome)) << tip << patch;
  }
}

// Knows whether the change that it makes brings a failure, also where no run can show that.
struct GeneratedChange {
  SeededRandom random;
  TableProject project = {};
  bool has_new_failure = false;
  bool all_can_run = true;

  void add_suite() {
    TableSuite suite{"p", "p",
                     random.chance(1, 2) ? TableRunner::kUsual : static_cast<TableRunner>(random.below(4))};
    for (std::uint64_t count = random.below(5); count > 0; --count) {
      suite.base += "pppppfgs"[random.below(8)];
      suite.tip += random.chance(1, 8) ? "ppfg"[random.below(4)] : suite.base.back();
      if (suite.tip.back() != suite.base.back() && suite.tip.back() != 'p') has_new_failure = true;
    }
    if (random.chance(1, 4)) {
      project.added_tests.push_back("suite" + std::to_string(project.suites.size()) + "/test_a.py::test_" +
                                    std::to_string(suite.tip.size()));
      suite.tip += "pppf"[random.below(4)];
      if (suite.tip.back() == 'f') has_new_failure = true;
    }
    for (const char fault : {'!', '#', '&'}) {
      const bool had = random.chance(1, 12), has = had ? random.chance(3, 4) : random.chance(1, 60);
      if (had) suite.base += fault;
      if (has) suite.tip += fault;
      if (has && !had) has_new_failure = true;
      if (had) all_can_run = false;
    }
    if (suite.runner != TableRunner::kUsual) all_can_run = false;
    project.suites.push_back(suite);
  }

  void add_linter() {
    TableLinter linter{random.chance(1, 3) ? "ab" : "", ""};
    if (random.chance(3, 4)) linter.tip = linter.base;
    if (random.chance(1, 10)) linter.tip += 'c';
    if (contains(linter.tip, "c")) has_new_failure = true;
    if (random.chance(1, 10)) {
      linter = {"!", "!"};
      all_can_run = false;
    }
    project.linters.push_back(linter);
  }
};

TEST(Judgement, GeneratedChangesGetATrueVerdict) {
  const char* given = std::getenv("EZ_JUDGED_CHANGES");  // NOLINT(concurrency-mt-unsafe): nobody sets it
  const std::uint64_t count = given == nullptr ? 5'000 : std::stoull(given);
  std::map<Outcome, std::uint64_t> seen;
  for (std::uint64_t seed = 1; seed <= count; ++seed) {
    GeneratedChange change{SeededRandom(seed)};
    for (std::uint64_t more = 1 + change.random.below(3); more > 0; --more) change.add_suite();
    for (std::uint64_t more = change.random.below(3); more > 0; --more) change.add_linter();
    change.project.of_person = change.random.chance(1, 2);
    change.project.can_select = change.random.chance(2, 3);
    change.project.test_time = std::chrono::seconds(change.random.below(2));
    SCOPED_TRACE("seed " + std::to_string(seed) + ": " + table_text(change.project));
    const Outcome outcome = change.project.outcome();
    ++seen[outcome];
    ASSERT_NE(to_text(outcome), change.has_new_failure ? "checked" : "failed");
    if (change.all_can_run) {
      ASSERT_EQ(to_text(outcome), change.has_new_failure ? "failed" : "checked");
    }
    if (outcome != Outcome::kChecked && outcome != Outcome::kFailed) continue;
    ASSERT_EQ(change.project.judged(seed % 2 == 0 ? Occasion::kWork : Occasion::kMerge).passed(),
              outcome == Outcome::kChecked);
  }
  for (const Outcome outcome :
       {Outcome::kChecked, Outcome::kPartlyChecked, Outcome::kNotChecked, Outcome::kFailed}) {
    std::cout << to_text(outcome) << ": " << seen[outcome] << "\n";
    EXPECT_GT(seen[outcome], count / 50);
  }
}

}  // namespace
}  // namespace ez::agents::checks
