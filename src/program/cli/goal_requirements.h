// The requirements of a goal as a list, from the view of GET /v1/runs/{run}/goal. Pure.
#pragma once

#include <string>

#include "base/value.h"
#include "cli/frame.h"

namespace ez::cli {

// All of them by milestone, if the height suffices. Otherwise those in trouble, the counts of the
// milestones, and as many of the others that do not hold as fit.
[[nodiscard]] std::string requirements_text(const Value& view, const FrameLimits& limits);
// "holds", "being built", "broken: its check fails …".
[[nodiscard]] std::string requirement_standing(const Value& requirement);

}  // namespace ez::cli
