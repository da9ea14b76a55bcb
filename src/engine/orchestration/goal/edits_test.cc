// The edits of a plan: what each does, and every refusal.
#include "orchestration/goal/edits.h"
#include "orchestration/goal/plan_gaps.h"

#include <gmock/gmock.h>

#include "base/json.h"
#include "orchestration/goal/course.h"

namespace ez::orchestration::goals {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

// JSON with apostrophes for quotation marks.
Value edit_json(std::string text) {
  std::ranges::replace(text, '\'', '"');
  return *parse_json(text);
}

class PlanEdits : public ::testing::Test {
 protected:
  PlanEdits() {
    goal.agents = {"one", "two"};
    take("'add_milestone', 'id': 'm1', 'title': 'First'");
    take("'add_requirement', 'id': 'A', 'text': 'A works.', 'milestone': 'm1'");
    take("'add_requirement', 'id': 'B', 'text': 'B works.', 'milestone': 'm1'");
    take("'add_task', 'id': 'a', 'prompt': 'Do A.', 'requirements': ['A']");
    take("'add_task', 'id': 'b', 'prompt': 'Do B.', 'requirements': ['B'], 'dependencies': ['a']");
  }
  // Empty: the edit is taken. A refusal leaves the goal as it was.
  std::string refusal(const std::string& edit, Authority authority = Authority::kPlanner) {
    const Value before = to_value(goal);
    const auto line = apply_edit(goal, edit_json("{'edit': " + edit + "}"), {authority, "ada", "head"});
    if (line.ok()) return "";
    EXPECT_EQ(line.error().code(), Code::PlanInvalid);
    EXPECT_EQ(to_value(goal), before) << edit;
    return line.error().message();
  }
  void take(const std::string& edit, Authority authority = Authority::kPlanner) {
    EXPECT_EQ(refusal(edit, authority), "") << edit;
  }
  void end(const std::string& id, Outcome outcome = Outcome::kDone) {
    Ending ending;
    ending.outcome = outcome;
    ending.output = Value::Map{{"script", "check"}};
    ending.landed = "head";
    end_step(goal, goal.find_step(id), ending, {"head", 0, false});
    goal.reasons.clear();
  }
  const Step& step(const std::string& id) { return goal.steps.at(goal.find_step(id)); }
  std::vector<std::string> needs(const std::string& id) {
    std::vector<std::string> ids;
    for (const Index index : needs_of(goal, step(id))) ids.push_back(goal.steps[index].id);
    return ids;
  }

  Goal goal;
};

TEST_F(PlanEdits, ATaskWaitsForItsCheckWhichAnotherAgentWrites) {
  EXPECT_THAT(needs("b"), ElementsAre("check-b", "a"));
  EXPECT_EQ(step("b").agent, "one");
  EXPECT_EQ(step("check-b").agent, "two");
}

TEST_F(PlanEdits, EachRefusalSaysWhyAndChangesNothing) {
  const std::string task = "'add_task', 'id': 'c', 'prompt': 'Do C.', 'verify': 'test', ";
  const std::pair<std::string, std::string> cases[] = {
      {"'fly'", "is one of add_milestone"},
      {"7", "is one of add_milestone"},
      {"'add_milestone', 'id': 'm1', 'title': 'Again'", "there is a milestone m1 already"},
      {"'add_milestone', 'id': 'm2'", "title"},
      {"'add_requirement', 'id': 'A', 'text': 'Again'", "there is a requirement A already"},
      {"'add_requirement', 'id': '$(id)', 'text': 'x'", "id"},
      {"'add_requirement', 'id': 'C\\n', 'text': 'x'", "id"},
      {"'add_requirement', 'id': 'C', 'text': 'x', 'milestone': 'm9'", "there is no milestone m9"},
      {"'add_requirement', 'id': 'C', 'text': 'x\\u0000'", "`text` has a zero byte"},
      {"'add_requirement', 'id': 'C', 'text': 'x', 'source': {'file': 'f', 'line': 1, 'text': ''}",
       "only a person names"},
      {"'add_task', 'id': 'a', 'prompt': 'x', 'verify': 'x'", "there is a task a already"},
      {"'add_task', 'id': 'check-a', 'prompt': 'x', 'verify': 'x'", "there is a task check-a already"},
      {"'add_task', 'id': 'pr-open', 'prompt': 'x', 'verify': 'x'", "`pr-`"},
      {"'add_task', 'id': 'pr', 'prompt': 'x', 'verify': 'x'", "`pr-`"},
      {"'add_task', 'id': 'c', 'verify': 'x'", "either `prompt` or `run`"},
      {"'add_task', 'id': 'c', 'prompt': 'x'", "nothing would check its work"},
      {task + "'run': 'x'", "either `prompt` or `run`"},
      {task + "'agent': 'three'", "the agent three is none of"},
      {task + "'requirements': ['Z']", "there is no requirement Z"},
      {task + "'dependencies': ['c']", "the plan has no task c"},
      {task + "'dependencies': ['check-a']", "the plan has no task check-a"},
      {task + "'replaces': 'z'", "the plan has no task z"},
      {task + "'candidates': 4", "candidates"},
      {task + "'budget_usd': 0", "budget_usd"},
      {task + "'secrets': ['key']", "secrets"},
      {task + "'sandbox': {'network': true}", "sandbox"},
      {"'retry_task', 'id': 'a'", "task a has not failed; it is open"},
      {"'drop_task', 'id': 'check-a', 'reason': 'x'", "the plan has no task check-a"},
      {"'rewrite_check', 'id': 'Z', 'reason': 'x'", "there is no requirement Z"},
      {"'set_aside', 'id': 'A'", "reason"}};
  for (const auto& [edit, said] : cases) EXPECT_THAT(refusal(edit), HasSubstr(said)) << edit;
}

TEST_F(PlanEdits, OnlyAPersonWeakensARequirement) {
  const std::string change = "'change_requirement', 'id': 'A', 'text': 'Less.'";
  const std::string drop = "'drop_requirement', 'id': 'A', 'reason': 'x'";
  const std::string waive = "'waive_requirement', 'id': 'B', 'reason': 'Seen.'";
  for (const std::string& edit : {change, drop, waive})
    EXPECT_THAT(refusal(edit), HasSubstr("only a person weakens"));
  EXPECT_THAT(refusal(waive, Authority::kWish), HasSubstr("only a person weakens"));
  take(change, Authority::kWish);
  take(drop, Authority::kWish);
  take(waive, Authority::kPerson);
  EXPECT_EQ(goal.requirements[1].note, "ada: Seen.");
  EXPECT_THAT(refusal(waive, Authority::kPerson), HasSubstr("requirement B is waived"));
  EXPECT_THAT(refusal("'add_task', 'id': 'c', 'prompt': 'x', 'requirements': ['A']"),
              HasSubstr("A is dropped"));
  EXPECT_EQ(edit_schemas(Authority::kPlanner).size() + 4, edit_schemas(Authority::kPerson).size());
}

TEST_F(PlanEdits, WhatHasHeldKeepsItsCheckAndItsTask) {
  end("check-a");
  end("a");
  goal.products = false;
  EXPECT_THAT(refusal("'rewrite_check', 'id': 'A', 'reason': 'x'", Authority::kWish),
              HasSubstr("is protected"));
  goal.products = true;
  for (int i = 0; i < 2; ++i) take("'rewrite_check', 'id': 'A', 'reason': 'x'", Authority::kWish);
  EXPECT_EQ(goal.disputes.size(), 1U);
  take("'set_aside', 'id': 'A', 'reason': 'x'");
  take("'drop_task', 'id': 'a', 'reason': 'x'");
  take("'add_task', 'id': 'c', 'prompt': 'x', 'verify': 'x', 'replaces': 'a'");
  EXPECT_EQ(goal.requirements[0].state, Standing::kHolds);
  EXPECT_EQ(step("a").outcome, Outcome::kDone);
  EXPECT_THAT(needs("b"), ElementsAre("check-b", "a"));
  take("'rewrite_check', 'id': 'A', 'reason': 'x'", Authority::kPerson);
  EXPECT_EQ(goal.requirements[0].state, Standing::kOpen);
}

TEST_F(PlanEdits, APlannerRenewsTheCheckOfMigrationsOnlyForANewRelease) {
  take("'plan_launch', 'take': [{'item': 'migrations', 'how': 'Orders too.'}]");
  take("'add_task', 'id': 'c', 'prompt': 'x', 'requirements': ['launch-migrations']");
  for (const char* id : {"check-launch-migrations", "c"}) end(id);
  const std::string again = "'plan_launch', 'take': [{'item': 'migrations'}]";
  EXPECT_THAT(refusal(again), HasSubstr("launch-migrations has held"));
  goal.wishes.emplace_back().first = true;
  take(again);
  EXPECT_EQ(goal.requirements.back().state, Standing::kOpen);
  EXPECT_THAT(goal.requirements.back().how, HasSubstr("Orders too."));
}

TEST_F(PlanEdits, AnOlderGoalNamesOnlyTheEditsThatItKnows) {
  goal.products = false;
  EXPECT_THAT(refusal("'fly'"), HasSubstr("add_requirement, add_task"));
}

TEST_F(PlanEdits, AnAcceptedCheckIsRewrittenTwiceAndARefusedOneSixTimes) {
  for (const auto& [id, times] : {std::pair{Index{0}, 2}, {Index{1}, 6}}) {
    const std::string edit = "'rewrite_check', 'reason': 'x', 'id': '" + goal.requirements[id].id + "'";
    for (int i = 0; i <= times; ++i) {
      end(std::string(goal.steps[goal.requirements[id].check_step].id),
          id == 0 ? Outcome::kDone : Outcome::kFailed);
      EXPECT_EQ(refusal(edit).empty(), i < times) << edit << i;
    }
  }
  EXPECT_THAT(refusal("'add_task', 'id': 'c', 'prompt': 'x', 'requirements': ['B']"),
              HasSubstr("no usable check"));
}

TEST_F(PlanEdits, DependentsWaitForAllThatReplaceATaskAndNoCycleComesOfIt) {
  const std::string task = "'add_task', 'prompt': 'x', 'verify': 'x', ";
  take(task + "'id': 'a1', 'replaces': 'a'");
  take(task + "'id': 'a2', 'replaces': 'a', 'dependencies': ['a1']");
  EXPECT_THAT(needs("b"), ElementsAre("check-b", "a1", "a2"));
  for (const std::string replaced : {"a", "a1", "a2", "b"})
    EXPECT_THAT(refusal(task + "'id': 'c', 'dependencies': ['b'], 'replaces': '" + replaced + "'"),
                HasSubstr("because it waits for"));
  take("'drop_task', 'id': 'a1', 'reason': 'x'");
  EXPECT_THAT(needs("b"), ElementsAre("check-b", "a2"));
}

TEST_F(PlanEdits, ARetryIsACopyThatUnblocksTheDependents) {
  end("a", Outcome::kFailed);
  EXPECT_FALSE(live_steps(goal)[goal.find_step("b")]);
  EXPECT_THAT(plan_gaps(goal, {}, 0), ElementsAre(HasSubstr("no task that can run completes A")));
  take("'retry_task', 'id': 'a', 'hint': 'Slowly.', 'agent': 'two'");
  EXPECT_EQ(step("a-2").prompt, "Do A.\n\nSlowly.");
  EXPECT_TRUE(live_steps(goal)[goal.find_step("b")]);
  EXPECT_THAT(plan_gaps(goal, {}, 0), IsEmpty());
  end("a-2", Outcome::kFailed);
  take("'waive_requirement', 'id': 'A', 'reason': 'x'", Authority::kPerson);
  EXPECT_THAT(refusal("'retry_task', 'id': 'a-2'"), HasSubstr("are waived or dropped"));
}

TEST_F(PlanEdits, AWaiverLeavesATaskToItsOtherRequirements) {
  take("'add_task', 'id': 'both', 'prompt': 'x', 'requirements': ['A', 'B']");
  const std::size_t steps = goal.steps.size();
  take("'waive_requirement', 'id': 'A', 'reason': 'x'", Authority::kPerson);
  EXPECT_EQ(goal.steps.size(), steps);
  EXPECT_EQ(step("a").outcome, Outcome::kDropped);
  EXPECT_THAT(needs("both"), ElementsAre("check-b"));
}

TEST_F(PlanEdits, AFullPlanTakesOnlyWhatRemoves) {
  const std::string task = "'add_task', 'id': 'c', 'prompt': 'x', 'verify': 'x'";
  std::string wide;
  for (std::size_t i = 0; i < kMaxCheckBytes / 2 + 1; ++i) wide += "é";
  EXPECT_THAT(refusal("'add_requirement', 'id': 'C', 'text': 'x', 'check': '" + wide + "'"),
              HasSubstr("at most 12288 bytes"));
  goal.milestones.resize(kMaxMilestones);
  EXPECT_THAT(refusal("'add_milestone', 'id': 'm2', 'title': 'x'"), HasSubstr("at most 100 milestones"));
  goal.requirements.resize(kMaxRequirements);
  EXPECT_THAT(refusal("'add_requirement', 'id': 'C', 'text': 'x'"), HasSubstr("at most 1000 requirements"));
  goal.text_bytes = kMaxPlanBytes;
  EXPECT_THAT(refusal(task), HasSubstr("the plan is full"));
  goal.text_bytes = 0;
  goal.steps.resize(kMaxPlanSteps);
  EXPECT_THAT(refusal(task), HasSubstr("the plan is full"));
  take("'drop_task', 'id': 'a', 'reason': 'x'");
  take("'waive_requirement', 'id': 'B', 'reason': 'x'", Authority::kPerson);
  EXPECT_FALSE(apply_edits(goal, Value::List(kMaxEdits + 1), {}).ok());
}

TEST_F(PlanEdits, AListNamesTheEditThatIsWrongAndNullIsLeftOut) {
  const auto lines = apply_edits(
      goal, edit_json("[{'edit': 'add_requirement', 'id': 'C', 'text': 'x', 'how': null}, 'D']"), {});
  ASSERT_FALSE(lines.ok());
  EXPECT_THAT(lines.error().message(), HasSubstr("edit 2"));
}

TEST_F(PlanEdits, AMilestoneThatIsNeverPlannedKeepsTheGoalFromBeingMet) {
  for (const char* id : {"check-a", "a", "check-b", "b"}) end(id);
  EXPECT_TRUE(is_met(goal));
  take("'add_milestone', 'id': 'm2', 'title': 'Later'");
  stop_goal(goal, Stop::kBudget);
  EXPECT_FALSE(is_met(goal));
  EXPECT_EQ(shortfall_text(goal), "the budget is spent; milestone m2 was never planned");
}

TEST_F(PlanEdits, TestsThatBreakBeforeTheirFirstRunIsOverCountAsBroken) {
  add_suite(goal, "make test", "start");
  const Moment later{"head", 0, false};
  Ending ending;
  ending.output = Value::Map{{"script", "make test"}, {"passes", true}};
  end_step(goal, goal.find_step("check-suite"), ending, later);
  advance(goal, later);
  ASSERT_EQ(step("verify-1").commit, "head");
  ending.output = edit_json("{'verdicts': {'suite': {'passed': false}}}");
  end_step(goal, goal.find_step("verify-1"), ending, later);
  EXPECT_TRUE(is_unmet(goal.requirements.back()));
}

TEST_F(PlanEdits, AWishThatWasNeverPlannedGoesOnInTheNextRun) {
  goal.wishes.emplace_back().text = "Also C.";
  stop_goal(goal, Stop::kBudget);
  Workflow workflow;
  workflow.tasks.emplace_back();
  const auto next = start_goal(workflow, continuation(goal, {}), {});
  ASSERT_TRUE(next.ok());
  ASSERT_EQ(next->wishes.size(), 1U);
  EXPECT_EQ(next->wishes[0].text, "Also C.");
}

TEST_F(PlanEdits, TheStoredFormReadsBackAndADamagedOneIsRefused) {
  end("check-a");
  end("a");
  goal.wishes.emplace_back().edits = edit_json("[{'edit': 'add_task', 'budget_usd': 1.0}]");
  const Value stored = to_value(goal);
  const auto read = goal_of(*parse_json(to_json(stored)));
  ASSERT_TRUE(read.ok());
  EXPECT_EQ(to_json(to_value(*read)), to_json(stored));
  EXPECT_EQ(read->requirements[0].verdict.string_or("commit", ""), "head");
  EXPECT_EQ(read->requirements[1].milestone, 0U);
  const std::pair<std::string, std::string> damages[] = {{"agents", "[]"},
                                                         {"stop", "'tired'"},
                                                         {"rounds", "'1'"},
                                                         {"due", "1"},
                                                         {"steps", "[7]"},
                                                         {"wishes", "[{'step': 99}]"},
                                                         {"requirements", "[{'check_step': 99}, {}]"},
                                                         {"milestones", "[]"}};
  for (const auto& [member, text] : damages) {
    Value damaged = stored;
    damaged.set(member, edit_json(text));
    EXPECT_FALSE(goal_of(damaged).ok()) << member;
  }
  for (const std::string text : {"'dependencies': [-1]", "'replaced_by': [99]", "'requirements': [0]",
                                 "'role': 'check'", "'candidates': 99999999999"}) {
    Value damaged = stored;
    Value steps = *stored.find("steps");
    steps.push(edit_json("{" + text + "}"));
    damaged.set("steps", steps);
    EXPECT_FALSE(goal_of(damaged).ok()) << text;
  }
}

}  // namespace
}  // namespace ez::orchestration::goals
