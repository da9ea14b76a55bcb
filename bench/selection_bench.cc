// What the choice of agents costs: the policy alone, one whole look of the leader, and the question that its
// loop asks at every turn when no task has its agent chosen.
#include <algorithm>
#include <chrono>
#include <cstdio>

#include "core/apply.h"
#include "engine/selection/scorebook.h"
#include "engine/selection/selector.h"
#include "orchestration/file/parse.h"

namespace ez::engine {
namespace {

constexpr int kAgents = 100;

// The median of 21 rounds. `work` says whether it gave what it should.
template <typename Work>
void measure(const char* name, int calls, const Work& work) {
  std::vector<double> rounds;
  while (rounds.size() < 21) {
    const auto began = std::chrono::steady_clock::now();
    for (int i = 0; i < calls; ++i) EZ_CHECK(work(), "a wrong result");
    rounds.push_back(
        std::chrono::duration<double, std::micro>(std::chrono::steady_clock::now() - began).count());
  }
  std::sort(rounds.begin(), rounds.end());
  std::printf("{\"bench\":\"%s\",\"agents\":%d,\"us\":%.4f}\n", name, kAgents, rounds[10] / calls);
}

void run() {
  core::State state;
  core::Effects effects;
  core::pb::Command command;
  const auto send = [&] { core::apply(state, std::exchange(command, {}), LogIndex{1}, effects); };
  std::vector<selection::Candidate> candidates;
  for (int i = 0; i < kAgents; ++i) {
    core::pb::RegisterAgent& agent = *command.mutable_register_agent();
    agent.set_name("a" + std::to_string(i));
    agent.set_type(agent.name());
    agent.set_capacity(1);
    core::pb::ModelOffer& offer = *agent.add_offers();
    offer.set_model("model");
    offer.set_solves_percent(30 + i * 37 % 50);
    offer.set_cost_microusd(10'000 * (1 + i));
    candidates.push_back(
        {selection::first_score(offer.solves_percent() / 100.0, to_usd(offer.cost_microusd()), 0.1)});
    send();
  }
  measure("choice", 1'000,
          [&] { return selection::rank_agents(candidates, {}, {selection::kRedCheck})[0].may_be_chosen(); });
  Selector selector;
  measure("turn_without_choices", 1'000'000, [&] { return selector.due_us(state) == INT64_MAX; });

  const auto parsed =
      orchestration::parse_workflow("name: w\ntasks: [{id: a, agent: {type: auto}, prompt: p}]\n");
  command.mutable_register_workflow()->set_canonical(orchestration::to_canonical(*parsed.workflow));
  send();
  command.mutable_start_run()->set_workflow("w");
  send();
  measure("look_at_one_task", 100, [&] {
    core::pb::SelectAgents decided;
    return selector.look(state, 60'000, 0, decided);
  });
}

}  // namespace
}  // namespace ez::engine

int main() { ez::engine::run(); }
