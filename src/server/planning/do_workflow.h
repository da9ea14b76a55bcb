// The workflow of `ez do`: the check on the untouched tree, then one task for each sentence.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "project/project.h"

namespace ez::planning {

inline constexpr std::string_view kBaselineTask = "baseline";
inline constexpr std::size_t kMaxDoTasks = 20;

struct DoTask {
  std::string sentence;
  std::string id;  // empty: change, change2, …
  std::vector<std::string> after;
  std::string verify;  // in addition to the workflow's
};

// INVALID_ARGUMENT for too many tasks, or too much text.
[[nodiscard]] Status check_do_size(const std::vector<DoTask>& tasks);

struct DoWorkflow {
  std::vector<DoTask> tasks;
  Project project;
  std::string verify;  // empty: there is nothing to check with
  std::string agent_type;
  std::string agent_model;           // empty: the type's
  std::int64_t budget_microusd = 0;  // 0: no limit
  bool pull_request = false;
  std::vector<std::string> allow;  // of an issue's workflow: whose reviews count; empty: all who may write
};

// As YAML; the repository is its only input. No text of a sentence is taken for a template.
[[nodiscard]] std::string do_workflow_text(const DoWorkflow& about);
// For `ez forge watch`: the inputs `title` and `body` of an issue take the place of the sentences.
[[nodiscard]] std::string issue_workflow_text(const std::string& name, const DoWorkflow& about);
// The check alone, on the input `commit` of the repository.
[[nodiscard]] std::string do_check_workflow_text(const DoWorkflow& about);

}  // namespace ez::planning
