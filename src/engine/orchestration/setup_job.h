// The job of `ez env setup`, as its worker and its client recognise it (docs/agents/environments.md).
#pragma once

#include <string_view>

namespace ez::orchestration {

// Its output is {file, shown, gaps, summary}: the accepted text (empty: none is needed), what the trial has
// shown, what stays unchecked, and the agent's words.
inline constexpr std::string_view kSetupTask = "setup";
// A variable of that task. With it the agent works even if the present description passes the trial.
inline constexpr std::string_view kSetupHasWish = "SETUP_HAS_WISH";

}  // namespace ez::orchestration
