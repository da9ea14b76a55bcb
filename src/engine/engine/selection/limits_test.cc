// Runs with budgets and deadlines over the real core and selector. Graphs, limits and attempts are drawn.
#include <algorithm>
#include <array>
#include <cmath>

#include "base/json.h"
#include "base/random.h"
#include "engine/selection/reports.h"
#include "engine/selection/test_world.h"

namespace ez::engine {
namespace {

struct DrawnAgent {
  const char* type;
  std::uint32_t solves_percent;
  std::int64_t cost_microusd;
  double minutes;
};
constexpr std::array<DrawnAgent, 3> kDrawnAgents{
    {{"cheap", 60, 40'000, 12}, {"middle", 70, 300'000, 7}, {"strong", 75, 700'000, 4}}};

struct DrawnAttempt {
  bool accepted = false;
  std::int64_t cost_microusd = 0;
  std::int64_t ms = 0;
  std::string evidence = {};
};

// At least one agent solves each task. Limits range from hopeless to easy.
class DrawnRun {
 public:
  explicit DrawnRun(std::uint64_t seed) : random_(seed) {
    const std::size_t count = 3 + random_.below(8);
    std::vector<int> depths(count, 1);
    after_.resize(count);
    for (std::size_t i = 0; i < count; ++i) {
      for (std::size_t before = 0; before < i; ++before) {
        if (!random_.chance(1, 3)) continue;
        after_[i].push_back(before);
        depths[i] = std::max(depths[i], depths[before] + 1);
      }
      attempts.push_back(draw_attempts());
    }
    budget_microusd = static_cast<std::int64_t>(count * (100'000 + random_.below(2'900'000)));
    deadline_ms = *std::max_element(depths.begin(), depths.end()) *
                  static_cast<std::int64_t>(180'000 + random_.below(1'620'000));
  }

  [[nodiscard]] std::string source() const {
    std::string text =
        "name: w\nrepository: /r\noptimizer: ml-agent-selector\n"
        "defaults: {on_failure: fail, worth: 10}\nbudget: {when_exceeded: fail, "
        "cost_usd: " +
        std::to_string(static_cast<double>(budget_microusd) / 1e6) +
        ", deadline: " + std::to_string(deadline_ms) + "ms}\ntasks:\n";
    for (std::size_t i = 0; i < after_.size(); ++i) {
      text += "  - {id: t" + std::to_string(i) + ", prompt: p, verify: v, dependencies: [";
      for (const std::size_t before : after_[i]) text += "t" + std::to_string(before) + ",";
      text += "]}\n";
    }
    return text;
  }

  // Whether any fixed order of the agents, picked with hindsight, solves all tasks within both limits.
  [[nodiscard]] bool is_feasible() const {
    std::array<std::size_t, 3> order{0, 1, 2};
    do {
      std::int64_t cost = 0;
      std::vector<std::int64_t> ends(after_.size());
      for (std::size_t i = 0; i < after_.size(); ++i) {
        for (const std::size_t before : after_[i]) ends[i] = std::max(ends[i], ends[before]);
        for (const std::size_t agent : order) {
          ends[i] += attempts[i][agent].ms;
          cost += attempts[i][agent].cost_microusd;
          if (attempts[i][agent].accepted) break;
        }
      }
      if (cost <= budget_microusd && *std::max_element(ends.begin(), ends.end()) < deadline_ms) return true;
    } while (std::next_permutation(order.begin(), order.end()));
    return false;
  }

  std::vector<std::array<DrawnAttempt, 3>> attempts;  // by task and agent
  std::int64_t budget_microusd = 0;
  std::int64_t deadline_ms = 0;

 private:
  double uniform() { return static_cast<double>(random_.below(1'000'000)) / 1e6; }
  double normal() {
    double sum = -6;
    for (int i = 0; i < 12; ++i) sum += uniform();
    return sum;
  }

  std::array<DrawnAttempt, 3> draw_attempts() {
    std::array<DrawnAttempt, 3> drawn;
    while (!drawn[0].accepted && !drawn[1].accepted && !drawn[2].accepted) {
      const double level = 2.5 * normal();
      for (std::size_t i = 0; i < drawn.size(); ++i) {
        const DrawnAgent& agent = kDrawnAgents[i];
        const double rating =
            orchestration::selection::first_score(agent.solves_percent / 100.0, 0, 0).rating;
        const double size = std::exp(0.4 * normal());
        drawn[i] = {uniform() < 1 / (1 + std::exp(level - rating)),
                    std::llround(size * static_cast<double>(agent.cost_microusd)),
                    std::llround(size * agent.minutes * 60'000)};
      }
    }
    return drawn;
  }

  SeededRandom random_;
  std::vector<std::vector<std::size_t>> after_;
};

// Of all its starters together: it ends with the first that is accepted, and the others have cost their part.
DrawnAttempt attempt_of(const SelectorWorld& world, const core::Lease& lease, const DrawnRun& drawn) {
  const core::pb::Choice& choice =
      *world.run(lease.run).tasks[lease.task].get().selection->choices().rbegin();
  std::vector<DrawnAttempt> racers;
  for (const core::pb::Considered& one : choice.agents()) {
    const AgentId id = world.state.agent_names.at(core::type_part(one.agent()));
    if (racers.size() < choice.starters()) racers.push_back(drawn.attempts[lease.task][id.value - 1]);
  }
  DrawnAttempt all;
  for (const DrawnAttempt& racer : racers) all.ms = std::max(all.ms, racer.ms);
  for (const DrawnAttempt& racer : racers) {
    if (racer.accepted) all = {true, 0, std::min(all.ms, racer.ms)};
  }
  Value ends;
  for (const DrawnAttempt& racer : racers) {
    all.cost_microusd += racer.cost_microusd * std::min(racer.ms, all.ms) / racer.ms;
    const char* code = racer.ms > all.ms ? "TASK_CANCELLED" : racer.accepted ? "" : "VERIFY_FAILED";
    ends.push(Value::Map{{"error", code}, {"duration_ms", racer.ms}});
  }
  if (all.cost_microusd <= lease.reserve_microusd) all.evidence = to_json(Value(Value::Map{{"race", ends}}));
  return all;
}

// What the agents spent, by their own count.
std::int64_t play_drawn_run(SelectorWorld& world, RunId id, const DrawnRun& drawn) {
  std::multimap<std::int64_t, std::pair<core::Lease, DrawnAttempt>> working;  // by their ends
  std::int64_t spent = 0;
  while (true) {
    for (const core::Lease& lease : world.dispatch()) {
      const DrawnAttempt attempt = attempt_of(world, lease, drawn);
      working.emplace(world.now_ms + attempt.ms, std::pair(lease, attempt));
    }
    if (working.empty()) return spent;
    const auto next = working.extract(working.begin());
    const auto& [lease, attempt] = next.mapped();
    world.now_ms = next.key();
    if (world.now_ms >= world.run(id).deadline_ms) world.pass(0);
    const std::int64_t cost = std::min(attempt.cost_microusd, lease.reserve_microusd);  // as the gateway does
    spent += cost;
    world.end(lease,
              cost < attempt.cost_microusd ? "BUDGET_EXCEEDED"
              : attempt.accepted           ? ""
                                           : "VERIFY_FAILED",
              cost, attempt.evidence);
  }
}

TEST(SelectorLimits, NoRunOverspendsAndMostThatCanEndInTimeDo) {
  SelectorWorld world;
  for (const DrawnAgent& agent : kDrawnAgents)
    world.worker(agent.type, agent.solves_percent, agent.cost_microusd, 10);
  int feasible = 0, in_time = 0, forecasts = 0, covered = 0;
  for (std::uint64_t seed = 1; seed <= 1'000; ++seed) {
    const DrawnRun drawn(seed);
    world.workflow(drawn.source());
    const RunId id = world.start_red("w");
    const Value forecast =
        seed % 5 == 0 ? RunForecast(world.state, world.run(id), world.now_ms).view() : Value();
    const std::int64_t spent = play_drawn_run(world, id, drawn);
    ASSERT_LE(spent, drawn.budget_microusd) << seed;
    ASSERT_TRUE(core::is_terminal(world.run(id).state)) << seed;
    if (!drawn.is_feasible()) continue;
    ++feasible;
    in_time += world.run(id).state == core::RunState::kSucceeded ? 1 : 0;
    forecasts += forecast.is_null() ? 0 : 1;
    covered += spent <= forecast.int_or("worst_in_ten_microusd", -1) ? 1 : 0;
  }
  std::printf("%d of %d feasible runs in time; %d of %d within the worst in ten\n", in_time, feasible,
              covered, forecasts);
  EXPECT_GT(feasible, 500);
  EXPECT_LT(feasible, 950);
  EXPECT_GE(100 * in_time, 95 * feasible);
  EXPECT_GE(100 * covered, 90 * forecasts);
}

}  // namespace
}  // namespace ez::engine
