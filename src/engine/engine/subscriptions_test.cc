// Owners, budgets and spending limits, over the real core, dispatcher and selector.
#include "base/random.h"
#include "core/spending.h"
#include "core/subscription.h"
#include "engine/dispatcher.h"
#include "engine/resume.h"
#include "engine/selection/fleet.h"
#include "engine/selection/test_world.h"

namespace ez::engine {
namespace {

constexpr std::int64_t kDime = 100'000;
constexpr const char* kOnPlan =
    "tasks:\n  - {id: a, prompt: x, agent: {type: plan}, retry: {max_attempts: 1}}\n";

class Subscribers : public testing::Test, public SelectorWorld {
 protected:
  AgentId subscribe(const std::string& name, const std::string& owner) {
    core::pb::Command command;
    core::pb::RegisterAgent& body = *command.mutable_register_agent();
    body.set_name(name);
    body.set_type("plan");
    body.set_capacity(3);
    body.set_principal(owner);
    body.set_subscription_agents(4);
    body.add_offers()->set_model("m");
    return send(std::move(command)).agent;
  }
  core::Reply ask(const std::string& name, const std::string& person = "user:ada",
                  const std::string& client = "", bool from_issue = false) {
    core::pb::Command command;
    core::pb::StartRun& body = *command.mutable_start_run();
    body.set_namespace_("default");
    body.set_workflow(name);
    body.set_principal(person);
    body.set_client(client);
    body.set_from_issue(from_issue);
    return send(std::move(command));
  }
  // What the dispatcher gives to all workers.
  std::vector<core::Lease> hand_out() {
    Dispatcher dispatcher;
    for (const auto& [id, one] : state.agents) EXPECT_TRUE(dispatcher.offer(state, id, 10, nullptr).ok());
    std::vector<core::Lease> leases;
    for (const Assignment& given : dispatcher.choose(state)) {
      for (const Assignment::Task& task : given.tasks) {
        const core::Run& of = run(task.run);
        EXPECT_TRUE(core::may_serve(state.agents.at(given.agent), of));
        std::ranges::copy(assign(given.agent, task.run, {of.key_of(of.tasks[task.task])}),
                          std::back_inserter(leases));
      }
    }
    return leases;
  }
  // Whether it may go on.
  bool use(const core::Lease& lease, std::int64_t microusd, bool extra = false, std::uint64_t number = 0) {
    core::pb::Command command;
    core::pb::MeterSubscription& body = *command.mutable_meter_subscription();
    body.set_fence(lease.fence.value);
    body.set_report(number == 0 ? index : number);
    (extra ? body.add_extra() : body.add_included())->set_cost_microusd(microusd);
    return send(std::move(command)).stop.empty();
  }
  // For a call that waits, beside those of `running`.
  core::Reply reserve(const core::Lease& lease, std::int64_t next, std::int64_t running = 0,
                      std::uint64_t holder = 1) {
    core::pb::Command command;
    core::pb::MeterSubscription& body = *command.mutable_meter_subscription();
    body.set_fence(lease.fence.value);
    body.set_report(index);
    body.set_holder(holder);
    body.set_running_microusd(running);
    body.set_next_microusd(next);
    return send(std::move(command));
  }
  std::int64_t draw(const core::Lease& lease, std::int64_t need) {
    core::pb::Command command;
    command.mutable_draw_allowance()->set_fence(lease.fence.value);
    command.mutable_draw_allowance()->set_need_microusd(need);
    command.mutable_draw_allowance()->set_want_microusd(4 * need);
    return send(std::move(command)).microusd;
  }
  void add_budget(RunId id, std::int64_t microusd) {
    core::pb::Command command;
    command.mutable_adjust_budget()->set_run(id.value);
    command.mutable_adjust_budget()->set_add_microusd(microusd);
    send(std::move(command));
  }
  void limit(const std::string& person, const std::string& client, std::int64_t microusd) {
    core::pb::Command command;
    core::pb::SetSpendingLimit& body = *command.mutable_set_spending_limit();
    body.set_person(person);
    body.set_client(client);
    body.set_microusd(microusd);
    body.set_period_ms(core::kSpendingHourMs);
    EXPECT_FALSE(send(std::move(command)).error);
  }
  void SetUp() override {
    workflow(std::string("name: w\n") + kOnPlan);
    workflow(std::string("name: tight\nbudget: {cost_usd: 1}\n") + kOnPlan);
    workflow("name: parent\nbudget: {cost_usd: 1}\ntasks:\n  - {id: a, workflow: {name: w}}\n");
    ada_ = subscribe("ada", "user:ada");
  }

  AgentId ada_;
};

TEST_F(Subscribers, OthersAndIssuesNeitherGetItNorHoldTheOwnerUp) {
  const RunId bobs = ask("w", "user:bob").run;
  ask("parent", "user:bob");
  const RunId issue = ask("parent", "user:ada", "", true).run;
  const RunId own = ask("w", "user:ada", "editor").run;
  reread();
  const auto leases = hand_out();
  ASSERT_EQ(leases.size(), 1U);
  EXPECT_EQ(leases[0].run, own);
  EXPECT_TRUE(assign(ada_, bobs, {"a"}).empty());
  EXPECT_TRUE(continue_command(run(issue)).from_issue());
  Fleet fleet(state, now_ms);
  EXPECT_EQ(fleet.all_options({}, &run(own)).size(), 1U);
  EXPECT_TRUE(fleet.all_options({}, &run(bobs)).empty());
  subscribe("bob", "user:bob");
  EXPECT_EQ(hand_out().size(), 2U);
}

TEST(SubscriptionSharing, OpensOnlyWhatItNames) {
  const auto opens = [](const std::string& shared, bool from_issue) {
    return core::may_use_subscription("user:ada", {&shared, 1}, {"user:bob", "shop", from_issue});
  };
  for (const char* people : {"user:bob", "everyone", "everyone@shop"})
    EXPECT_TRUE(opens(people, false) && !opens(people, true)) << people;
  for (const char* issues : {"issues", "issues@shop"})
    EXPECT_TRUE(opens(issues, true) && !opens(issues, false)) << issues;
  for (const char* other : {"user:bo", "everyone@web", "issues@web"})
    EXPECT_FALSE(opens(other, true) || opens(other, false)) << other;
}

TEST_F(Subscribers, FourAgentsShareItOverAllWorkersOfTheOwner) {
  subscribe("second", "user:ada");
  for (int i = 0; i < 9; ++i) ask("w");
  const auto leases = hand_out();
  ASSERT_EQ(leases.size(), 4U);
  reread();
  EXPECT_TRUE(hand_out().empty());
  end(leases[0], "");
  EXPECT_EQ(hand_out().size(), 1U);
  subscribe("ada", "user:ada");
  hand_out();
  EXPECT_EQ(state.leases.size(), 4U);
}

TEST_F(Subscribers, TheBudgetPausesTheRunAndUsesNoAttempt) {
  for (const bool extra : {false, true}) {
    const RunId id = ask("tight").run;
    const core::Lease lease = hand_out().at(0);
    EXPECT_TRUE(use(lease, 6 * kDime, extra, 777));
    reread();
    EXPECT_TRUE(use(lease, 6 * kDime, extra, 777));
    EXPECT_FALSE(use(lease, 6 * kDime, extra));
    reread();
    end(lease, "BUDGET_EXCEEDED");
    EXPECT_EQ(run(id).state, core::RunState::kPaused);
    EXPECT_EQ(run(id).cost_microusd, extra ? 12 * kDime : 0);
    EXPECT_EQ(run(id).subscription_microusd, extra ? 0 : 12 * kDime);
    add_budget(id, 10 * kDime);
    EXPECT_EQ(run(id).granted_microusd(), 20 * kDime);
    pass(600'000);
    end(hand_out().at(0), "");
    EXPECT_EQ(run(id).state, core::RunState::kSucceeded);
  }
}

TEST_F(Subscribers, ChildrenCountInTheirParentsBudget) {
  workflow(
      "name: two\nbudget: {cost_usd: 1}\ntasks:\n  - {id: a, workflow: {name: w}}\n  - {id: b, dependencies: "
      "[a], "
      "workflow: {name: w}}\n");
  const RunId id = ask("two").run;
  for (const bool fits : {true, false}) {
    const core::Lease lease = hand_out().at(0);
    EXPECT_EQ(use(lease, 6 * kDime), fits);
    end(lease, fits ? "" : "BUDGET_EXCEEDED");
  }
  EXPECT_EQ(run(id).state, core::RunState::kPaused);
}

TEST_F(Subscribers, AKeyGetsOnlyWhatTheSubscriptionHasLeftOfTheBudget) {
  workflow(std::string("name: mixed\nbudget: {cost_usd: 1}\n") + kOnPlan +
           "  - {id: b, dependencies: [a], prompt: x, agent: {type: plan}, retry: {max_attempts: 1}}\n");
  const RunId id = ask("mixed").run;
  const core::Lease first = hand_out().at(0);
  EXPECT_TRUE(use(first, 8 * kDime));
  end(first, "");
  const core::Lease second = hand_out().at(0);
  EXPECT_EQ(draw(second, 3 * kDime), 0);
  reread();
  end(second, "BUDGET_EXCEEDED");
  EXPECT_EQ(run(id).state, core::RunState::kPaused);
  add_budget(id, kDime);
  pass(600'000);
  const core::Lease third = hand_out().at(0);
  EXPECT_EQ(draw(third, 3 * kDime), 3 * kDime);
  EXPECT_EQ(draw(third, 1), 0);
}

TEST_F(Subscribers, ChildrenSideBySideShareWhatTheSubscriptionHasLeft) {
  workflow(std::string("name: mixed\nbudget: {cost_usd: 1}\n") + kOnPlan +
           "  - {id: b, dependencies: [a], workflow: {name: w}, budget: {cost_usd: 0.5}}\n"
           "  - {id: c, dependencies: [a], workflow: {name: w}, budget: {cost_usd: 0.5}}\n");
  const RunId id = ask("mixed").run;
  const core::Lease first = hand_out().at(0);
  EXPECT_TRUE(use(first, 6 * kDime));
  end(first, "");
  const auto leases = hand_out();
  EXPECT_EQ(draw(leases.at(0), 3 * kDime), 3 * kDime);
  EXPECT_EQ(draw(leases.at(1), 2 * kDime), 0);
  EXPECT_FALSE(use(leases[1], kDime));
  end(leases[1], "BUDGET_EXCEEDED");
  EXPECT_EQ(run(id).state, core::RunState::kRunning);  // the other may give it back
  EXPECT_EQ(state_of(leases[1].run, "a"), core::TaskState::kBackoff);
}

TEST_F(Subscribers, ALimitCountsRunningWorkAndFreesWithTime) {
  limit("user:ada", "*", 10 * kDime);
  ask("w", "user:ada", "one");
  ask("parent", "user:ada", "other");
  const auto leases = hand_out();
  EXPECT_TRUE(use(leases.at(1), 6 * kDime));
  EXPECT_FALSE(use(leases.at(0), 6 * kDime));
  reread();
  end(leases[0], "BUDGET_EXCEEDED");
  EXPECT_EQ(run(leases[0].run).error.code, "SPENDING_LIMIT_REACHED");
  EXPECT_EQ(ask("w", "user:ada", "renamed").error.value().code(), Code::SpendingLimitReached);
  EXPECT_FALSE(ask("w").error);
  limit("*", "", 10 * kDime);
  EXPECT_TRUE(ask("w").error);
  EXPECT_FALSE(ask("w", "user:bob").error);
  workflow("name: free\ntasks:\n  - {id: a, run: x}\n");
  EXPECT_FALSE(ask("free").error);
  pass(2 * core::kSpendingHourMs);
  EXPECT_FALSE(ask("w", "user:ada", "one").error);
}

TEST_F(Subscribers, CallsOfTheGatewayCannotPassALimitTogether) {
  limit("user:ada", "", 10 * kDime);
  ask("w");
  ask("w");
  const auto leases = hand_out();
  EXPECT_EQ(draw(leases.at(0), 6 * kDime), 6 * kDime);
  EXPECT_EQ(draw(leases.at(1), 6 * kDime), 0);
  end(leases[1], "BUDGET_EXCEEDED");
  EXPECT_EQ(run(leases[1].run).state, core::RunState::kRunning);  // the other may give it back
  EXPECT_EQ(state_of(leases[1].run, "a"), core::TaskState::kBackoff);
}

TEST_F(Subscribers, AClaimThatReachesTheLimitHoldsTheNextTask) {
  limit("user:ada", "", kDime);
  workflow(std::string("name: two\n") + kOnPlan +
           "  - {id: b, dependencies: [a], prompt: x, agent: {type: plan}}\n");
  const RunId id = ask("two").run;
  end(hand_out().at(0), "", kDime);
  EXPECT_EQ(run(id).state, core::RunState::kPaused);
}

// send() checks the invariants after each command.
TEST_F(Subscribers, CallsThatDoNotFitTogetherTakeTurnsAndCostNothingByThemselves) {
  workflow(
      "name: two\nbudget: {cost_usd: 1}\ntasks:\n  - {id: a, prompt: x, agent: {type: plan}}\n"
      "  - {id: b, prompt: x, agent: {type: plan}}\n");
  const RunId id = ask("two").run;
  const auto leases = hand_out();
  ASSERT_EQ(leases.size(), 2U);
  EXPECT_EQ(reserve(leases[0], 6 * kDime).microusd, 6 * kDime);
  reread();
  const core::Reply waits = reserve(leases[1], 6 * kDime);
  EXPECT_EQ(std::tuple(waits.microusd, waits.stop, waits.left_microusd), std::tuple(0, "", 4 * kDime));
  EXPECT_EQ(reserve(leases[0], 6 * kDime, 6 * kDime).microusd, 0) << "a subagent's";
  EXPECT_EQ(reserve(leases[0], 6 * kDime, 0, 2).microusd, 0) << "a reviewer's";
  EXPECT_EQ(draw(leases[1], 5 * kDime), 0);
  end(leases[0], "");
  EXPECT_EQ(reserve(leases[1], 6 * kDime).microusd, 6 * kDime);
  control(id, core::pb::ControlRun::CANCEL);
  EXPECT_EQ(run(id).cost_microusd + run(id).subscription_microusd, 0);
}

TEST_F(Subscribers, ACallThatCouldPassTheBudgetPausesTheRunBeforeItBegins) {
  const RunId id = ask("tight").run;
  const core::Lease lease = hand_out().at(0);
  const core::Reply refused = reserve(lease, 11 * kDime);
  EXPECT_EQ(refused.microusd, 0);
  EXPECT_EQ(refused.stop, "the budget of r1, $1.00, has $1.00 left, and the next call may cost $1.10");
  end(lease, "BUDGET_EXCEEDED");
  EXPECT_EQ(std::pair(run(id).state, run(id).error.message),
            std::pair(core::RunState::kPaused, refused.stop));
  add_budget(id, kDime);
  pass(600'000);
  EXPECT_EQ(reserve(hand_out().at(0), 11 * kDime).microusd, 11 * kDime);
}

TEST_F(Subscribers, ARunWithoutABudgetPausesAtTwentyDollarsWithItsChildren) {
  workflow("name: open\ntasks:\n  - {id: a, workflow: {name: w}}\n  - {id: b, workflow: {name: w}}\n");
  const RunId id = ask("open").run;
  const auto leases = hand_out();
  ASSERT_EQ(leases.size(), 2U);
  EXPECT_TRUE(use(leases[0], 150 * kDime, true));
  EXPECT_EQ(reserve(leases[0], 30 * kDime).microusd, 30 * kDime);
  reread();
  EXPECT_EQ(draw(leases[1], 30 * kDime), 0) << "the other call holds it";
  end(leases[0], "");
  EXPECT_EQ(draw(leases[1], 60 * kDime), 0);
  end(leases[1], "BUDGET_EXCEEDED");
  EXPECT_EQ(std::pair(run(id).state, run(id).error.code),
            std::pair(core::RunState::kPaused, "BUDGET_EXCEEDED"));
  EXPECT_TRUE(hand_out().empty());
  add_budget(id, 10 * kDime);
  pass(600'000);
  EXPECT_GE(draw(hand_out().at(0), 60 * kDime), 60 * kDime);
}

TEST_F(Subscribers, OnlyARunThatStartsWithoutABudgetUnderTheseRulesHasTheCap) {
  workflow(std::string("name: ample\nbudget: {cost_usd: 50}\n") + kOnPlan);
  ask("ample");
  semantics = core::kSafeDefaultsSemantics;
  ask("w");
  semantics = core::kSemantics;
  const auto leases = hand_out();
  ASSERT_EQ(leases.size(), 2U);
  for (const core::Lease& lease : leases) EXPECT_TRUE(use(lease, 300 * kDime));
}

TEST_F(Subscribers, SchedulesAndIssuesEachHaveADailyTotal) {
  const auto tick = [this] {
    core::pb::Command command;
    core::pb::StartRun& body = *command.mutable_start_run();
    body.set_namespace_("default");
    body.set_workflow("w");
    body.set_principal("user:ada");
    body.set_schedule("nightly");
    return send(std::move(command));
  };
  for (int i = 0; i < 10; ++i) {
    ASSERT_FALSE(tick().error);
    const core::Lease lease = hand_out().at(0);
    use(lease, 100 * kDime);
    end(lease, "");
  }
  reread();
  EXPECT_TRUE(tick().error.value().message().starts_with("schedules@default may spend $100.00 in 24 h"));
  EXPECT_FALSE(ask("w").error);
  EXPECT_FALSE(ask("w", "user:ada", "", true).error);
  limit("issues@default", "", 0);
  EXPECT_TRUE(ask("w", "user:ada", "", true).error);
  pass(25 * core::kSpendingHourMs);
  EXPECT_FALSE(tick().error);
}

TEST_F(Subscribers, RandomUseKeepsTheBooks) {
  workflow(
      "name: wide\nbudget: {cost_usd: 2}\ntasks:\n  - {id: a, for_each: '${{ [1, 2, 3] }}', prompt: x, "
      "agent: {type: plan}}\n"
      "  - {id: b, workflow: {name: parent}, budget: {cost_usd: 0.5}}\n");
  workflow(std::string("name: strict\nbudget: {cost_usd: 1, when_exceeded: fail}\n") + kOnPlan);
  limit("user:ada", "", 40 * kDime);
  SeededRandom random(1);
  std::int64_t paid = 0;
  for (int step = 0; step < 4'000 && !HasFailure(); ++step) {
    if (state.live_runs < 4) ask(std::array{"wide", "strict", "parent"}[random.below(3)]);
    pass(120'000);
    hand_out();
    const auto amount = static_cast<std::int64_t>(random.below(8) + 1) * kDime;
    std::vector<RunId> live;
    state.each_run([&](const Cow<core::Run>& one) { return live.emplace_back(one->id).valid(); });
    const RunId some = live.empty() ? RunId() : live[random.below(live.size())];
    if (random.chance(1, 5)) add_budget(some, amount);
    if (random.chance(1, 15)) control(some, core::pb::ControlRun::CANCEL);
    if (random.chance(1, 100)) reread();
    if (state.leases.empty()) continue;
    const core::Lease lease =
        std::next(state.leases.begin(), static_cast<int>(random.below(state.leases.size())))->second;
    if (random.chance(1, 8)) draw(lease, kDime);
    if (random.chance(1, 4)) reserve(lease, amount, 0, 1 + random.below(2));
    const bool extra = random.chance(1, 2);
    if (extra && state.find_run(lease.run) != nullptr) paid += amount;
    if (!use(lease, amount, extra)) end(lease, "BUDGET_EXCEEDED");
    if (random.chance(1, 3)) end(lease, "");
  }
  EXPECT_GT(paid, 1'000 * kDime);
  for (const auto& [key, sum] : state.cost_totals)
    paid -= key.source == core::CostSource::kExtraUsage ? sum.microusd : 0;
  EXPECT_EQ(paid, 0);
}

}  // namespace
}  // namespace ez::engine
