// The tool run_command: a shell command in the sandbox of the attempt, with its limits. What it prints goes
// to the task's log as it comes and, shortened, to the model.
#pragma once

#include <chrono>

#include "runners/llm/attempt_log.h"
#include "runners/llm/tool_box.h"
#include "workplace/workplace.h"

namespace ez::agents {

inline constexpr std::size_t kMaxCommandText = 32 * 1024;  // of its output, for the model

// `place` and `log` outlive the box. `longest` bounds one command; the model may ask for less.
[[nodiscard]] Status add_command_tool(ToolBox& box, Workplace& place, AttemptLog& log,
                                      std::chrono::milliseconds longest);

}  // namespace ez::agents
