// A verdict in the terminal. Pure.
#pragma once

#include "cli/frame.h"
#include "verdict/verdict.h"

namespace ez::cli {

[[nodiscard]] std::string outcome_mark(verdict::Outcome outcome, const FrameLimits& limits);

// The headline, followed by `facts`, and a line for each step and finding.
[[nodiscard]] std::string verdict_text(const verdict::Verdict& verdict, const FrameLimits& limits,
                                       const std::string& facts = "");

}  // namespace ez::cli
