#include <gtest/gtest.h>

#include "checks/compare/test_project.h"

namespace ez::agents::checks {
namespace {

TEST(JudgedSteps, ThoseOfAllPartsCountOnlyForWhatIsNew) {
  using enum verdict::Outcome;
  const std::pair<std::vector<TableLinter>, verdict::Outcome> rows[] = {
      {{{"ab", "ab"}}, kChecked},
      {{{"ab", "a"}}, kChecked},
      {{{"ab", "ac"}}, kFailed},
      {{{"ab", "aab"}}, kFailed},  // an old failure does not excuse its twin
      {{{"", "?"}}, kFailed},
      {{{"?", "?"}}, kPartlyChecked},
      {{{"", "~"}}, kFailed},
      {{{"!", "!"}}, kPartlyChecked},
      {{{"", ""}, {"!", "!"}}, kPartlyChecked},
      {{{"", ""}, {"", "a"}}, kFailed}};
  for (const auto& [linters, outcome] : rows) {
    TableProject project = project_of({{"p", "p"}}, linters);
    EXPECT_EQ(to_text(project.outcome()), to_text(outcome)) << table_text(project);
  }
}

TEST(JudgedSteps, TheAuthorIsToldOnlyWhatIsNew) {
  const std::string details = project_of({{"p", "p"}}, {{"ab", "abc"}}).judged(Occasion::kWork).steps.details;
  EXPECT_TRUE(contains(details, "unused c")) << details;
  EXPECT_FALSE(contains(details, "unused a")) << details;
}

TEST(JudgedSteps, SettingsThatHideAFailureOrBreakAStepNeedADecision) {
  using enum verdict::Outcome;
  const std::pair<TableLinter, verdict::Outcome> rows[] = {
      {{"", "", ""}, kChecked},      {{"", "", "a"}, kNeedsReview}, {{"?", "", "?"}, kNeedsReview},
      {{"", "?", ""}, kNeedsReview}, {{"", "?", "?"}, kFailed},     {{"", "a", ""}, kFailed}};
  for (const auto& [linter, outcome] : rows) {
    TableProject project = project_of({{"p", "p"}}, {linter});
    EXPECT_EQ(to_text(project.outcome()), to_text(outcome))
        << table_text(project) << linter.with_earlier_settings.value_or("");
  }
}

TEST(JudgedSteps, AMergeIsBlockedOnlyByWhatItBringsItself) {
  const std::pair<TableLinter, bool> rows[] = {
      {{"", "a", {}, ""}, false}, {{"", "a", {}, "a"}, true}, {{"", "ab", {}, "a"}, false}};
  for (const auto& [linter, passes] : rows) {
    TableProject project = project_of({{"p", "p"}}, {linter});
    EXPECT_EQ(project.judged(Occasion::kMerge, "merged").passed(), passes)
        << table_text(project) << linter.before_merge;
  }
}

}  // namespace
}  // namespace ez::agents::checks
