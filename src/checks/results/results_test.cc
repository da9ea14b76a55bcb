#include <gmock/gmock.h>

#include "checks/results/runner_commands.h"
#include "checks/results/test_comparison.h"
#include "orchestration/prompt_endings.h"

namespace ez::agents::checks {
namespace {

TestResults results_in_output(std::string_view output) {
  OutputReader reader;
  for (const char& byte : output) EXPECT_EQ(reader.read({&byte, 1}), std::string(1, byte));
  EXPECT_EQ(reader.end(), "");
  return reader.listed.finish();
}

TEST(RunnerCommands, OutputThatTheScriptReadsStaysAsItIs) {
  for (const char* script :
       {"go test | grep ok", "go test > out", "(go test; true) | cat", "x=$(cd a; go test)",
        "{ true; go test; } > out", "echo 'a; go test '", "t() {\ngo test\n}\nt | cat", "cat <<E\ngo test\nE",
        "for a in b; do\ngo test\ndone | cat", "exec > out; go test", "! go test", "# go test"})
    EXPECT_EQ(ask_runners(script, {}, true).text, script);
  EXPECT_EQ(ask_runners("cd a && X=1 go test $(go list) 2>&1", {{"a", "TestB/c"}}, false).text,
            "cd a && X=1 go test -json -run '^(TestB)$' $(go list) 2>&1");
  EXPECT_EQ(ask_runners("go test", {{"a", "Test'; ls '"}}, false).text, "go test -json");
}

TEST(RunnerCommands, AScriptsOwnSelectionStays) {
  for (const char* script : {"cargo test -- --skip a", "cargo test $MORE", "mvn test -Dtest=B", "mvn verify"})
    EXPECT_EQ(ask_runners(script, {{"a.ATest", "b"}}, false).text, script);
  EXPECT_EQ(ask_runners("cargo test -q && x", {{"", "a::b"}}, false).text, "cargo test -q -- a::b && x");
  EXPECT_FALSE(may_run_no_tests("rm x || true; go test"));
}

TEST(TaskWords, ThereAreManyWaysToAskForGreenTests) {
  for (const char* task :
       {"Make `npm test` pass", "go test ./... should pass", "The tests don't pass.", "pytest fails",
        "Fix the failures", "The tests\nmust pass", "Get cargo test to succeed", "Do what the tests expect"})
    EXPECT_TRUE(asks_for_green(task)) << task;
  for (const char* task : {"Add a test that fails without the change.", "Add tax, with tests. Pass it on.",
                           "The check fails before your change, too. Failures may stay."})
    EXPECT_FALSE(asks_for_green(task)) << task;
  EXPECT_FALSE(is_about_test(orchestration::kAsksForSubject, {"", "test_long_line"}));
  EXPECT_TRUE(asks_for_steady("Fix the flaky test.", {"", "test_dice"}));
}

TEST(TestMessages, TheOrderOfASetIsNoDifference) {
  const auto failure = [](const char* message) { return TestResult{"", "a", TestOutcome::kFailed, message}; };
  EXPECT_TRUE(fails_alike(failure("x == y Differing items: a b"), failure("x == y Differing items: b a")));
  EXPECT_TRUE(fails_alike(failure("1 in {'a', 'b'}"), failure("1 in {'b', 'a'}")));
  EXPECT_FALSE(fails_alike(failure("{'a': 1, 'b': 2} == {}"), failure("{'a': 1, 'b': 3} == {}")));
}

TEST(TestOutput, TapNeedsAPlanAndKeepsEqualNamesApart) {
  EXPECT_TRUE(results_in_output("ok 1\nok then\n").tests.empty());
  const TestResults results = results_in_output("1..4\r\nok 1 - a\r\nnot ok 2 - a\r\nnot ok 3 b # skip\r\n");
  EXPECT_THAT(ids_of(results.with(TestOutcome::kFailed)), testing::ElementsAre("a (2)"));
  EXPECT_EQ(results.count(TestOutcome::kSkipped), 1U);
  EXPECT_TRUE(results.unfinished);
}

TEST(TestOutput, TestsThatAreNotListedHaveRun) {
  EXPECT_FALSE(results_in_output("?   \ta\t[no test files]\nok  \tb\t0.1s\n").ran_none());
  EXPECT_TRUE(results_in_output("ok  \tb\t0.1s [no tests to run]\n").ran_none());
  EXPECT_FALSE(
      results_in_output("running 1 test\n.\ntest result: ok. 1 passed; 0 failed; 0 ignored; 0 measured")
          .ran_none());
}

TEST(TestOutput, ACrashIsNoFailedTest) {
  EXPECT_TRUE(results_in_output("Running a.rs (t/a-1)\nrunning 2 tests\ntest a ... FAILED\n").unfinished);
  EXPECT_TRUE(results_in_output(R"({"Action":"fail","Package":"a"})").unfinished);
  EXPECT_TRUE(results_in_output("FAIL\ta [build failed]\n").broken);
}

}  // namespace
}  // namespace ez::agents::checks
