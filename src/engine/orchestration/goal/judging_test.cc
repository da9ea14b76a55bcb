// The course of a goal of jobs, with steps that end as a test or a seed says.
#include "orchestration/goal/judging.h"

#include <gmock/gmock.h>

#include <random>

#include "orchestration/goal/bookkeeping.h"
#include "orchestration/goal/edits.h"
#include "orchestration/goal/reopening.h"
#include "orchestration/goal/requirements_file.h"

namespace ez::orchestration::goals {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

struct JobsWorld {
  explicit JobsWorld(const std::vector<std::size_t>& sizes) {
    goal.agents = {"one"};
    goal.planner = "one";
    goal.samples = goal.knows_jobs = true;
    EXPECT_EQ(
        refusal(
            {{"edit", "use_starter"}, {"name", "plain"}, {"stack", "Plain"}, {"test_file", "run {file}"}}),
        "");
    for (const std::size_t size : sizes)
      EXPECT_EQ(refusal(job("requirements", Value::List(size, Value("It works.")))), "");
    advance(goal, moment);
  }
  Value::Map job(const char* key, Value::List texts) {
    const std::string id = "j" + std::to_string(++jobs);
    return {{"edit", "add_job"},
            {"id", id},
            {"title", id},
            {"test", "tests/test_" + id + ".py"},
            {key, std::move(texts)}};
  }
  std::string refusal(Value::Map edit, Authority authority = Authority::kWish) {
    const auto line = apply_edit(goal, std::move(edit), {authority, "", moment.head});
    return line.ok() ? "" : line.error().message();
  }
  [[nodiscard]] std::vector<Index> ready() const {
    std::vector<Index> all;
    const auto is_done = [&](Index one) { return goal.steps[one].outcome == Outcome::kDone; };
    for (Index i = 0; i < goal.steps.size(); ++i) {
      if (goal.steps[i].outcome == Outcome::kOpen &&
          std::ranges::all_of(needs_of(goal, goal.steps[i]), is_done))
        all.push_back(i);
    }
    return all;
  }
  Value judged(const Step& judge) {
    Value files;
    for (const ExampleFile& file : goal.explored.examples) {
      Value examples;
      if (file.judge != judge.id) continue;
      for (const std::string& id : file.requirements) {
        const char* result = result_of_example();
        examples.set(id, Value::Map{{"result", result}});
        passed_on[id] = std::string_view(result) == "passes" ? code_at[judge.commit] : -1;
      }
      files.set(file.path, Value::Map{{"text", "examples"}, {"examples", examples}, {"settled", true}});
    }
    return files;
  }
  void end(Index index, Outcome outcome = Outcome::kDone, bool out_of_money = false) {
    const Step step = goal.steps[index];
    Ending ending;
    ending.outcome = outcome;
    ending.out_of_money = out_of_money;
    if (outcome == Outcome::kDone) {
      if (step.role == Role::kWork) ++code;
      if (step.role == Role::kWork || step.role == Role::kRecord)
        code_at[ending.landed = moment.head += "+"] = code;
      Value verdicts;
      for (const Index one : step.requirements)
        verdicts.set(goal.requirements[one].id, Value::Map{{"passed", true}});
      ending.output = Value::Map{{"verdicts", verdicts}, {"files", judged(step)}};
    }
    end_step(goal, index, ending, moment);
    advance(goal, moment);
    goal = *goal_of(to_value(goal));
  }
  void run_until(Role role) {
    while (!goal.finished && !has_open(goal, role)) end(ready().at(0));
  }

  Goal goal;
  Moment moment{"c"};
  int jobs = 0, code = 0;
  std::map<std::string, int> code_at, passed_on;
  std::function<const char*()> result_of_example = [] { return "passes"; };
};

TEST(Judging, SeveralJudgesShareALargeProductAndOneLooksAtIt) {
  JobsWorld world({14, 14, 14, 14, 14});
  world.run_until(Role::kExplore);
  std::vector<std::pair<std::size_t, bool>> judges;
  for (const Index index : world.ready())
    judges.emplace_back(world.goal.steps[index].requirements.size(), world.goal.steps[index].looks);
  EXPECT_THAT(judges, ElementsAre(std::pair(42U, false), std::pair(28U, true)));
  EXPECT_TRUE(std::ranges::none_of(world.goal.requirements, is_unmet));
  EXPECT_FALSE(is_met(world.goal));
}

TEST(Judging, AChangeFollowsTheJobThatIsUnderWayAndDiscardsNothing) {
  JobsWorld world({2});
  EXPECT_EQ(world.refusal({{"edit", "change_requirement"}, {"id", "R1"}, {"text", "Otherwise."}}), "");
  EXPECT_EQ(world.refusal(world.job("takes", {"R1"})), "");
  const Index first = world.goal.find_step("j1");
  EXPECT_EQ(world.goal.steps[first].outcome, Outcome::kOpen);
  EXPECT_THAT(world.goal.steps[first].requirements, ElementsAre(1));
  EXPECT_THAT(world.goal.steps.back().dependencies, ElementsAre(first));
  EXPECT_THAT(
      world.refusal(
          {{"edit", "add_requirement"}, {"id", "X"}, {"text", "x"}, {"test", "t"}, {"example", "passes"}}),
      HasSubstr("only a person"));
}

TEST(Judging, AJobThatTakesTheRequirementsOfAFailedOneGoesBeforeItsDependents) {
  JobsWorld world({1});
  EXPECT_EQ(world.refusal(world.job("requirements", {"More."})), "");
  world.end(world.goal.find_step("starter"));
  world.end(world.goal.find_step("j1"), Outcome::kFailed);
  EXPECT_EQ(world.refusal(world.job("takes", {"R1"})), "");
  EXPECT_THAT(world.ready(), ::testing::Contains(world.goal.find_step("j3")));
  EXPECT_THAT(needs_of(world.goal, world.goal.steps[world.goal.find_step("j2")]),
              ::testing::Contains(world.goal.find_step("j3")));
}

TEST(Judging, InTheRequirementsFileAnEditedTextNeedsAJobAndAnEditedCheckIsThePersons) {
  JobsWorld world({1, 1, 1});
  world.run_until(Role::kPlan);
  std::string text = requirements_text(world.goal, "");
  text.replace(text.find("It works."), 2, "All");
  text.replace(text.rfind("run tests"), 3, "mine");
  Goal later;
  later.agents = {"one"};
  later.knows_jobs = true;
  ASSERT_TRUE(apply_edits(later, read_requirements(text)->edits, {Authority::kPerson, "", ""}).ok());
  std::vector<std::pair<bool, Example>> read;
  for (const Requirement& one : later.requirements) read.emplace_back(one.of_job, one.example);
  EXPECT_THAT(read, ElementsAre(std::pair(true, Example::kMissing), std::pair(true, Example::kPasses),
                                std::pair(false, Example::kMissing)));
}

TEST(Judging, WhateverHappensAGoalEndsAndIsMetOnlyByExamplesOnItsLastCode) {
  int met = 0;
  constexpr int kSeeds = 300;
  for (unsigned seed = 0; seed < kSeeds; ++seed) {
    SCOPED_TRACE(seed);
    std::mt19937 random(seed);
    JobsWorld world(std::vector<std::size_t>(1 + seed % 7, 2));
    Goal& goal = world.goal;
    world.result_of_example = [&] {
      return random() % 12 == 0 ? "fails" : random() % 60 == 0 ? "" : "passes";
    };
    for (int steps = 0, retries = 0; !goal.finished; ++steps) {
      const std::vector<Index> ready = world.ready();
      ASSERT_TRUE(steps < 400 && !ready.empty());
      const bool fails = random() % 20 == 0;
      const Index index = ready[random() % ready.size()];
      world.end(index, fails ? Outcome::kFailed : Outcome::kDone, fails && random() % 2 == 0);
      if (random() % 25 == 0 && !goal.closing &&
          world.refusal({{"edit", "change_requirement"}, {"id", "R1"}, {"text", "Otherwise."}}).empty()) {
        world.passed_on.erase("R1");
        EXPECT_EQ(world.refusal(world.job("takes", {"R1"})), "");
        advance(goal, world.moment);
      }
      if (!goal.finished || is_met(goal) || ++retries > 2) continue;
      EXPECT_NE(goal.stop, Stop::kNot);
      goal = reopened(goal, {}, false);
      advance(goal, world.moment);
    }
    if (!is_met(goal)) continue;
    ++met;
    for (const Requirement& one : goal.requirements) EXPECT_EQ(world.passed_on[one.id], world.code) << one.id;
  }
  EXPECT_GT(met, kSeeds / 4);
  EXPECT_LT(met, kSeeds);
}

}  // namespace
}  // namespace ez::orchestration::goals
