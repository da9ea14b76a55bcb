// A run as a follower sees it: built from the API's view, kept up to date by its events. Pure values.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/job_record.h"
#include "base/value.h"
#include "cli/api_port.h"
#include "verdict/verdict.h"

namespace ez::cli {

struct RemarkPicture {
  std::string kind;
  std::string text;
};

// Its text is one printable line.
struct LogStep {
  enum class Kind { kWords, kCall, kCheck, kProblem };
  Kind kind = Kind::kWords;
  std::string text;
};

// What an attempt is doing now. Its texts are printable.
struct Activity {
  std::string step;  // empty: not known
  std::int64_t since_ms = 0;
  bool is_check = false;
  std::string latest = {};  // line of output
};

struct TaskPicture {
  std::string id;
  std::string name;
  std::string state = "waiting";
  std::int64_t attempt = 0;
  std::int64_t max_attempts = 0;
  std::string agent;
  std::int64_t started_ms = 0;         // of the present attempt; 0: not started
  std::int64_t finished_ms = 0;        // 0: not finished
  std::int64_t next_ms = 0;            // when it goes on by itself; 0: unknown
  std::string error;                   // "CODE: message"
  std::vector<RemarkPicture> remarks;  // what a person should know besides the state
  std::string message;                 // what a person is asked
  std::string group;                   // of an instance: the id of its for_each task
  bool is_group = false;               // a for_each task that has instances
  std::vector<std::string> artifacts;
  std::string queue_text = {};   // its place in the merge queue; empty: not known
  bool is_being_merged = false;  // a worker has its change, whichever task holds the lease
  bool is_unused = false;        // of a follow-up round that has not begun: not drawn or counted
  bool has_verdict = false;
  std::string error_code = {};
  std::string agent_type = {};
  Activity activity = {};
  std::int64_t moves = 0;  // changes of state that were seen; tells one wait from the next
  std::string label =
      {};  // what people read in place of its id; printable. Empty: only events have told of it
  std::string waits_for = {};  // in an outage: "the model provider"
};

// Of the API's view of a task, and of its picture. The short one stands before each of its steps.
[[nodiscard]] std::string label_in(const Value& task);
[[nodiscard]] const std::string& label_of(const TaskPicture& task);
[[nodiscard]] std::string short_label_of(const TaskPicture& task);

[[nodiscard]] bool has_agent(const TaskPicture& task);   // that takes a prompt
[[nodiscard]] bool is_at_work(const TaskPicture& task);  // its log may grow
[[nodiscard]] bool is_review_code(std::string_view error_code);
[[nodiscard]] bool needs_review(const TaskPicture& task);
[[nodiscard]] bool is_done(std::string_view task_state);     // succeeded, failed, skipped, cancelled
[[nodiscard]] bool is_to_come(std::string_view task_state);  // waiting, ready, throttled
[[nodiscard]] bool waits_for_person(std::string_view task_state);
[[nodiscard]] bool is_in_merge_queue(std::string_view task_state);
[[nodiscard]] bool is_over(std::string_view run_state);  // succeeded, failed, cancelled

// "CODE: message" of a view with an error; empty otherwise.
[[nodiscard]] std::string error_text(const Value& view);
// What an event `notice` of that kind says about the run.
[[nodiscard]] std::string notice_line(std::string_view kind, const Value& run);

struct RunPicture {
  std::string id;
  std::string workflow;
  JobRecord job;
  std::string state = "running";
  std::int64_t created_ms = 0;
  std::int64_t finished_ms = 0;
  std::int64_t cost_microusd = 0;
  std::string cost_note;             // about subscriptions
  std::int64_t budget_microusd = 0;  // 0: none
  std::string repository;
  std::string branch;
  std::string head;
  std::string error;
  std::string error_code;
  std::int64_t model_calls = 0;     // as take_costs() was told
  std::int64_t replayed_calls = 0;  // of them: answered from a recording
  std::vector<TaskPicture> tasks;
  std::optional<verdict::Verdict> verdict;
  bool chooses_agents = false;
  bool is_goal = false;
  std::string status;       // of its job, where that was asked for; headings show it in place of `state`
  bool is_applied = false;  // the person's branch is known to have its work
  std::int64_t requirements = 0;
  std::int64_t holding = 0;  // of them
  std::string title;
  Value::List waiting_for;  // the open outages
  std::vector<std::string> past_waits;
  Value estimate;        // of a goal; set by whoever has read it
  Value items;           // of `ez do --each`, once they are listed
  Value progress;        // of a job; an older server gives none
  std::string job_name;  // its lasting id and title; like the next, set by whoever has read the job
  std::int64_t earlier_microusd = 0;  // the cost of its runs before this one

  // Of `ez do`.
  [[nodiscard]] bool is_change_job() const { return job.is_change(); }
  // A live job that is being followed.
  [[nodiscard]] bool takes_replies() const { return !job_name.empty() && progress.is_map(); }
  // Null unless it is a job with one agent, which needs no name.
  [[nodiscard]] const TaskPicture* sole_author() const;
  // Its workflow was made by ez.
  [[nodiscard]] bool is_job() const {
    return is_change_job() || job.is_apply() || job.is_review() || is_goal;
  }
  [[nodiscard]] TaskPicture* find(std::string_view task);
  [[nodiscard]] const TaskPicture* find(std::string_view task) const;
  // Takes over a view of the run: its own fields, and its tasks when it has some. Tasks that are known are
  // replaced.
  void take_run(const Value& view);
  void take_task(const Value& view);
  // Why the task's attempt failed, from the API's list of its attempts: its view may have moved on.
  void take_failure(const std::string& task_id, const Value& attempts);
  // Takes over the money, the waits and the requirements of a view of the run.
  void take_figures(const Value& view);
  // Takes over `merge_queue` of a view of the run.
  void take_merge_queue(const Value& view);
  // Takes over the view of what the run cost.
  void take_costs(const Value& view);
  // A `task` or `run` event. The task that changed, or nullptr.
  TaskPicture* take_event(const ApiEvent& event);

 private:
  std::map<std::string, std::size_t, std::less<>> places_;
};

}  // namespace ez::cli
