// What a model is told: the system prompt of a type, and the task.
#pragma once

#include <string>

#include "orchestration/agent_types/agent_types.h"
#include "protocol/work_item.h"

namespace ez::agents {

inline constexpr std::size_t kMaxShownOutput = 8 * 1024;  // of one dependency's output, in the prompt

[[nodiscard]] std::string system_prompt(const orchestration::AgentTypes& types,
                                        const orchestration::AgentType& type);

// Who works with it: our own loop, or a program with tools of its own.
enum class PromptReader { kLoop, kProgram };

// The prompt with what belongs to it: inputs, the item of a for_each, results of earlier tasks, the check,
// and what is to be given back. `prepared`: the workspace stands on a prepared environment.
[[nodiscard]] std::string task_prompt(const protocol::WorkItem& item,
                                      PromptReader reader = PromptReader::kLoop, bool prepared = false);

// The user's turn after a check that failed.
[[nodiscard]] std::string check_prompt(const protocol::WorkItem& item, const Error& failure,
                                       const std::string& text);
// For what a caller refuses that judges the agent's files itself (RunnerRequest::has_handed_in).
[[nodiscard]] std::string refusal_prompt(const Error& failure, const std::string& advice);

}  // namespace ez::agents
