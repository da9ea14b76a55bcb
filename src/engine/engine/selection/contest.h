// A task of the state as a question to the policy: who may still try it, how hard it seems, on which terms.
#pragma once

#include <vector>

#include "engine/selection/fleet.h"
#include "engine/selection/remaining.h"

namespace ez::engine {

// One look at a state.
struct Survey {
  Survey(const core::State& seen, std::int64_t at_ms)
      : state(seen), now_ms(at_ms), fleet(seen, at_ms), scores(seen.experience) {}
  // Until when it takes nothing, because of a limit, an outage or a pause; not after now_ms: it does.
  [[nodiscard]] std::int64_t away_until_ms(const std::string& agent, const Crew& crew) const;

  const core::State& state;
  const std::int64_t now_ms;
  Fleet fleet;
  Scorebook scores;
};

struct Contest {
  // These three in the same order.
  std::vector<AgentOption> options;
  std::vector<Scorebook::Record> records;
  std::vector<selection::Candidate> candidates;
  selection::Difficulty difficulty;
  selection::Terms terms;
  double task_room_usd = 0;  // for this attempt and those that follow it
  bool hurried = false;      // even the quickest agent is slower than the deadline would like
  // At most so many agents work side by side, for so much together.
  std::size_t racers = 1;
  double race_usd = 0;
};

[[nodiscard]] Contest contest_for(Survey& survey, const core::Run& run, const core::Task& task,
                                  const Remaining& remaining, std::vector<AgentOption> options,
                                  selection::Trust check);

}  // namespace ez::engine
