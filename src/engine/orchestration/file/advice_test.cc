#include "orchestration/file/advice.h"

#include <gtest/gtest.h>

#include <sstream>

#include "config/number_text.h"
#include "orchestration/file/parse.h"

namespace ez::orchestration {
namespace {

// The messages, one a line.
std::string advice_of(const std::string& source) {
  const ParsedWorkflow parsed = parse_workflow(source);
  EXPECT_TRUE(parsed.ok()) << (parsed.diagnostics.empty() ? "" : parsed.diagnostics[0].to_string());
  std::string out;
  for (const Advice& advice : advice_on(*parsed.workflow)) {
    out += advice.message + "\n";
    EXPECT_FALSE(advice.hint.empty());
  }
  return out;
}

constexpr char kBudget[] = "name: w\nbudget: {cost_usd: 5}\n";

std::string advised(const std::string& who) {
  return "the run has a budget and no task has one: " + who +
         " will work one at a time, because each sets aside all that is left\n";
}

TEST(Advice, ChildrenWithoutAPartOfTheBudgetWorkOneAtATime) {
  const std::string tasks = "tasks: [{id: a, workflow: {name: x}}, {id: b, workflow: {name: x}}]\n";
  EXPECT_EQ(advice_of(std::string(kBudget) + tasks), advised("`a` and `b` could work side by side and"));
  EXPECT_EQ(advice_of(std::string("name: w\n") + tasks), "");  // nothing is set aside
}

TEST(Advice, OneWithAPartIsThoughtOf) {
  EXPECT_EQ(advice_of(std::string(kBudget) + "tasks: [{id: a, workflow: {name: x}, budget: {cost_usd: 1}}, "
                                             "{id: b, workflow: {name: x}}, {id: c, workflow: {name: x}}]\n"),
            "");
}

TEST(Advice, WhatFollowsEachOtherLosesNothing) {
  EXPECT_EQ(advice_of(std::string(kBudget) + "tasks:\n"
                                             "  - {id: a, workflow: {name: x}}\n"
                                             "  - {id: script, dependencies: [a], run: x}\n"
                                             "  - {id: b, dependencies: [script], workflow: {name: x}}\n"),
            "");
  EXPECT_EQ(advice_of(std::string(kBudget) + "tasks:\n"
                                             "  - {id: a, workflow: {name: x}}\n"
                                             "  - {id: b, dependencies: [a], workflow: {name: x}}\n"
                                             "  - {id: c, dependencies: [a], workflow: {name: x}}\n"),
            advised("`b` and `c` could work side by side and"));
}

TEST(Advice, ItemsOfOneTaskWorkSideBySideToo) {
  const std::string head = std::string(kBudget);
  EXPECT_EQ(advice_of(head + "tasks: [{id: a, for_each: '${{ [1, 2] }}', workflow: {name: x}}]\n"),
            advised("the items of `a`"));
  EXPECT_EQ(
      advice_of(head + "tasks: [{id: a, for_each: '${{ [1, 2] }}', max_parallel: 1, workflow: {name: x}}]\n"),
      "");
}

TEST(Advice, ScriptsCostNothingAndAgentsShareTheBudget) {
  EXPECT_EQ(advice_of(std::string(kBudget) + "tasks: [{id: a, run: x}, {id: b, run: x}]\n"), "");
  EXPECT_EQ(advice_of(std::string(kBudget) +
                      "defaults: {agent: {type: claude}}\ntasks: [{id: a, prompt: x}, {id: b, prompt: x}]\n"),
            "");
}

TEST(Advice, AHereDocumentThatDoesNotEndTakesTheRestOfTheScript) {
  const auto advised = [](const std::string& script) {
    std::string source = "name: w\ntasks:\n  - id: a\n    run: |\n";
    std::istringstream lines(script);
    for (std::string line; std::getline(lines, line);) source += "      " + line + "\n";
    return advice_of(source);
  };
  EXPECT_NE(advised("cat <<'END'\nhello\n  END\necho more").find("no line is just `END`"), std::string::npos);
  EXPECT_NE(advised("cat <<END\nhello\nEND;\necho more"), "");
  EXPECT_EQ(advised("cat <<END\nhello\nEND\necho more"), "");
  EXPECT_EQ(advised("cat <<-END\nhello\n\tEND"), "");
  EXPECT_EQ(advised("cat <<A <<B\na\nA\nb\nB\necho $((1 << 2)) '<<X' # <<Y"), "");
}

TEST(Advice, NumbersThatYamlChangesAreNamed) {
  const auto advised = [](const std::string& input) {
    std::string out;
    for (const Advice& advice :
         parse_workflow("name: w\ninputs: {x: " + input + "}\ntasks: [{id: a, run: x}]\n").advice)
      out += advice.message + "\n";
    return out;
  };
  EXPECT_EQ(advised("{type: list, default: [3.9, 3.10, '3.10', 72225e2]}"),
            "line 2: 3.10 is the number 3.1 in YAML\nline 2: 72225e2 is the number 7222500.0 in YAML\n");
  EXPECT_EQ(advised("{type: map, default: {zip: 01234}}"), "line 2: 01234 is the number 1234 in YAML\n");
  EXPECT_EQ(advised("{type: string, default: 3.10}"), "");  // a text is kept as it is written
  EXPECT_EQ(advised("{type: number, default: 3.10}"), "");
}

TEST(Advice, NumbersInJsonToo) {
  const std::vector<config::ChangedNumber> changed =
      config::changed_numbers(R"({"a": [1, 3.10, "4.10", -2.0], "5.10\"": 72225e2})", 9);
  ASSERT_EQ(changed.size(), 2U);
  EXPECT_EQ(changed[0].written + " " + changed[0].read, "3.10 3.1");
  EXPECT_EQ(changed[1].written, "72225e2");
}

}  // namespace
}  // namespace ez::orchestration
