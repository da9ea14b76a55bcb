// What becomes of one task whose check is known: an agent and a reserve, the end, or a request for money.
#pragma once

#include "engine/selection/contest.h"

namespace ez::core::pb {
class SelectAgents_Decision;
}

namespace ez::engine {

// Takes a free place of the crew, or the namespace's one place in its line: so choices are made late, with
// all that is known by then, and the dispatcher still shares the workers fairly. False: the task has to wait.
[[nodiscard]] bool take_turn(Crew& crew, core::NamespaceId name_space);

// Sets action and choice; false: the task waits, for a place or for money that is set aside.
// `reserved_microusd` is that of the run with the choices of this look, and grows by this one.
[[nodiscard]] bool decide_task(Survey& survey, const core::Run& run, const core::Task& task,
                               const Remaining& remaining, const Contest& contest,
                               std::int64_t& reserved_microusd, core::pb::SelectAgents_Decision& decision);

}  // namespace ez::engine
