#include <gtest/gtest.h>

#include "checks/compare/test_project.h"

namespace ez::agents::checks {
namespace {

struct LuckyRow {
  TableSuite suite;
  std::string luck;
  bool passes;
};

void expect_rows(const std::vector<LuckyRow>& rows, bool known_as_flaky) {
  for (const auto& [suite, luck, passes] : rows) {
    TableProject project = project_of({suite});
    project.luck = luck;
    std::erase(project.luck, ' ');
    project.is_flaky = known_as_flaky;
    SCOPED_TRACE(table_text(project) + luck);
    const CheckRun tests = project.judged(Occasion::kWork).tests.value_or(CheckRun());
    EXPECT_EQ(tests.passed(), passes);
    EXPECT_EQ(tests.flaky.size(), passes ? 1U : 0U);
    EXPECT_EQ(project.is_flaky, passes || known_as_flaky);
  }
}

// The draws come in this order: the tip, the base, retries on the tip, the same on the base, and the tip
// again.
TEST(FlakyTests, OneIsExcusedOnlyIfItIsFlakyWithoutTheChange) {
  expect_rows({{{"pl", "pl"}, "F P PPP FP P", true},
               {{"pl", "pl"}, "F P FP FP P", true},
               {{"pl", "pl"}, "F P PPP FP FFP", true},
               {{"pl", "pl"}, "F P PPP FP FFF", false},
               {{"pn", "pn"}, "F P PPP FP P", true},  // it is retried with the tests that it needs
               {{"pl", "pl"}, "F P FP PPPPP P", false},
               {{"pl", "pl"}, "F P FF P FP P", false},
               {{"pl", "pl"}, "F P PPP PPPPP P", true},  // it fails neither alone nor in the next run
               {{"pl", "pl"}, "F P PPP PPPPP FP", false},
               {{"p", "pl"}, "F P", false}},  // the change brings it
              false);
}

TEST(FlakyTests, OneThatIsRememberedStillHasToPassOnce) {
  expect_rows({{{"pl", "pl"}, "F P FFP FP", true},
               {{"pl", "pl"}, "F F P P", true},  // that it failed on the base is no excuse
               {{"pl", "pl"}, std::string(20, 'F'), false},
               {{"pl", "pl"}, "F P P FFF", false}},  // it passes only alone
              true);
}

TEST(OwnChange, ANewFailureCostsAtMostOneMoreSuite) {
  for (const auto& [can_select, seconds] : {std::pair(true, 90), {false, 120}}) {
    TableProject project = project_of({{"pppppp", "pppppf"}});
    project.of_person = true;
    project.can_select = can_select;
    project.test_time = std::chrono::seconds(10);
    EXPECT_EQ(project.judged(Occasion::kReview).tests.value_or(CheckRun()).regression,
              "has new failures: test_a.py::test_5");
    EXPECT_EQ(project.spent.count(), seconds);
  }
}

TEST(OwnChange, OldAndFlakyFailuresAreStillExcused) {
  const LuckyRow rows[] = {{{"ppf", "ppf"}, "", true},
                           {{"ppl", "ppl"}, "F", true},
                           {{"ppn", "ppf"}, "", false},  // on the base it fails only alone
                           {{"ppf", "pff"}, "", false}};
  for (const auto& [suite, luck, passes] : rows) {
    TableProject project = project_of({suite});
    project.of_person = true;
    project.luck = luck;
    project.test_time = std::chrono::seconds(10);
    const CheckRun tests = project.judged(Occasion::kReview).tests.value_or(CheckRun());
    EXPECT_EQ(tests.passed(), passes) << table_text(project);
    EXPECT_EQ(tests.new_failures.size(), passes ? 0U : 1U) << table_text(project);
  }
}

TEST(OwnChange, AResultStandsForANewTestUnlessANamesakeCouldHaveGivenIt) {
  const auto is_certain = [](const std::string& suite, const std::set<std::string>& namesakes) {
    return all_have_own_results({"new/test_a.py::test_it"}, {{.suite = suite, .name = "test_it"}},
                                [&](const std::set<std::string>&) {
                                  return FilesByName{{"test_it", namesakes}};
                                });
  };
  EXPECT_TRUE(is_certain("", {}));
  EXPECT_TRUE(is_certain("test_a.py", {"test_b.py"}));
  EXPECT_FALSE(is_certain("", {"test_b.py"}));
  EXPECT_FALSE(is_certain("test_a.py", {"old/test_a.py"}));
  EXPECT_FALSE(is_certain("test_b.py", {}));
}

TEST(OldFailures, OneMayVaryByItselfButNotGetWorse) {
  const std::pair<TableSuite, bool> rows[] = {
      {{"pv", "pv"}, true}, {{"pv", "pw"}, false}, {{"pf", "pv"}, false}};
  for (const auto& [suite, passes] : rows) {
    TableProject project = project_of({suite});
    const CheckRun tests = project.judged(Occasion::kWork).tests.value_or(CheckRun());
    EXPECT_EQ(tests.passed(), passes) << table_text(project);
    EXPECT_EQ(tests.old_failures.size(), passes ? 1U : 0U) << table_text(project);
  }
}

TEST(OldFailures, NoneIsExcusedWithoutTheTimeToTryIt) {
  TableProject project = project_of({{"pf", "pf"}});
  project.has_time = false;
  EXPECT_FALSE(project.judged(Occasion::kWork).passed());
  EXPECT_EQ(project.test_runs, 1);
}

TEST(OldFailures, OneDoesNotHideTheSuiteOfTheNextPart) {
  EXPECT_TRUE(project_of({{"pf", "pf"}, {"p", "p"}}).judged(Occasion::kWork).passed());
  EXPECT_FALSE(
      project_of({{"pf", "pf"}, {"", "!", TableRunner::kListsNothing}}).judged(Occasion::kWork).passed());
}

// As at the merges of a goal, which may make a red test green in several steps.
TEST(OldFailures, WhereTheyMayChangeOnlyWhatWorkedHasToGoOnWorking) {
  const std::pair<TableSuite, std::string> rows[] = {{{"pf", "pg"}, ""},
                                                     {{"#", "pf"}, ""},
                                                     {{"pf&", "pg&"}, ""},
                                                     {{"pf", "fg"}, "has new failures: test_a.py::test_0"},
                                                     {{"pf", "pff"}, "has new failures: test_a.py::test_2"},
                                                     {{"pf", "pf&"}, "fails with this change"},
                                                     {{"pf", "#"}, "fails with this change"},
                                                     {{"pp#", "p#"}, "no longer reaches test_a.py::test_1"}};
  for (const auto& [suite, regression] : rows) {
    TableProject project = project_of({suite});
    project.may_change = true;
    const CheckRun tests = project.judged(Occasion::kMerge).tests.value_or(CheckRun());
    EXPECT_EQ(tests.regression, regression) << table_text(project);
    EXPECT_EQ(tests.passed() || tests.failed_before, regression.empty()) << table_text(project);
  }
}

TEST(OldFailures, OneSuiteThatFailedBeforeDoesNotExcuseAnother) {
  TableProject project = project_of({{"p!", "p!"}, {"p", "f"}});
  const CheckRun tests = project.judged(Occasion::kMerge).tests.value_or(CheckRun());
  EXPECT_FALSE(tests.failed_before);
  EXPECT_EQ(tests.regression, "has new failures: test_a.py::test_0");
}

}  // namespace
}  // namespace ez::agents::checks
