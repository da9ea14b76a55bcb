// What the arbiter of a dispute is told. Made for each lease, and not stored. Pure.
#pragma once

#include "orchestration/goal/goal.h"

namespace ez::orchestration::goals {

inline constexpr std::string_view kDisputeFile = "dispute.txt";  // in /ez/out
inline constexpr std::string_view kRulingFile = "ruling.json";   // likewise

[[nodiscard]] std::string arbiter_brief(const Goal& goal, Index step, const std::string& description);

}  // namespace ez::orchestration::goals
