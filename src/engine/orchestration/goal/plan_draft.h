// One round of a planner: its tools edit a copy of the goal, and the edits that were taken are its result.
// Errors are PLAN_INVALID, with a message for the planner. Pure.
#pragma once

#include "orchestration/goal/edits.h"

namespace ez::orchestration::goals {

class PlanDraft {
 public:
  // `planner`: the step of this round. `max_bytes`: of lines().
  PlanDraft(Goal goal, Index planner, std::size_t max_bytes);

  // By name, the schema of each tool's input, which has its `description`.
  [[nodiscard]] Value::Map tools() const;
  // Each gives the line that says what has changed.
  [[nodiscard]] Result<std::string> call(const std::string& tool, const Value& input);
  [[nodiscard]] Result<std::string> add(const Value& edit);
  // The edits so far, as JSON Lines.
  [[nodiscard]] const std::string& lines() const { return lines_; }
  // Those and the ones `written` into the output file, if together they leave no gap.
  [[nodiscard]] Result<Value::List> finish(const Value::List& written) const;

 private:
  [[nodiscard]] bool has(const Value& edit) const;

  Goal goal_;  // with the edits so far
  Index planner_;
  std::size_t max_bytes_;
  Editor editor_;
  Value::List edits_;
  std::string lines_;
};

}  // namespace ez::orchestration::goals
