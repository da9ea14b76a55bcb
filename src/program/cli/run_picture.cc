#include "cli/run_picture.h"

#include <algorithm>

#include "base/cost_text.h"
#include "base/json.h"
#include "base/value_members.h"
#include "cli/goal_figures.h"
#include "cli/text.h"
#include "orchestration/publishing.h"

namespace ez::cli {
namespace {

void move_task(TaskPicture& task, const std::string& state, std::int64_t attempt) {
  if (state != task.state || attempt != task.attempt) ++task.moves;
  if (attempt != task.attempt) task.activity = {};
  task.state = state;
  task.attempt = attempt;
}

}  // namespace

std::string error_text(const Value& view) {
  const Value* error = view.find("error");
  if (error == nullptr || !error->is_map()) return "";
  return std::string(error->string_or("code", "")) + ": " + std::string(error->string_or("message", ""));
}

std::string notice_line(std::string_view kind, const Value& run) {
  const std::string id(run.string_or("id", ""));
  const std::string spent = cost_in_words(run);
  const std::string budget = money_text(run.int_or("budget_microusd", 0));
  if (kind == "cost_warning") return "warning: run " + id + " has spent " + spent + " of " + budget;
  if (kind == "deadline_warning")
    return "warning: run " + id + " must be over at " + std::string(run.string_or("deadline_at", ""));
  if (kind == "plan_changed" || kind == "outage") return "";
  if (kind == "migrated")
    return "It has version " + std::to_string(run.int_or("version", 0)) + " of its workflow now.";
  if (kind == "budget_exceeded") {
    return "run " + id + " has no money left for what comes next (" + spent + " of " + budget +
           ")\n  ez budget " + id + " --add USD   or   ez cancel " + id;
  }
  return "run " + id + ": " + std::string(kind);
}

std::string label_in(const Value& task) {
  return printable(task.string_or("label", task.string_or("id", "")));
}

const std::string& label_of(const TaskPicture& task) { return task.label.empty() ? task.id : task.label; }

std::string short_label_of(const TaskPicture& task) {
  constexpr std::size_t kWidth = 28;
  const std::string& label = label_of(task);
  return label == task.id ? label : clipped(label.substr(0, label.find(": ")), kWidth);
}

bool is_to_come(std::string_view state) {
  return state == "waiting" || state == "ready" || state == "throttled";
}

bool has_agent(const TaskPicture& task) { return !task.agent_type.empty() && task.agent_type != "exec"; }

bool is_at_work(const TaskPicture& task) {
  return (task.state == "running" || task.state == "merging") && !task.is_group && task.attempt > 0;
}

bool is_review_code(std::string_view code) { return code == "REVIEW_NEEDED" || code == "TEST_REVIEW_NEEDED"; }

bool needs_review(const TaskPicture& task) {
  return task.state == "conflict" && is_review_code(task.error_code);
}

bool is_done(std::string_view state) {
  return state == "succeeded" || state == "failed" || state == "skipped" || state == "cancelled";
}

bool waits_for_person(std::string_view state) {
  return state == "approval" || state == "conflict" || state == "paused" || state == "question";
}

bool is_in_merge_queue(std::string_view state) {
  return state == "merge_queued" || state == "merge_ready" || state == "merging";
}

bool is_over(std::string_view state) {
  return state == "succeeded" || state == "failed" || state == "cancelled";
}

TaskPicture* RunPicture::find(std::string_view task) {
  const auto found = places_.find(task);
  return found == places_.end() ? nullptr : &tasks[found->second];
}

const TaskPicture* RunPicture::find(std::string_view task) const {
  const auto found = places_.find(task);
  return found == places_.end() ? nullptr : &tasks[found->second];
}

const TaskPicture* RunPicture::sole_author() const {
  const auto writes = [](const TaskPicture& task) { return has_agent(task) && !task.is_unused; };
  if (!is_change_job() || std::ranges::count_if(tasks, writes) != 1) return nullptr;
  return &*std::ranges::find_if(tasks, writes);
}

void RunPicture::take_figures(const Value& view) {
  if (const Value& now = member_at(view, "job_progress"); now.is_map()) progress = now;
  if (view.find("cost_microusd") != nullptr) cost_microusd = confirmed_cost(view);
  cost_note = subscription_note(view);
  budget_microusd = view.int_or("budget_microusd", 0);
  const Value& goal = member_at(view, "goal");
  is_goal = goal.is_map();
  requirements = goal.int_or("requirements", 0);
  holding = goal.int_or("holding", 0);
  items = member_at(view, "items");
  waiting_for = list_at(view, "waiting_for");
  past_waits = past_wait_lines(view);
}

void RunPicture::take_run(const Value& view) {
  id = view.string_or("id", id);
  workflow = view.string_or("workflow", workflow);
  if (view.find("workflow") != nullptr) job = job_of_run(view);
  title = view.string_or("title", "");
  state = view.string_or("state", state);
  created_ms = parse_time(view.string_or("created_at", ""));
  finished_ms = parse_time(view.string_or("finished_at", ""));
  take_figures(view);
  chooses_agents = view.bool_or("chooses_agents", false);
  repository = view.string_or("repository", "");
  branch = view.string_or("branch", "");
  head = view.string_or("head", "");
  if (head.empty()) branch.clear();  // the first merge makes it
  error = error_text(view);
  error_code = member_at(view, "error").string_or("code", "");
  verdict = verdict::verdict_in(view);
  for (const Value& task : list_at(view, "tasks")) take_task(task);
  take_merge_queue(view);
}

void RunPicture::take_merge_queue(const Value& view) {
  for (TaskPicture& task : tasks) task.queue_text.clear();
  const Value* queue = view.find("merge_queue");
  if (queue == nullptr) return;
  for (const Value& change : list_at(*queue, "changes")) {
    TaskPicture* task = change.string_or("run", "") == id ? find(change.string_or("task", "")) : nullptr;
    if (task == nullptr) continue;
    if (const std::int64_t position = change.int_or("position", 0); position != 0)
      task->queue_text = std::to_string(position) + " of " + std::to_string(queue->int_or("depth", 0)) + ": ";
    task->queue_text += change.string_or("text", "");
    if (change.int_or("expected_wait_ms", -1) >= 0)
      task->queue_text += "; lands in " + std::string(change.string_or("expected_wait", ""));
    task->is_being_merged = change.int_or("batch", 0) > 0;
  }
}

void RunPicture::take_costs(const Value& view) {
  model_calls = replayed_calls = 0;
  for (const Value& line : list_at(view, "items")) {
    const std::int64_t calls = line.int_or("calls", 0);
    model_calls += calls;
    if (line.bool_or("replayed", false)) replayed_calls += calls;
  }
}

void RunPicture::take_task(const Value& view) {
  const std::string key(view.string_or("id", ""));
  if (key.empty()) return;
  TaskPicture* task = find(key);
  if (task == nullptr) {
    places_[key] = tasks.size();
    tasks.emplace_back();
    task = &tasks.back();
  }
  task->id = key;
  task->name = view.string_or("name", key);
  task->label = label_in(view);
  task->waits_for = printable(member_at(view, "waiting_for").string_or("what", ""));
  move_task(*task, std::string(view.string_or("state", task->state)), view.int_or("attempt", 0));
  task->agent_type = view.string_or("agent_type", "");
  task->max_attempts = view.int_or("max_attempts", 0);
  task->agent = view.string_or("agent", "");
  task->started_ms = parse_time(view.string_or("started_at", ""));
  task->finished_ms = parse_time(view.string_or("finished_at", ""));
  task->next_ms = parse_time(view.string_or("next_at", ""));
  task->error = error_text(view);
  task->error_code = member_at(view, "error").string_or("code", "");
  task->has_verdict = view.find("verdict") != nullptr;
  task->message = view.string_or("message", "");
  task->group = view.string_or("group", "");
  task->is_group = view.int_or("instances", 0) > 0;
  task->is_unused = view.bool_or("unused", false);
  task->remarks.clear();
  const Value* output = task->id == orchestration::kOpenTask ? view.find("output") : nullptr;
  if (const Value* requests = output ? output->find("requests") : nullptr; requests && requests->is_list()) {
    for (const Value& request : requests->as_list())
      task->remarks.push_back({"pull_request", std::string(request.string_or("url", ""))});
  }
  for (const Value& remark : list_at(view, "remarks"))
    task->remarks.push_back(
        {std::string(remark.string_or("kind", "")), std::string(remark.string_or("text", ""))});
  task->artifacts.clear();
  for (const Value& artifact : list_at(view, "artifacts"))
    task->artifacts.emplace_back(artifact.string_or("name", ""));
}

void RunPicture::take_failure(const std::string& task_id, const Value& attempts) {
  TaskPicture* task = find(task_id);
  if (task == nullptr) return;
  for (const Value& attempt : list_at(attempts, "items")) {
    if (attempt.int_or("number", 0) != task->attempt || error_text(attempt).empty()) continue;
    task->error = error_text(attempt);
    task->error_code.clear();  // it waits no longer, whatever the cause was
    task->waits_for.clear();
  }
}

TaskPicture* RunPicture::take_event(const ApiEvent& event) {
  const auto data = parse_json(event.data);
  if (!data.ok()) return nullptr;
  const std::int64_t at_ms = parse_time(data->string_or("at", ""));
  if (event.name == "run") {
    state = data->string_or("state", state);
    if (is_over(state)) finished_ms = at_ms;
    return nullptr;
  }
  if (event.name != "task") return nullptr;
  const std::string key(data->string_or("task", ""));
  if (key.empty()) return nullptr;
  TaskPicture* task = find(key);
  if (task == nullptr) {  // an instance of a for_each that was expanded since
    const std::size_t dot = key.rfind('.');
    const std::string group = dot == std::string::npos ? "" : key.substr(0, dot);
    if (TaskPicture* of = find(group)) of->is_group = true;
    places_[key] = tasks.size();
    tasks.emplace_back();
    task = &tasks.back();
    task->id = task->name = key;
    task->group = group;
  }
  const std::string next(data->string_or("state", task->state));
  const std::int64_t attempt = data->int_or("attempt", task->attempt);
  if (next == "running" && (attempt != task->attempt || task->started_ms == 0)) {
    task->started_ms = at_ms;
    task->agent.clear();
  }
  move_task(*task, next, attempt);
  if (task->state != "waiting" && task->state != "skipped" && task->state != "cancelled")
    task->is_unused = false;
  task->finished_ms = is_done(task->state) ? at_ms : 0;
  return task;
}

}  // namespace ez::cli
