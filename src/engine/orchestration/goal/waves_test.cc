// Who waits for whom in a wide goal, with and without a starter.
#include "orchestration/goal/waves.h"

#include <gmock/gmock.h>

#include "orchestration/goal/course.h"
#include "orchestration/goal/design.h"
#include "orchestration/goal/edits.h"

namespace ez::orchestration::goals {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

class Waves : public ::testing::Test {
 protected:
  Waves() {
    goal.agents = {"one"};
    goal.wide = true;
  }
  std::string refusal(Value::Map edit) {
    const auto line = apply_edit(goal, std::move(edit), {Authority::kPlanner, "", "head"});
    return line.ok() ? "" : line.error().message();
  }
  std::string start() {
    return refusal(
        {{"edit", "use_starter"}, {"name", "plain"}, {"stack", "Plain"}, {"test_file", "run {file}"}});
  }
  void add_area(const std::string& id, Value::List dependencies = {}) {
    EXPECT_EQ(refusal({{"edit", "add_area"},
                       {"id", id},
                       {"title", id},
                       {"test", "tests/" + id},
                       {"requirements", Value::List{"It works.", "It lasts."}},
                       {"dependencies", std::move(dependencies)}}),
              "");
  }
  Step& step(const std::string& id) { return goal.steps.at(goal.find_step(id)); }
  std::vector<std::string> awaited_by(const std::string& id) {
    std::vector<std::string> ids;
    for (const Index index : needs_of(goal, step(id))) ids.push_back(goal.steps[index].id);
    return ids;
  }

  Goal goal;
};

TEST_F(Waves, WithoutAStarterEachBuilderWaitsForItsOwnWriter) {
  add_area("a");
  add_area("b");
  advance(goal, {"head"});
  EXPECT_THAT(awaited_by("b"), ElementsAre("check-r3", "check-r4"));
  EXPECT_THAT(awaited_by("check-r4"), ElementsAre("tests-2"));
  EXPECT_THAT(awaited_by("tests-2"), IsEmpty());
  EXPECT_EQ(std::pair(step("tests-1").beside, step("tests-2").beside), std::pair(false, true));
  add_area("c");
  EXPECT_THAT(awaited_by("tests-3"), ElementsAre("tests-1", "tests-2"));
  EXPECT_THAT(start(), HasSubstr("before all tasks"));
}

TEST_F(Waves, WithAStarterBuildersDraftAndADraftIsNeverTaken) {
  EXPECT_EQ(start(), "");
  add_area("a");
  add_area("b", {"a"});
  advance(goal, {"head"});
  EXPECT_THAT(awaited_by("a"), ElementsAre("starter"));
  EXPECT_THAT(awaited_by("b"), ElementsAre("check-r3", "check-r4", "a", "starter"));
  EXPECT_TRUE(judge_output(goal, goal.find_step("a"), {}, {"head"}));
  EXPECT_EQ(to_value(*goal_of(to_value(goal))), to_value(goal));
  EXPECT_THAT(refusal({{"edit", "add_file"}, {"path", "late"}, {"text", "x"}}), HasSubstr("first plan"));
}

TEST_F(Waves, TheSuiteServesOnlyChecksThatRunAFileOfListedTests) {
  EXPECT_EQ(start(), "");
  add_area("a");
  advance(goal, {"head"});
  for (Requirement& one : goal.requirements) one.check = "run " + one.test;
  EXPECT_FALSE(is_shown_by_suite(goal, step("a")));
  for (Requirement& one : goal.requirements) one.test_count = 1;
  EXPECT_TRUE(is_shown_by_suite(goal, step("a")));
  goal.requirements[1].check = "run --slow tests/a";
  EXPECT_FALSE(is_shown_by_suite(goal, step("a")));
}

TEST_F(Waves, FilesStayInTheRepository) {
  EXPECT_EQ(start(), "");
  for (const char* path : {"../a", "/etc/a", ".git/config", ".ez/environment.yaml"})
    EXPECT_THAT(refusal({{"edit", "add_file"}, {"path", path}, {"text", "x"}}), HasSubstr("`path`"));
}

TEST(DesignFile, KeepsItsLineEnds) {
  EXPECT_EQ(extended_design_file("a\r\nb\r\n", "a\nb"), "a\r\nb\r\n");
  EXPECT_EQ(extended_design_file("a\r\n", "b\nc"), "a\r\n\r\nb\r\nc\r\n");
  EXPECT_THAT(paths_to_read_first("## Read first\r\n\r\n`a.py`\r\n"), ::testing::Contains("a.py"));
}

}  // namespace
}  // namespace ez::orchestration::goals
