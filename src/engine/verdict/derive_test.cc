#include "verdict/derive.h"

#include <gtest/gtest.h>

#include "base/json.h"
#include "verdict/review.h"

namespace ez::verdict {
namespace {

constexpr std::string_view kPassed = R"({"commit": "head", "passed": true, "clean": true})";

TaskFacts merged(const std::string& id, std::string_view last_run = kPassed,
                 std::string_view evidence = "null") {
  return {id,
          Progress::kMerged,
          {{"make", read_check(parse_json(last_run).value())}},
          read_evidence(parse_json(evidence).value())};
}

std::string headline_for(std::vector<TaskFacts> tasks) {
  return derive({"head", std::move(tasks)}).headline();
}

TEST(Verdict, AJointCheckNamesItsTreeAndIsNeverChecked) {
  for (const std::string suites :
       {"[]", R"([{"name": "a", "passed": true}, {"name": "b", "passed": true}])"}) {
    const std::string ran = R"({"commit": "head", "passed": true, "tests": {"passed": 9,
        "joint": {"commit": "both", "jobs": ["r2"], "affected": 3}, "suites": )" +
                            suites + "}}";
    const Verdict verdict = derive({"head", {merged("a", ran)}});
    EXPECT_EQ(verdict.outcome, Outcome::kPartlyChecked);
    EXPECT_EQ(verdict.steps.at(0).commit, "both");
    EXPECT_NE(verdict.summary.find("with the work of r2 (3 affected tests"), std::string::npos);
  }
}

TEST(Verdict, OnlyAWholePassOnTheFinalTreeIsChecked) {
  const std::pair<std::string_view, Outcome> cases[] = {
      {kPassed, Outcome::kChecked},
      {"null", Outcome::kNotChecked},
      {R"({"commit": "earlier", "passed": true})", Outcome::kNotChecked},
      {R"({"commit": "head", "passed": "yes"})", Outcome::kNotChecked},
      {R"({"commit": "head", "passed": false})", Outcome::kFailed},
      {R"({"commit": "head", "passed": false, "error": "DISK_FULL"})", Outcome::kNotChecked},
      {R"({"commit": "head", "passed": false, "waived_by": "ada"})", Outcome::kNotChecked},
      {R"({"commit": "head", "passed": true, "lost_tests": ["t"]})", Outcome::kPartlyChecked},
      {R"({"commit": "head", "passed": true, "tests_compared": false})", Outcome::kPartlyChecked},
      {R"({"superseded_by": "b"})", Outcome::kNotChecked},
      {R"({"commit": "head", "passed": true, "clean": false})", Outcome::kPartlyChecked},
      {R"({"commit": "head", "passed": true, "tests": {"skipped": 3}})", Outcome::kNotChecked},
      {R"({"commit": "head", "passed": true, "tests": {"passed": 1, "failed": 1}})", Outcome::kPartlyChecked},
      {R"({"commit": "head", "passed": true, "old_failures": 1, "tests": {"failed": 1}})",
       Outcome::kNotChecked}};
  for (const auto& [last_run, outcome] : cases)
    EXPECT_EQ(derive({"head", {merged("a", last_run)}}).outcome, outcome) << last_run;
}

TEST(Verdict, TheFirstLineNamesOldFailuresUnlessALaterTaskFixedThem) {
  const std::string_view evidence = R"({"tests": {"passed": 2, "failed": 1, "old_failures": ["t::red"]}})";
  EXPECT_EQ(headline_for({merged("a", kPassed, evidence)}),
            "Checked: `make` passes except for tests that failed before (t::red)");
  EXPECT_EQ(
      headline_for({merged("a", R"({"commit": "head", "passed": true, "tests": {"passed": 3}})", evidence)}),
      "Checked: `make` passes");
}

TEST(Verdict, AFailedSetUpOfAnyTaskCounts) {
  EXPECT_EQ(headline_for(
                {merged("a"), merged("b", kPassed, R"({"tests": {"passed": 1, "setup_failures": ["db"]}})")}),
            "Partly checked: `make` passes, but some tests failed in their set-up");
}

TEST(Verdict, NoCommandIsSaidToFailForAnother) {
  TaskFacts broke_another = merged("a");
  broke_another.progress = Progress::kCheckFailed;
  const Verdict verdict = derive({"head", {broke_another}});
  EXPECT_EQ(verdict.outcome, Outcome::kFailed);
  EXPECT_TRUE(verdict.steps.empty());
  TaskFacts superseded = merged("a", R"({"superseded_by": "b"})",
                                R"({"red_before": true, "runs": [{"tree": "before", "passed": false}]})");
  superseded.checks[0].command = "other";
  EXPECT_EQ(headline_for({superseded, merged("b")}), "Checked: `make` passes");
}

TEST(Verdict, TasksThatMergedNothing) {
  EXPECT_EQ(headline_for({{"a", Progress::kAnswered}}), "Answered: nothing was changed");
  EXPECT_EQ(headline_for({{"a", Progress::kAnswered}, {"b", Progress::kBlocked}}),
            "Blocked: the agent of b cannot go on");
  EXPECT_EQ(headline_for({merged("a"), {"b", Progress::kFlagged}}), "Needs review: the work of b is flagged");
  EXPECT_EQ(headline_for({merged("a"), {"b", Progress::kCancelled}}),
            "Partly checked: `make` passes, but b was cancelled");
  RunFacts run{"head", {merged("a"), {"b", Progress::kBlocked}}};
  EXPECT_EQ(derive(run).headline(), "Partly checked: `make` passes, but the agent of b cannot go on");
  run.is_settled = false;
  EXPECT_EQ(derive(run).outcome, Outcome::kBlocked);
  run.tasks.pop_back();
  EXPECT_EQ(derive(run).outcome, Outcome::kPending);
}

TEST(Verdict, AGoalIsCheckedWhenNothingWasWaived) {
  RunFacts run{"head"};
  run.goal = {3, 3, true, merged("a").checks};
  EXPECT_EQ(derive(run).headline(), "Checked: 3 of 3 requirements hold; `make` passes");
  run.goal->holding = 2;
  EXPECT_EQ(derive(run).outcome, Outcome::kPartlyChecked);
  run.goal->met = false;
  EXPECT_EQ(derive(run).outcome, Outcome::kFailed);
}

TEST(Verdict, AMissingReviewIsSaidAndChangesNoOutcome) {
  const TaskFacts missing =
      merged("a", kPassed, R"({"review": {"state": "not_reviewed", "reason": "no reviewer"}})");
  const TaskFacts whole = merged("b", kPassed, R"({"review": {"state": "reviewed"}})");
  EXPECT_EQ(headline_for({missing}), "Checked: `make` passes; not reviewed");
  EXPECT_EQ(derive({"head", {missing}}).lines().back(), "not tried: review; no reviewer");
  EXPECT_EQ(headline_for({whole}), "Checked: `make` passes");
  EXPECT_EQ(headline_for({missing, whole}), "Checked: `make` passes; partly reviewed");
}

TEST(Verdict, AReviewThatWasCutShortIsNotChecked) {
  const TaskFacts cut = merged("a", kPassed, R"({"review": {"state": "partly", "cut_short": true}})");
  EXPECT_EQ(headline_for({cut}), "Partly checked: `make` passes; partly reviewed");
}

TEST(Verdict, AProbeIsShownOnceAndStaysOutOfAProof) {
  TaskFacts task = merged("a", kPassed, R"({
    "findings": [{"kind": "probe_regression"}, {"kind": "tests_removed", "file": "t.py", "test": "t.py::x"}],
    "review": {"state": "reviewed", "findings": [{"kind": "probe_regression", "severity": "review",
      "text": "quoted", "file": "a/b.py", "line": 3, "probe": {"after": {"output": "quoted"}}}]}})");
  task.remarks.push_back({"check_changed", Severity::kNote, "", "changed tests", {{"t.py"}}});
  const Verdict verdict = derive({"head", {task}});
  EXPECT_EQ(verdict.headline(), "Checked: `make` passes; 1 probe fails");
  ASSERT_EQ(verdict.findings.size(), 2U);
  EXPECT_EQ(verdict.findings[0].subject, "b.py:3 quoted");
  EXPECT_EQ(verdict.findings[0].severity, Severity::kWarning);
  EXPECT_EQ(verdict.findings[1].label + " " + verdict.findings[1].subject, "deleted test x");
  EXPECT_EQ(to_json(without_quotes(to_value(verdict))).find("quoted"), std::string::npos);
}

TEST(Verdict, RemarksGetTheirLinesAndNameAFileOnce) {
  TaskFacts task = merged("a", kPassed, R"({"steps": {"silenced": [{"file": "a.py", "line": 9}]}})");
  task.remarks = {{"step_silenced", Severity::kNote, "", "one", {{"a.py"}, {"b.py"}}},
                  {"check_changed", Severity::kNote, "", "two", {{"tox.ini"}}},
                  {"step_settings_changed", Severity::kNote, "", "three", {{"tox.ini"}}}};
  const Verdict verdict = derive({"head", {task}});
  ASSERT_EQ(verdict.findings.size(), 2U);
  EXPECT_EQ(verdict.findings[0].subject, "a.py:9 and 1 more");
}

TEST(Verdict, LimitsKeepTheWorstAndClientsReadWhatWasWritten) {
  RunFacts run{"head"};
  for (int i = 0; i < 100; ++i) {
    run.tasks.push_back(merged("t" + std::to_string(i), kPassed, R"({"red_before_skipped": "no time"})"));
    run.tasks.back().remarks.push_back({"check_changed"});
  }
  run.tasks.push_back(
      merged("last", "null", R"({"findings": [{"kind": "test_deleted", "file": "t.py", "line": 4}]})"));
  run.tasks.back().progress = Progress::kFlagged;
  const Verdict verdict = derive(run);
  EXPECT_EQ(verdict.steps.size(), kMaxSteps);
  ASSERT_EQ(verdict.findings.size(), kMaxFindings);
  EXPECT_EQ(verdict.findings[0].locations.at(0).end_line, 4);
  const auto read = verdict_in(Value::Map{{"verdict", to_value(verdict)}});
  EXPECT_EQ(to_json(to_value(read.value_or(Verdict()))), to_json(to_value(verdict)));
}

}  // namespace
}  // namespace ez::verdict
