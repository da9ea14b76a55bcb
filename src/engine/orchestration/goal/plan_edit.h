// One edit of a plan. Each kind is a function that edits.cc lists. It looks at everything before it changes
// anything, and returns a line for people.
#pragma once

#include "orchestration/goal/edits.h"

namespace ez::orchestration::goals {

struct PlanEdit {
  Goal& goal;
  const Value& given;  // has passed its schema
  const Editor& editor;
  std::string id;

  [[nodiscard]] std::string text(std::string_view key) const;
  [[nodiscard]] const Value::List& names(std::string_view key) const;
  [[nodiscard]] Result<Index> milestone() const;
  [[nodiscard]] Result<std::string> agent() const;
  [[nodiscard]] Result<Index> task_named(const std::string& name) const;
  // One that is neither waived nor dropped.
  [[nodiscard]] Result<Index> requirement_named(const std::string& name) const;
};

// PLAN_INVALID.
[[nodiscard]] Error refused_edit(std::string message);
// The first free one of R1, R2 and so on after `number`, which it raises.
[[nodiscard]] std::string next_requirement_id(const Goal& goal, std::size_t& number);
// On one line, and short.
[[nodiscard]] std::string excerpt(std::string_view text);

// requirement_edits.cc
[[nodiscard]] Result<std::string> add_milestone(const PlanEdit& edit);
[[nodiscard]] Result<std::string> add_requirement(const PlanEdit& edit);
[[nodiscard]] Result<std::string> rewrite_check(const PlanEdit& edit);
[[nodiscard]] Result<std::string> set_aside(const PlanEdit& edit);
[[nodiscard]] Result<std::string> change_requirement(const PlanEdit& edit);
[[nodiscard]] Result<std::string> drop_requirement(const PlanEdit& edit);
[[nodiscard]] Result<std::string> waive_requirement(const PlanEdit& edit);

// task_edits.cc
[[nodiscard]] Result<std::string> add_task(const PlanEdit& edit);
[[nodiscard]] Result<std::string> add_area(const PlanEdit& edit);
[[nodiscard]] Result<std::string> retry_task(const PlanEdit& edit);
[[nodiscard]] Result<std::string> drop_task(const PlanEdit& edit);

}  // namespace ez::orchestration::goals
