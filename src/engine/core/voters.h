// The weights of voters, by namespace and agent. The worker counts a vote; the evidence of its result names
// the conduct of each.
#pragma once

#include "core/state.h"

namespace ez::core {

// False when the evidence holds no ballots.
bool note_vote(State& state, const std::string& name_space, const std::string& evidence);
[[nodiscard]] Value::List voters_view(const State& state, const std::string& name_space);

}  // namespace ez::core
