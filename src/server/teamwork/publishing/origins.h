// What an agent that answers a review is told of the work under review: what was asked, and what its authors
// said. Pure.
#pragma once

#include "teamwork/ports.h"

namespace ez::teamwork {

// Of a few tasks: first those that merged one of `commits` (a text of their names), then those of that agent,
// then the newest. About `bytes` of their texts; empty when no agent wrote.
[[nodiscard]] std::string origins_text(const core::Run& run, const orchestration::AgentNeed& agent,
                                       const std::string& commits, std::size_t bytes);

}  // namespace ez::teamwork
