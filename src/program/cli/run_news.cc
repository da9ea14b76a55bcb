#include "cli/run_news.h"

#include <algorithm>
#include <utility>

#include "base/value_members.h"
#include "cli/each_text.h"
#include "cli/goal_figures.h"
#include "cli/session.h"

namespace ez::cli {
namespace {

constexpr std::int64_t kReadyPatienceMs = 2'500;  // an agent that is about to come, comes
constexpr std::int64_t kAskAgainMs = 30'000;
constexpr std::int64_t kOutagesEveryMs = 3'000;
constexpr int kAskedAtOnce = 3;
constexpr std::int64_t kFirstForecastMs = 2'000;  // the pause doubles from one forecast to the next
constexpr std::int64_t kForecastEveryMs = 30'000;
constexpr std::int64_t kGoalPausePerTaskMs = 10;
constexpr std::size_t kToldRequirementWidth = 140;

// The task's own line tells of that.
bool is_missing_sign_in(Api& api, const std::string& run, const Value& outage) {
  if (outage.string_or("cause", "") != "key") return false;
  const auto tasks = api.get(run_target(run, "/tasks?state=backoff&limit=500"));
  return tasks.ok() && std::ranges::any_of(list_at(*tasks, "items"), [](const Value& task) {
           return member_at(task, "error").string_or("code", "") == "SIGN_IN_MISSING";
         });
}

}  // namespace

RunNews::RunNews(FollowState& state, Dangers told)
    : state_(state),
      forecast_pause_ms_(kFirstForecastMs),
      dangers_(told),
      types_(orchestration::builtin_agent_types()) {}

void RunNews::look(bool as_lines) {
  look_at_run(as_lines);
  look_for_agents();
  look_for_installs();
  look_for_final_check();
  if (as_lines) look_at_merge_queue();
  look_ahead();
  look_at_goal(as_lines);
}

// When a task has moved, and now and then for the estimate. A large goal is read less often.
void RunNews::look_at_goal(bool as_lines) {
  const std::int64_t now_ms = system_clock().monotonic_us() / 1000;
  {
    std::lock_guard lock(state_.mutex);
    if (!state_.picture.is_goal) return;
    std::int64_t moves = std::ssize(state_.picture.waiting_for);
    for (const TaskPicture& task : state_.picture.tasks) moves += task.moves;
    const std::int64_t pause_ms =
        kGoalPausePerTaskMs * std::ssize(state_.picture.tasks) + (moves == goal_moves_ ? kAskAgainMs : 0);
    if (goal_moves_ >= 0 && now_ms < goal_seen_ms_ + pause_ms) return;
    goal_moves_ = moves;
    goal_seen_ms_ = now_ms;
  }
  const auto view = state_.api.get(run_target(state_.run, "/goal"));
  if (!view.ok() || is_over(member_at(*view, "run").string_or("state", ""))) return;
  tell_requirements(*view, as_lines);
  std::lock_guard lock(state_.mutex);
  state_.picture.estimate = member_at(*view, "estimate");
}

void RunNews::tell_requirements(const Value& view, bool as_lines) {
  const bool is_first = !std::exchange(has_seen_goal_, true);
  bool has_changed = is_first;
  for (const Value& requirement : list_at(view, "requirements")) {
    const std::string id = printable(requirement.string_or("id", ""));
    std::string state = printable(requirement.string_or("state", ""));
    if (std::exchange(requirement_states_[id], state) == state) continue;
    has_changed = true;
    if (is_first || state == "open") continue;
    std::ranges::replace(state, '_', ' ');
    state_.tell(id + " " + state + ": " + on_line(requirement.string_or("text", ""), kToldRequirementWidth));
  }
  if (!has_changed || !as_lines) return;
  const Value& run = member_at(view, "run");
  const std::string to_go = to_go_text(member_at(view, "estimate"), list_at(run, "waiting_for"));
  state_.tell(holding_text(run) + "; cost " + spent_text(run) + (to_go.empty() ? "" : "; to go: " + to_go));
  if (!is_first) return;
  for (const std::string& line : past_wait_lines(run)) state_.tell("waited " + line);
}

// Asked for, because a server with a full log sends no event. An outage is told once, however often it is
// tried.
void RunNews::look_at_run(bool as_lines) {
  const std::int64_t now_ms = system_clock().monotonic_us() / 1000;
  if (now_ms < outages_at_ms_) return;
  outages_at_ms_ = now_ms + kOutagesEveryMs;
  const auto view = state_.api.get(run_target(state_.run, "?tasks=false"));
  if (!view.ok() || is_over(view->string_or("state", ""))) return;
  if (const Value& items = member_at(*view, "items"); items.is_map() && as_lines) {
    if (const std::string done = items_done_text(items); std::exchange(told_items_, done) != done)
      state_.tell(done);
  }
  std::set<std::string> open;
  for (const Value& outage : list_at(*view, "waiting_for")) {
    const std::string start = outage.bool_or("after_deadline", false) ? "warning: " : "";
    const std::string key = start + std::string(outage.string_or("cause", ""));
    if (!told_outages_.contains(key) && !is_missing_sign_in(state_.api, state_.run, outage))
      state_.tell(start + state_.run + ": " + printable(outage.string_or("text", "")));
    open.insert(key);
  }
  if (open.empty() && !told_outages_.empty()) state_.tell(state_.run + " goes on");
  told_outages_ = std::move(open);
}

// Tasks that have been ready for a while although no agent could ever take them.
void RunNews::look_for_agents() {
  const std::int64_t now_ms = system_clock().monotonic_us() / 1000;
  std::vector<std::string> asked;
  {
    std::lock_guard lock(state_.mutex);
    if (state_.picture.state != "running") return;
    for (const TaskPicture& task : state_.picture.tasks) {
      if (task.state != "ready" && task.state != "merge_ready") {
        ask_at_ms_.erase(task.id);
        continue;
      }
      std::int64_t& at = ask_at_ms_.try_emplace(task.id, now_ms + kReadyPatienceMs).first->second;
      if (at > now_ms || asked.size() == kAskedAtOnce) continue;
      at = now_ms + kAskAgainMs;
      asked.push_back(task.id);
    }
  }
  for (const std::string& task : asked) {
    const std::string said = nobody_can(state_.api, state_.run, task, types_);
    if (said.empty() || !told_agents_.insert(said.substr(said.find(" waits: "))).second) continue;
    state_.tell(said);
  }
}

void RunNews::look_for_installs() {
  std::vector<InstallProgress::Attempt> running;
  {
    std::lock_guard lock(state_.mutex);
    for (const TaskPicture& task : state_.picture.tasks) {
      if (task.state == "running" && !task.is_group && task.attempt > 0)
        running.push_back({task.id, task.attempt, short_label_of(task)});
    }
  }
  for (const std::string& line :
       installs_.look(state_.api, state_.run, running, system_clock().monotonic_us() / 1000)) {
    state_.tell(line);
  }
}

// No event tells of it, and no task is at work meanwhile.
void RunNews::look_for_final_check() {
  {
    std::lock_guard lock(state_.mutex);
    const auto rests = [](const TaskPicture& task) { return is_done(task.state) || task.state == "waiting"; };
    if (state_.picture.state != "running" || !std::ranges::all_of(state_.picture.tasks, rests)) return;
  }
  const auto view = state_.api.get(run_target(state_.run, "?tasks=false"));
  const Value* check = view.ok() ? view->find("final_check") : nullptr;
  if (check == nullptr || check->string_or("state", "") != "running") return;
  const std::string commit(check->string_or("commit", ""));
  if (std::exchange(told_final_tree_, commit) == commit) return;
  state_.tell("the checks of the merged tasks run on the final tree " + printable(commit.substr(0, 12)) +
              "; its dependencies may have to be installed first");
}

// A change also moves up without an event of its own.
void RunNews::look_at_merge_queue() {
  const std::int64_t now_ms = system_clock().monotonic_us() / 1000;
  bool queued = false;
  {
    std::lock_guard lock(state_.mutex);
    if (state_.picture.items.is_map()) return;  // their count tells enough
    queued = std::ranges::any_of(state_.picture.tasks, is_in_merge_queue, &TaskPicture::state);
  }
  if (!queue_news_.is_due(queued, now_ms)) return;
  const auto view = state_.api.get(run_target(state_.run, "?tasks=false"));
  const std::string line = view.ok() ? queue_news_.line(*view, now_ms) : "";
  if (line.empty()) return;
  state_.tell(line);
}

// The forecast again, each time that budget or deadline come into danger.
void RunNews::look_ahead() {
  const std::int64_t now_ms = system_clock().monotonic_us() / 1000;
  {
    std::lock_guard lock(state_.mutex);
    if (!state_.picture.chooses_agents || state_.picture.state != "running") return;
  }
  if (now_ms < forecast_at_ms_) return;
  forecast_at_ms_ = now_ms + forecast_pause_ms_;
  forecast_pause_ms_ = std::min(2 * forecast_pause_ms_, kForecastEveryMs);
  const auto forecast = state_.api.get(run_target(state_.run, "/forecast"));
  if (!forecast.ok() || forecast->bool_or("workers_coming", false)) return;
  const Dangers before = std::exchange(dangers_, dangers_of(*forecast));
  if ((!dangers_.budget || before.budget) && (!dangers_.deadline || before.deadline)) return;
  std::string text = forecast_text(*forecast);
  text.pop_back();
  state_.tell(text);
}

}  // namespace ez::cli
