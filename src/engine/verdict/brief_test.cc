#include "verdict/brief.h"

#include <gmock/gmock.h>

namespace ez::verdict {
namespace {

TEST(Brief, SaysEachFactOnceAndLeavesNoStepOut) {
  Verdict verdict{Outcome::kChecked, "`pytest` passes; some steps were not tried"};
  verdict.steps = {
      {StepKind::kCheck, StepResult::kPassed, "", "pytest", "", "", TestCounts{342}},
      {StepKind::kLint, StepResult::kPassed, "ruff (lint)"},
      {StepKind::kHooks, StepResult::kNotTried, "pre-commit; not installed", "", "not installed"},
      {StepKind::kReview, StepResult::kPassed}};
  EXPECT_THAT(brief_of(verdict, 2),
              testing::ElementsAre("342 tests pass; 2 are new. Passed: ruff (lint).",
                                   "The reviewer found no bug.", "No result: pre-commit (not installed)."));
  verdict.findings = {{"probe_fixed"}};
  EXPECT_EQ(brief_of(verdict, 2).size(), 2U);
}

TEST(Brief, LessThanCheckedHasItsReasonFirst) {
  Verdict verdict{Outcome::kFailed, "a check fails with the work"};
  verdict.steps = {{StepKind::kCheck, StepResult::kFailed, "", "make", "", "", TestCounts{3}}};
  EXPECT_THAT(brief_of(verdict, 0), testing::ElementsAre("A check fails with the work.", "`make` fails."));
}

}  // namespace
}  // namespace ez::verdict
