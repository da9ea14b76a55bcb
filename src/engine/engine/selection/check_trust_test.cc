#include "engine/selection/check_trust.h"

#include "core/outcomes.h"
#include "engine/selection/test_world.h"

namespace ez::engine {
namespace {

class PullOutcomeTest : public ::testing::Test, public SelectorWorld {
 protected:
  // Its agent writes one wrong result for two right ones.
  void tell_outcome(int number, core::pb::PullOutcome outcome) {
    core::pb::Command command;
    core::pb::PullRecord& pull = *core::facts_of(command).add_pulls();
    pull.set_key(std::to_string(number));
    pull.set_namespace_("default");
    pull.set_outcome(outcome);
    core::pb::PullRecord::Author& author = *pull.add_authors();
    author.set_agent("a/m");
    author.mutable_offer()->set_solves_percent(67);
    author.set_check(core::pb::CHECK_RED);
    author.set_check_key("check");
    author.set_wrong_odds_permille(500);
    send(std::move(command));
  }

  double learned_rating() {
    select();
    return state.experience.scores.at({"default", "a/m"})->rating();
  }
};

TEST_F(PullOutcomeTest, ALaterOutcomeReplacesTheLesson) {
  tell_outcome(1, core::pb::PULL_MERGED);
  const double merged = learned_rating();
  tell_outcome(1, core::pb::PULL_MERGED);
  EXPECT_EQ(learned_rating(), merged);
  tell_outcome(1, core::pb::PULL_REVERTED);
  EXPECT_LT(learned_rating(), merged - 0.1);
  tell_outcome(1, core::pb::PULL_MERGED);
  EXPECT_NEAR(learned_rating(), merged, 1e-9);
}

TEST_F(PullOutcomeTest, ASnapshotKnowsWhatIsLeftToLearn) {
  tell_outcome(1, core::pb::PULL_MERGED);
  select();
  tell_outcome(2, core::pb::PULL_REJECTED);
  core::pb::ExperienceRecord record;
  core::encode_experience(state.experience, record);
  core::State restored;
  core::decode_experience(record, restored);
  EXPECT_EQ(restored.experience.unlearned_pulls, std::set<std::string>{"2"});
  EXPECT_EQ(restored.experience.check_tallies.at("check").pull_requests, 2);
}

TEST_F(PullOutcomeTest, TheEstimateApproachesTheShareOfWrongWorkThatPassed) {
  // Beside 250 right results there were 125 wrong ones, of which 50 passed.
  for (int i = 0; i < 300; ++i) tell_outcome(i, i % 6 == 0 ? core::pb::PULL_REVERTED : core::pb::PULL_MERGED);
  EXPECT_NEAR(estimate_check(state.experience, "check", core::pb::CHECK_RED).accepts_wrong(), 0.4, 0.03);
  EXPECT_EQ(estimate_check(state.experience, "another", core::pb::CHECK_RED).pull_requests(), 0);
}

}  // namespace
}  // namespace ez::engine
