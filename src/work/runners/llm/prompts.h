// What a model is told: the system prompt of a type, and the task.
#pragma once

#include <string>
#include <vector>

#include "orchestration/agent_types/agent_types.h"
#include "protocol/work_item.h"

namespace ez::agents {

inline constexpr std::size_t kMaxShownOutput = 8 * 1024;  // of one dependency's output, in the prompt

[[nodiscard]] std::string system_prompt(const orchestration::AgentTypes& types,
                                        const orchestration::AgentType& type);

// Who works with it: our own loop, or a program with tools of its own.
enum class PromptReader { kLoop, kProgram };

struct AgentCheck {
  std::string title;
  std::string path;  // in the sandbox
  std::string script;
  bool is_in_other = false;  // another check runs it
  bool is_own = false;       // the task's `verify`
  bool lists_items = false;  // the script is the command of `ez do --each`
};

struct Equipment {
  std::string layout;
  std::string design;              // of its goal, with the files that every task needs
  std::vector<AgentCheck> checks;  // that /ez/check runs
  std::vector<std::string> steps;  // of the project, which it runs first
  bool is_prepared = false;        // the workspace stands on a prepared environment
  bool has_browser = false;
  std::vector<std::string> hosts;  // that it reaches, where its checks reach fewer
  std::string services = "";       // how they are used
  std::string files = "";          // sections with those that this task needs
  bool checks_cleanly = false;     // /ez/check asks ez; otherwise it runs in the agent's sandbox
};

// What stands before this in a task's prompt is the same for other tasks, so providers can cache it.
inline constexpr std::string_view kOwnTaskHeading = "\n\n## Your task\n\n";
// Within that text, what stands before this changes more rarely.
inline constexpr std::string_view kDesignHeading = "\n\n## The design\n\n";

// The prompt with what belongs to it: inputs, the item of a for_each, results of earlier tasks, the
// workspace, the checks, and what is to be given back.
[[nodiscard]] std::string task_prompt(const protocol::WorkItem& item, PromptReader reader,
                                      const Equipment& equipment);

// For the arguments of Runner::fix(). `hands_in`: as RunnerRequest::has_handed_in.
[[nodiscard]] std::string feedback_prompt(const Error& failure, const std::string& text, bool hands_in);

}  // namespace ez::agents
