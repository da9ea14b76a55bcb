// What each kind of work adds to the workflow that make_job() has begun. `check` is empty without one.
#pragma once

#include "jobs/job.h"

namespace ez::jobs {

void add_changes(Value& workflow, const Request& request, const Changes& changes, const std::string& check);
[[nodiscard]] Status add_each(Value& workflow, const Request& request, const Each& asked,
                              const std::string& check);
void add_issue(Value& workflow, const Request& request, const Issue& issue, const std::string& check);
void add_setup(Value& workflow, const Request& request, const Setup& setup);
void add_review_of_commit(Value& workflow, const Request& request, const Review& review,
                          const std::string& check);
void add_merge_check(Value& workflow, const std::string& check);
[[nodiscard]] Status add_goal(Job& job, const Request& request, const Goal& goal, const std::string& check);

// Sets the tasks, behind the check on the untouched tree, and the gate.
void add_checked_tasks(Value& workflow, Value::List tasks, const std::string& check,
                       const std::string& asked);
// Without an id. `commit` is a template.
[[nodiscard]] Value review_task(Value& workflow, const Request& request, const std::string& check,
                                const std::string& commit);

// Sets a member of the map at `key`.
void set_within(Value& workflow, std::string_view key, std::string_view member, Value value);
void set_pull_request_title(Value& workflow, const Request& request, const std::string& asked);
void add_text_input(Value& workflow, std::string_view name);
// The `agent` of a task, from "type" or "type/model".
[[nodiscard]] Value agent_value(const std::string& agent);
// Sets the `review` of a task, unless the request wants none.
void add_reviewer(Value& task, const Request& request);
// Gives agents a limit of their own, and returns the tasks' `timeout`, which leaves room for slow checks.
[[nodiscard]] Value separate_check_time(Value& workflow);

}  // namespace ez::jobs
