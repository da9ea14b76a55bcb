#include <gmock/gmock.h>

#include "checks/results/runner_commands.h"
#include "checks/results/test_comparison.h"

namespace ez::agents::checks {
namespace {

TestResults results_in_output(std::string_view output) {
  OutputReader reader;
  for (const char& byte : output) EXPECT_EQ(reader.read({&byte, 1}), std::string(1, byte));
  EXPECT_EQ(reader.end(), "");
  return reader.listed.finish();
}

TEST(LostTests, OnlyAComputedNameIsMadeUpForAndNotByAFile) {
  const auto lost = [](const char* new_name, bool is_written) {
    const TestResults earlier{{{"a.test.js", "label"}}}, now{{{"a.test.js", new_name}}};
    return ids_of(lost_tests(earlier, now, {}, [=](const auto&) { return is_written; }).vanished);
  };
  EXPECT_THAT(lost("other", false), testing::IsEmpty());
  EXPECT_THAT(lost("other", true), testing::ElementsAre("a.test.js::label"));
  EXPECT_THAT(lost("a.test.js", false), testing::ElementsAre("a.test.js::label"));
  EXPECT_THAT(lost("group > label", true), testing::IsEmpty());
  const TestResults earlier{{{"a", "adds"}, {"b", "at 1"}}}, now{{{"b", "at 2"}}};
  const auto has_adds = [](const auto& names) { return std::ranges::contains(names, "adds"); };
  EXPECT_THAT(ids_of(lost_tests(earlier, now, {}, has_adds).vanished), testing::ElementsAre("a::adds"));
}

TEST(RunnerCommands, OutputThatTheScriptReadsStaysAsItIs) {
  for (const char* script :
       {"go test | grep ok", "go test > out", "(go test; true) | cat", "x=$(cd a; go test)",
        "{ true; go test; } > out", "echo 'a; go test '", "t() {\ngo test\n}\nt | cat", "cat <<E\ngo test\nE",
        "for a in b; do\ngo test\ndone | cat", "exec > out; go test", "! go test",
        "if\ngo test\nthen exit 1; fi", "# go test"})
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

TestResult failure(const std::string& message) {
  TestCollector one;
  one.add("", "a", TestOutcome::kFailed, message);
  return one.finish().tests.front();
}

TEST(TestMessages, AllOfAFailureIsCompared) {
  for (const auto& [before, now] : std::vector<std::pair<std::string, std::string>>{
           {"Items in the first set:\n'a'", "Items in the first set:\n'a'\n'b'"},
           {"{1, 2} == {}", "{1, 3} == {}"},
           {"[1, 2]", "[2, 1]"},
           {"got 1000001", "got 9000000"},
           {"{\"n\":1}", "{\"n\":7}"},
           {"at 10:15", "at 10:45"},
           {"0x1f", "0xff"},
           {"'1'", "1"},
           {std::string(3'000, 'x') + " 1", std::string(3'000, 'x') + " 2"}})
    EXPECT_FALSE(fails_alike(failure(now), failure(before))) << now;
  EXPECT_TRUE(fails_alike(failure("a.go:3: 0xc000012345 /tmp/a"), failure("a.go:9: 0xc000054321 /tmp/b")));
}

TEST(TestMessages, WhatVariesWithoutTheWorkIsLeftOut) {
  const TestResult before = failure("order f3a lacks [a b]"), again = failure("order 77c lacks [b a]");
  EXPECT_TRUE(fails_alike(failure("order 09e lacks [a b]"), before, again));
  EXPECT_FALSE(fails_alike(failure("order 09e lacks [a c]"), before, again));
  EXPECT_FALSE(fails_alike(failure("order 09e lacks [a b c]"), before, again));
  EXPECT_FALSE(fails_alike(failure("order 09e lacks [a b]"), before, before));
}

TEST(TestOutput, AFailedSetupIsToldFromAnAssertion) {
  const auto kind = [](const std::string& output) { return results_in_output(output).tests.at(0).kind; };
  const std::string tap = "1..1\nnot ok 1 - a\n  ---\n  failureType: ";
  EXPECT_EQ(kind(tap + "'hookFailed'\n  code: 'ERR_ASSERTION'\n"), FailureKind::kSetup);
  EXPECT_EQ(kind(tap + "'testCodeFailure'\n  code: 'ERR_ASSERTION'\n"), FailureKind::kAssertion);
  EXPECT_EQ(kind(tap + "'testCodeFailure'\n  code: 'ENOENT'\n"), FailureKind::kError);
  const std::string go = "--- FAIL: TestA (0s)\n    a.go:1: no db\n--- FAIL: TestB (0s)\n    a.go:2: ";
  EXPECT_EQ(kind(go + "no db\nFAIL\ta\t1s\n"), FailureKind::kSetup);
  EXPECT_EQ(kind(go + "got 2\nFAIL\ta\t1s\n"), FailureKind::kUntold);
  EXPECT_EQ(failure("connect: connection refused").kind, FailureKind::kNoServer);
}

TEST(TestOutput, WhatTestMainPrintsAfterTheTestsIsPartOfTheirFailure) {
  const auto test = [](const std::string& epilogue) {
    const auto event = [](const std::string& rest) { return R"({"Package":"p","Action":)" + rest + "}\n"; };
    return results_in_output(event(R"("fail","Test":"TestA")") + event(R"("output","Output":"FAIL\n")") +
                             event(R"("output","Output":")" + epilogue + "\"") + event(R"("fail")"))
        .tests.at(0);
  };
  EXPECT_FALSE(fails_alike(test("2 connections leaked"), test("")));
  EXPECT_TRUE(fails_alike(test("coverage: 50.0% of statements"), test("")));
}

TEST(TestMessages, TheOrderOfASetIsNoDifference) {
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

TEST(TestOutput, ANumberedNameIsNotThatOfAnotherTest) {
  const TestResults results = results_in_output("1..3\nok 1 - a\nok 2 - a\nnot ok 3 - a (2)\n");
  EXPECT_THAT(ids_of(results.with(TestOutcome::kPassed)), testing::ElementsAre("a", "a (3)"));
  EXPECT_THAT(ids_of(results.with(TestOutcome::kFailed)), testing::ElementsAre("a (2)"));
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
