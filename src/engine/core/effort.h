// What the steps of goals took, by namespace, agent and size: the ground of their estimates.
#pragma once

#include "core/state.h"

namespace ez::orchestration::goals {
struct Step;
}  // namespace ez::orchestration::goals

namespace ez::core {

[[nodiscard]] std::string effort_key(const Run& run, const orchestration::goals::Step& step);

struct TaskEffort {
  std::int64_t microusd = 0;
  std::int64_t unconfirmed_microusd = 0;  // of it
  std::int64_t ms = 0;                    // of the attempts that are over
};
[[nodiscard]] TaskEffort effort_of(const Run& run, std::uint32_t index);

// That step of the run's goal has ended. All its attempts count, also when its check has failed.
void note_effort(State& state, const Run& run, std::uint32_t index);

}  // namespace ez::core
