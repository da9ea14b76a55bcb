#include "cli/follow.h"

#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <cstdlib>
#include <deque>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <thread>

#include "base/clock.h"
#include "base/cost_text.h"
#include "base/json.h"
#include "base/stop_signals.h"
#include "cli/agent_advice.h"
#include "cli/frame.h"
#include "cli/install_progress.h"
#include "cli/queue_text.h"
#include "cli/run_picture.h"
#include "cli/run_trouble.h"
#include "cli/terminal.h"
#include "cli/text.h"
#include "cli/view_items.h"
#include "orchestration/baseline.h"
#include "orchestration/publishing.h"

namespace ez::cli {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds kFrameTime{100};   // at most ten frames a second
constexpr milliseconds kIdleTick{1'000};  // elapsed times go on although nothing happens
constexpr std::int64_t kDetailsEveryMs = 700;
constexpr std::size_t kTasksPerDetail = 500;  // larger runs are asked for less often, in proportion
constexpr std::size_t kMaxNotes = 10'000;
constexpr std::size_t kMaxLogEnds = 3;  // that are shown; the others are a command away
constexpr milliseconds kLook{1'000};
constexpr std::int64_t kReadyPatienceMs = 2'500;  // an agent that is about to come, comes
constexpr std::int64_t kAskAgainMs = 30'000;
constexpr int kAskedAtOnce = 3;
constexpr std::int64_t kFirstForecastMs = 2'000;  // the pause doubles from one forecast to the next
constexpr std::int64_t kForecastEveryMs = 30'000;

class RunFollower {
 public:
  RunFollower(Session& session, Api& api, std::string run, const FollowChoice& choice)
      : session_(session),
        api_(api),
        run_(std::move(run)),
        choice_(choice),
        types_(orchestration::builtin_agent_types()) {
    limits_.color = wants_color();
    limits_.unicode = writes_utf8();
  }

  Result<Followed> follow() {
    std::thread events([this] { read_events(); });
    std::thread details([this] { look_closer(); });
    int signal = 0;
    {
      std::optional<Screen> screen;
      if (choice_.show == FollowChoice::Show::kLive) screen.emplace(STDOUT_FILENO);
      while (signal == 0 && !ended()) {
        signal = signals_.wait_for(kIdleTick);
        show(screen ? &*screen : nullptr);
        if (signal == 0 && screen) signal = rest_of_frame();
      }
      if (signal == 0 && stands() && !asks_) last_words_ = describe_end();  // while calls are possible
      if (signal != 0 || stands()) api_.cancel();
      {
        std::lock_guard lock(mutex_);
        stopping_ = true;
      }
      detail_wake_.notify_all();
      events.join();
      details.join();
      show(screen ? &*screen : nullptr);
    }
    if (signal != 0) {
      say_goodbye();
      return Followed{true, picture_.state};
    }
    if (asks_) return Followed{false, picture_.state, true, true};
    if (!stands() && !failure_.ok()) return failure_.error();
    if (!last_words_) last_words_ = describe_end();
    if (!last_words_->ok()) return last_words_->error();
    session_.out << (*last_words_)->text;
    return Followed{false, (*last_words_)->state, stands()};
  }

 private:
  // Changes come in bursts; they are drawn together.
  int rest_of_frame() {
    const auto until = std::chrono::steady_clock::now() + kFrameTime;
    while (true) {
      const auto left = std::chrono::duration_cast<milliseconds>(until - std::chrono::steady_clock::now());
      if (left.count() <= 0) return 0;
      if (const int signal = signals_.wait_for(left); signal != 0) return signal;
      if (ended()) return 0;
    }
  }

  struct LastWords {
    std::string text;
    std::string state;
  };

  bool ended() {
    std::lock_guard lock(mutex_);
    return ended_ || stands_;
  }
  bool stands() {
    std::lock_guard lock(mutex_);
    return stands_;
  }

  void note(const std::string& text) {
    std::lock_guard lock(mutex_);
    if (notes_.size() < kMaxNotes) notes_.push_back(text);
  }

  void show(Screen* screen) {
    std::deque<std::string> notes;
    std::vector<std::string> frame;
    {
      std::lock_guard lock(mutex_);
      notes.swap(notes_);
      if (screen != nullptr && !picture_.id.empty()) {
        const TerminalSize size = terminal_size();
        limits_.width = size.columns;
        limits_.height = size.rows > 1 ? size.rows - 1 : 1;
        frame = draw_frame(picture_, system_clock().now_ms(), limits_);
      }
    }
    if (screen == nullptr) {
      if (choice_.show == FollowChoice::Show::kNothing) return;
      for (const std::string& text : notes) session_.out << text << "\n";
      session_.out.flush();
      return;
    }
    for (const std::string& text : notes) screen->print_above(text);
    screen->draw(frame);
  }

  // --- the thread of events

  void read_events() {
    const Status status = api_.stream(run_target(run_, "/events"), "", [this](const ApiEvent& event) {
      take(event);
      signals_.wake();
      return event.name != "end";
    });
    std::lock_guard lock(mutex_);
    ended_ = true;
    if (!status.ok() && status.error().code() != Code::CallCancelled) failure_ = status;
    signals_.wake();
  }

  void take(const ApiEvent& event) {
    if (event.name == "snapshot" || event.name == "tasks") {
      const auto view = parse_json(event.data);
      if (!view.ok()) return;
      std::vector<std::string> waiting;
      {
        std::lock_guard lock(mutex_);
        if (event.name == "snapshot") {
          chooses_ = view->bool_or("chooses_agents", false);
          picture_.take_run(*view);
        } else if (const Value* tasks = view->find("tasks"); tasks != nullptr && tasks->is_list()) {
          for (const Value& task : tasks->as_list()) picture_.take_task(task);
        }
        if (event.name == "snapshot" && picture_.state == "paused" &&
            picture_.error_code == "BUDGET_EXCEEDED" && notes_.size() < kMaxNotes) {
          notes_.push_back(stamped(notice_line("budget_exceeded", *view)));
        }
        for (const TaskPicture& task : picture_.tasks) {
          if (waits_for_person(task.state)) waiting.push_back(task.id);
        }
      }
      for (const std::string& task : waiting) changed(task);
      return;
    }
    if (event.name == "notice") return noticed(event);
    std::string task;
    {
      std::lock_guard lock(mutex_);
      const std::string before = picture_.state;
      const TaskPicture* found = picture_.take_event(event);
      if (found != nullptr) task = found->id;
      if (picture_.state != before && picture_.state == "paused") {
        if (lines()) notes_.push_back(stamped("run " + run_ + " paused"));
      }
      details_wanted_ = true;
    }
    detail_wake_.notify_all();
    if (!task.empty()) changed(task);
  }

  [[nodiscard]] bool lines() const { return choice_.show == FollowChoice::Show::kLines; }
  static std::string stamped(const std::string& text) {
    return clock_text(system_clock().now_ms()) + "  " + text;
  }

  // Warnings and the end of the money are told whether tasks are shown live or as lines.
  void noticed(const ApiEvent& event) {
    const auto data = parse_json(event.data);
    const auto view = api_.get(run_target(run_, "?tasks=false"));
    if (!data.ok() || !view.ok()) return;
    if (const std::string line = notice_line(data->string_or("kind", ""), *view); !line.empty())
      note(stamped(line));
    std::lock_guard lock(mutex_);
    details_wanted_ = true;
    detail_wake_.notify_all();
  }

  // A task has another state: a line about it, and the approval when that was asked for.
  void changed(const std::string& id) {
    std::string state;
    {
      std::lock_guard lock(mutex_);
      state = picture_.find(id)->state;
    }
    if (choice_.until_it_asks && (state == "approval" || state == "question")) {
      asks_ = true;
      std::lock_guard lock(mutex_);
      stands_ = true;
      return;
    }
    const bool needs_reason = state == "failed" || state == "backoff" || waits_for_person(state);
    if (lines() && needs_reason) {  // events do not carry errors and messages
      const auto view = api_.get(task_target(run_, id));
      std::lock_guard lock(mutex_);
      if (view.ok() && view->string_or("state", "") == state) picture_.take_task(*view);
    }
    if (lines()) {
      std::lock_guard lock(mutex_);
      const TaskPicture& changed = *picture_.find(id);
      const bool is_told = state == "backoff" && changed.error_code == "SIGN_IN_MISSING" &&
                           std::exchange(told_sign_in_, changed.error) == changed.error;
      const std::string line = is_told ? id + " waits for the sign-in" : change_line(picture_, changed);
      if (!line.empty() && notes_.size() < kMaxNotes) notes_.push_back(stamped(line));
    }
    if (state == "succeeded" && id == orchestration::kBaselineTask) tell_setup_failures(id);
    if (state == "running") tell_choice(id);
    if (state == "signal" && id == orchestration::review_task(1)) tell_pull_requests();
    if (state == "failed" || state == "paused") tell_end_of_log(id, state);
    if (choice_.approve && state == "approval") {
      const auto decided = api_.post(task_target(run_, id, "/approve"),
                                     Value(Value::Map{{"comment", Value("approved by ez run --approve")}}));
      note(stamped(decided.ok() ? id + " approved, because of --approve"
                                : id + " could not be approved: " + decided.error().to_string()));
    }
  }

  // At once, so that the person can stop the run before it costs money.
  void tell_setup_failures(const std::string& id) {
    const auto view = api_.get(task_target(run_, id));
    if (!view.ok()) return;
    for (const Value& remark : view_items(*view, "remarks")) {
      if (remark.string_or("kind", "") == "setup_failures")
        note(stamped(printable(remark.string_or("text", ""))));
    }
  }

  void tell_pull_requests() {
    const auto view = api_.get(run_target(run_, "/pull-requests"));
    if (!view.ok()) return;
    for (const Value& request : view->find("requests")->as_list())
      note(stamped(printable(request.string_or("url", "")) +
                   " is open; the run follows it until it is merged or closed"));
  }

  // Who was chosen and why; events do not carry that.
  void tell_choice(const std::string& id) {
    if (!chooses_ || choice_.show == FollowChoice::Show::kNothing) return;
    const auto view = api_.get(task_target(run_, id));
    const Value* selection = view.ok() ? view->find("selection") : nullptr;
    if (selection != nullptr) note(stamped(id + ": " + printable(selection->string_or("text", ""))));
  }

  // Whether the end of its log is to be shown, now and never again. With the lock.
  bool wants_end(const TaskPicture& task) {
    return choice_.show != FollowChoice::Show::kNothing && !task.is_group &&
           told_ends_.size() < kMaxLogEnds && told_ends_.insert(task.id).second;
  }

  // The reason of a failure stands in what the task printed last.
  void tell_end_of_log(const std::string& id, const std::string& state) {
    std::int64_t attempt = 0;
    {
      std::lock_guard lock(mutex_);
      const TaskPicture* task = picture_.find(id);
      if (!wants_end(*task)) return;
      attempt = task->attempt;
    }
    const std::string text = end_of_log_text(api_, run_, id, attempt);
    if (!text.empty()) note(lines() ? text : id + " " + state + ", it printed:\n" + text);
  }

  // --- the thread that looks closer: agents, errors, messages, costs, which events leave out; tasks that
  // nobody can do; a run that nobody can help

  void look_closer() {
    const bool live = choice_.show == FollowChoice::Show::kLive;
    std::unique_lock lock(mutex_);
    while (!stopping_) {
      detail_wake_.wait_for(lock, kLook, [&] { return stopping_ || (live && details_wanted_); });
      if (stopping_) return;
      const bool fetch = live && std::exchange(details_wanted_, false);
      lock.unlock();
      const auto view = fetch ? api_.get(run_target(run_)) : Result<Value>(Value());
      look_for_agents();
      look_for_installs();
      look_for_people();
      look_for_final_check();
      look_at_merge_queue();
      look_ahead();
      lock.lock();
      if (fetch && view.ok()) take_details(*view);
      const auto pause = milliseconds(kDetailsEveryMs *
                                      static_cast<std::int64_t>(1 + picture_.tasks.size() / kTasksPerDetail));
      if (fetch) detail_wake_.wait_for(lock, pause, [&] { return stopping_; });
    }
  }

  // Tasks that have been ready for a while although no agent could ever take them.
  void look_for_agents() {
    const std::int64_t now_ms = system_clock().monotonic_us() / 1000;
    std::vector<std::string> asked;
    {
      std::lock_guard lock(mutex_);
      if (choice_.show == FollowChoice::Show::kNothing || picture_.state != "running") return;
      for (const TaskPicture& task : picture_.tasks) {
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
      const std::string said = nobody_can(api_, run_, task, types_);
      if (said.empty() || !told_agents_.insert(said.substr(task.size())).second) continue;
      note(stamped(said));
      signals_.wake();
    }
  }

  void look_for_installs() {
    if (choice_.show == FollowChoice::Show::kNothing) return;
    std::vector<InstallProgress::Attempt> running;
    {
      std::lock_guard lock(mutex_);
      for (const TaskPicture& task : picture_.tasks) {
        if (task.state == "running" && !task.is_group && task.attempt > 0)
          running.push_back({task.id, task.attempt});
      }
    }
    for (const std::string& line :
         installs_.look(api_, run_, running, system_clock().monotonic_us() / 1000)) {
      note(stamped(line));
      signals_.wake();
    }
  }

  void look_for_people() {
    if (!choice_.until_it_stands) return;
    {
      std::lock_guard lock(mutex_);
      bool asks = picture_.state == "paused";
      for (const TaskPicture& task : picture_.tasks) {
        if (task.state == "running" || task.state == "ready") return;
        asks = asks || task.state == "paused" || task.state == "conflict" || task.state == "child" ||
               task.state == "backoff";
      }
      if (!asks) return;
    }
    const auto view = api_.get(run_target(run_, "?tasks=false"));
    if (!view.ok() || !stands_still(api_, *view)) return;
    std::lock_guard lock(mutex_);
    stands_ = true;
    signals_.wake();
  }

  // No event tells of it, and no task is at work meanwhile.
  void look_for_final_check() {
    {
      std::lock_guard lock(mutex_);
      const auto rests = [](const TaskPicture& task) {
        return is_done(task.state) || task.state == "waiting";
      };
      if (choice_.show == FollowChoice::Show::kNothing || picture_.state != "running" ||
          !std::ranges::all_of(picture_.tasks, rests))
        return;
    }
    const auto view = api_.get(run_target(run_, "?tasks=false"));
    const Value* check = view.ok() ? view->find("final_check") : nullptr;
    if (check == nullptr || check->string_or("state", "") != "running") return;
    const std::string commit(check->string_or("commit", ""));
    if (std::exchange(told_final_tree_, commit) == commit) return;
    note(stamped("the checks of the merged tasks run on the final tree " + printable(commit.substr(0, 12))));
    signals_.wake();
  }

  // A change also moves up without an event of its own.
  void look_at_merge_queue() {
    const std::int64_t now_ms = system_clock().monotonic_us() / 1000;
    bool queued = false;
    {
      std::lock_guard lock(mutex_);
      queued = std::ranges::any_of(picture_.tasks, is_in_merge_queue, &TaskPicture::state);
      details_wanted_ = details_wanted_ || queued;
    }
    if (!lines() || !queue_news_.is_due(queued, now_ms)) return;
    const auto view = api_.get(run_target(run_, "?tasks=false"));
    const std::string line = view.ok() ? queue_news_.line(*view, now_ms) : "";
    if (line.empty()) return;
    note(stamped(line));
    signals_.wake();
  }

  // The forecast again, each time that budget or deadline come into danger.
  void look_ahead() {
    const std::int64_t now_ms = system_clock().monotonic_us() / 1000;
    {
      std::lock_guard lock(mutex_);
      if (!chooses_ || choice_.show == FollowChoice::Show::kNothing || picture_.state != "running") return;
    }
    if (now_ms < forecast_at_ms_) return;
    forecast_at_ms_ = now_ms + forecast_pause_ms_;
    forecast_pause_ms_ = std::min(2 * forecast_pause_ms_, kForecastEveryMs);
    const auto forecast = api_.get(run_target(run_, "/forecast"));
    if (!forecast.ok() || forecast->bool_or("workers_coming", false)) return;
    const Dangers before = std::exchange(dangers_, dangers_of(*forecast));
    if ((!dangers_.budget || before.budget) && (!dangers_.deadline || before.deadline)) return;
    std::string text = forecast_text(*forecast);
    text.pop_back();
    note(stamped(text));
    signals_.wake();
  }

  // The view and the events race: a task is taken over only when both agree on its state.
  void take_details(const Value& view) {
    picture_.cost_microusd = view.int_or("cost_microusd", picture_.cost_microusd);
    picture_.cost_note = subscription_note(view);
    picture_.budget_microusd = view.int_or("budget_microusd", 0);
    picture_.error = error_text(view);
    const Value* tasks = view.find("tasks");
    if (tasks == nullptr || !tasks->is_list()) return;
    for (const Value& task : tasks->as_list()) {
      const TaskPicture* known = picture_.find(task.string_or("id", ""));
      if (known == nullptr || known->state == task.string_or("state", "")) {
        picture_.take_task(task);
      } else {
        details_wanted_ = true;
      }
    }
    picture_.take_merge_queue(view);
    signals_.wake();
  }

  // --- the end

  void say_goodbye() {
    if (choice_.show == FollowChoice::Show::kNothing) return;
    session_.out << "Stopped following; run " << run_ << " goes on. `ez follow " << run_
                 << "` follows it again, `ez cancel " << run_ << "` cancels it.\n";
  }

  Result<LastWords> describe_end() {
    EZ_ASSIGN(const Value view, api_.get(run_target(run_)));
    RunPicture last;
    last.take_run(view);
    if (choice_.show == FollowChoice::Show::kNothing) return LastWords{to_json(view) + "\n", last.state};
    std::string text;
    for (const TaskPicture& task : last.tasks) {  // those that ended before there was an event
      if (task.state != "failed") continue;
      {
        std::lock_guard lock(mutex_);
        if (!wants_end(task)) continue;
      }
      const std::string end = end_of_log_text(api_, run_, task.id, task.attempt);
      if (!end.empty()) text += task.id + " failed, it printed:\n" + end + "\n";
    }
    for (const TaskPicture& task : last.tasks) {
      if (task.state != "backoff" || task.error_code != "SIGN_IN_MISSING") continue;
      std::lock_guard lock(mutex_);
      if (std::exchange(told_sign_in_, task.error) != task.error) text += printable(task.error) + "\n";
      text += "After you have signed in, `ez retry " + run_ + " " + task.id + "` continues it.\n";
    }
    if (!choice_.says_end) return LastWords{std::move(text), last.state};
    if (!is_over(last.state)) {
      text += "Run " + run_ +
              " stands still until a person decides, and nobody can be asked here (no terminal).\n" +
              "  ez show " + run_ + "   ez retry " + run_ + "   ez cancel " + run_ + "\n";
      return LastWords{std::move(text), last.state};
    }
    EZ_ASSIGN(const Value costs, api_.get(run_target(run_, "/costs")));
    last.take_costs(costs);
    return LastWords{text + summary_text(last, limits_), last.state};
  }

  Session& session_;
  Api& api_;
  const std::string run_;
  const FollowChoice choice_;
  StopSignals signals_;
  FrameLimits limits_;
  std::atomic<bool> asks_{false};
  std::mutex mutex_;
  std::condition_variable detail_wake_;
  // Guarded by mutex_ while the threads live:
  RunPicture picture_;
  std::string told_sign_in_;
  std::deque<std::string> notes_;  // lines that wait to be printed
  bool ended_ = false;
  bool stands_ = false;
  bool stopping_ = false;
  bool details_wanted_ = true;
  bool chooses_ = false;             // written by the thread that reads events
  std::set<std::string> told_ends_;  // tasks whose last lines were shown
  Status failure_;
  // Of the thread that looks closer:
  std::map<std::string, std::int64_t> ask_at_ms_;  // for ready tasks: when to ask why nobody takes them
  std::set<std::string> told_agents_;
  InstallProgress installs_;
  QueueNews queue_news_;
  std::string told_final_tree_;
  std::int64_t forecast_at_ms_ = 0;
  std::int64_t forecast_pause_ms_ = kFirstForecastMs;
  Dangers dangers_ = choice_.told_dangers;
  const orchestration::AgentTypes types_;
  std::optional<Result<LastWords>> last_words_;
};

}  // namespace

FollowChoice follow_choice(const Arguments& arguments) {
  FollowChoice choice;
  choice.approve = arguments.has("approve");
  const char* no_color = std::getenv("NO_COLOR");
  const bool plain = arguments.has("plain") || (no_color != nullptr && *no_color != '\0');
  if (arguments.has("json")) {
    choice.show = FollowChoice::Show::kNothing;
  } else {
    choice.show = !plain && is_live_terminal() ? FollowChoice::Show::kLive : FollowChoice::Show::kLines;
  }
  return choice;
}

Result<Followed> follow_run(Session& session, Api& api, const std::string& run, const FollowChoice& choice) {
  return RunFollower(session, api, run, choice).follow();
}

}  // namespace ez::cli
