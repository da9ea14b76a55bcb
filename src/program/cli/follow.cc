#include "cli/follow.h"

#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <cstdlib>
#include <mutex>
#include <optional>
#include <set>
#include <thread>

#include "base/ascii.h"
#include "base/cost_text.h"
#include "base/json.h"
#include "base/value_members.h"
#include "cli/budget_question.h"
#include "cli/commands/commands.h"
#include "cli/each_text.h"
#include "cli/goal_ending.h"
#include "cli/job_ending.h"
#include "cli/job_rows.h"
#include "cli/run_display.h"
#include "cli/run_news.h"
#include "cli/run_trouble.h"
#include "cli/step_streams.h"
#include "cli/terminal.h"
#include "cli/text.h"
#include "orchestration/baseline.h"
#include "orchestration/each_job.h"
#include "orchestration/goal/plan_steps.h"
#include "orchestration/publishing.h"

namespace ez::cli {
namespace {

using std::chrono::milliseconds;

constexpr std::int64_t kDetailsEveryMs = 700;
constexpr std::size_t kTasksPerDetail = 500;  // larger runs are asked for less often, in proportion
constexpr std::size_t kMaxLogEnds = 3;        // that are shown; the others are a command away
constexpr milliseconds kLook{1'000};
constexpr std::chrono::seconds kLastReplyTime{20};  // it may start the job's next run

bool is_relay(const RunPicture& run, const TaskPicture& task) {
  return run.is_goal && task.id.starts_with("check-") &&
         label_of(task).find(orchestration::goals::kRelayTitle) != std::string::npos;
}

class RunFollower {
 public:
  RunFollower(Session& session, Api& api, std::string run, const FollowChoice& choice)
      : session_(session),
        choice_(choice),
        state_(api, std::move(run)),
        dialogue_(state_.picture, apply_command().run != nullptr),
        display_(state_, dialogue_, choice_, session) {}

  Result<Followed> follow() {
    const int signal = watch();
    display_.close();
    if (signal != 0) {
      say_goodbye();
      return Followed{true, state_.picture.state};
    }
    if (asks_) return Followed{false, state_.picture.state, true, true};
    if (!next_run_.empty()) return Followed{false, state_.picture.state, false, false, {}, next_run_};
    if (!last_words_->ok()) return last_words_->error();
    Followed end{false, (*last_words_)->state, stands_};
    if (!out_of_budget_.is_null())
      end.more_budget = ask_for_budget(session_.out, state_.signals, out_of_budget_);
    if (!end.more_budget.value_or(false)) session_.out << (*last_words_)->text;
    return end;
  }

 private:
  // Gives the signal that ended it, or 0. No other thread outlives it.
  int watch() {
    Attendant attendant(state_, dialogue_, choice_);
    StepStreams steps(
        state_, [this](const TaskPicture& task, const LogStep& step) { display_.add_step(task, step); });
    std::thread events([this] { read_events(); });
    std::thread details([this] { look_closer(); });
    int signal = 0;
    while (signal == 0 && !ended()) {
      signal = display_.wait();
      display_.read_keys(attendant);
      attendant.wake();
      display_.show();
      std::lock_guard lock(state_.mutex);
      if (choice_.show == FollowChoice::Show::kLive || (lines() && state_.picture.is_job())) steps.update();
    }
    if (signal == 0 && !asks_) {
      steps.drain();
      display_.let_typing_end(attendant);
      attendant.drain(kLastReplyTime);
      next_run_ = find_next_run();
      if (next_run_.empty()) last_words_ = stands() || failure_.ok() ? describe_end() : failure_.error();
    }
    attendant.drain(std::chrono::seconds(1));
    state_.api.cancel();
    {
      std::lock_guard lock(state_.mutex);
      stopping_ = true;
    }
    detail_wake_.notify_all();
    events.join();
    details.join();
    return signal;
  }

  struct LastWords {
    std::string text;
    std::string state;
  };

  bool ended() {
    std::lock_guard lock(state_.mutex);
    return ended_ || stands_;
  }
  bool stands() {
    std::lock_guard lock(state_.mutex);
    return stands_;
  }

  std::string find_next_run() {
    if (!is_live_job_) return "";
    const JobRow job = job_row_of(state_.api, state_.run);
    if (std::ranges::find(job.runs, job.run) <= std::ranges::find(job.runs, state_.run)) return "";
    const auto next = state_.api.get(run_target(job.run, "?tasks=false"));
    return next.ok() && !next->string_or("resumed_from", "").empty() ? job.run : "";
  }

  // --- the thread of events

  // Before the first drawing.
  void meet_job() {
    const JobRow job = job_row_of(state_.api, state_.run);
    const auto view = state_.api.get(run_target(state_.run, "?tasks=false"));
    if (!view.ok()) return;
    std::lock_guard lock(state_.mutex);
    state_.picture.take_figures(*view);
    state_.picture.job_name = printable(job.id + " " + job.title);
    state_.picture.earlier_microusd = std::max<std::int64_t>(0, job.cost_microusd - confirmed_cost(*view));
    is_live_job_ = true;
  }

  void read_events() {
    const Status status =
        state_.api.stream(run_target(state_.run, "/events"), "", [this](const ApiEvent& event) {
          take(event);
          state_.signals.wake();
          return event.name != "end";
        });
    std::lock_guard lock(state_.mutex);
    ended_ = true;
    if (!status.ok() && status.error().code() != Code::CallCancelled) failure_ = status;
    state_.signals.wake();
  }

  void take(const ApiEvent& event) {
    if (event.name == "snapshot" || event.name == "tasks") {
      const auto view = parse_json(event.data);
      if (!view.ok()) return;
      if (event.name == "snapshot" && job_of_run(*view).is_change() && !is_over(view->string_or("state", "")))
        meet_job();
      std::vector<std::string> waiting;
      {
        std::lock_guard lock(state_.mutex);
        if (event.name == "snapshot") {
          state_.picture.take_run(*view);
        } else if (const Value* tasks = view->find("tasks"); tasks != nullptr && tasks->is_list()) {
          for (const Value& task : tasks->as_list()) state_.picture.take_task(task);
        }
        if (event.name == "snapshot" && state_.picture.state == "paused" &&
            state_.picture.error_code == "BUDGET_EXCEEDED" && !choice_.asks_for_budget) {
          state_.add_news(notice_line("budget_exceeded", *view));
        }
        for (const TaskPicture& task : state_.picture.tasks) {
          if (waits_for_person(task.state)) waiting.push_back(task.id);
        }
      }
      for (const std::string& task : waiting) changed(task);
      return;
    }
    if (event.name == "notice") return noticed(event);
    const std::string label = missing_label(event);
    std::string task;
    {
      std::lock_guard lock(state_.mutex);
      const std::string before = state_.picture.state;
      TaskPicture* found = state_.picture.take_event(event);
      if (found != nullptr && !label.empty()) found->label = label;
      if (found != nullptr) task = found->id;
      if (state_.picture.state != before && state_.picture.state == "paused") {
        if (lines()) state_.add_news("run " + state_.run + " paused");
      }
      details_wanted_ = true;
    }
    detail_wake_.notify_all();
    if (!task.empty()) changed(task);
  }

  // Events carry only ids, and a goal gains tasks while it runs. Empty: it is known, or not needed yet.
  std::string missing_label(const ApiEvent& event) {
    std::unique_lock lock(state_.mutex);
    if (!state_.picture.is_goal || event.name != "task") return "";
    const Value data = parsed_or_null(event.data);
    const std::string id(data.string_or("task", "")), state(data.string_or("state", ""));
    const TaskPicture* known = state_.picture.find(id);
    if (is_to_come(state) || state == "cancelled" || (known != nullptr && !known->label.empty())) return "";
    lock.unlock();
    const auto view = state_.api.get(task_target(state_.run, id));
    return view.ok() ? label_in(*view) : "";
  }

  [[nodiscard]] bool lines() const { return display_.prints_lines(); }

  // The dialogue or the ending of `ez do` says why the task has stopped. With the lock.
  [[nodiscard]] bool is_explained_elsewhere(const TaskPicture& task) const {
    if (choice_.converses && waits_for_person(task.state)) return true;
    return !choice_.says_end && state_.picture.is_change_job() &&
           (task.state == "failed" || waits_for_person(task.state));
  }

  // Warnings and the end of the money are told whether tasks are shown live or as lines.
  void noticed(const ApiEvent& event) {
    const auto data = parse_json(event.data);
    const auto view = state_.api.get(run_target(state_.run, "?tasks=false"));
    if (!data.ok() || !view.ok()) return;
    const std::string_view kind = data->string_or("kind", "");
    const bool is_asked_later = choice_.asks_for_budget && kind == "budget_exceeded";
    if (const std::string line = notice_line(kind, *view); !line.empty() && !is_asked_later)
      state_.tell(line);
    std::lock_guard lock(state_.mutex);
    details_wanted_ = true;
    detail_wake_.notify_all();
  }

  // For the end of its log.
  bool wants_reason(const std::string& state) {
    std::lock_guard lock(state_.mutex);
    return choice_.show == FollowChoice::Show::kLive && (state == "failed" || state == "paused") &&
           told_ends_.size() < kMaxLogEnds;
  }

  // Events do not carry errors and messages.
  void fetch_reason(const std::string& id, const std::string& state) {
    const auto view = state_.api.get(task_target(state_.run, id));
    if (!view.ok()) return;
    if (view->string_or("state", "") == state) {
      std::lock_guard lock(state_.mutex);
      state_.picture.take_task(*view);
    } else if (state == "backoff") {
      const auto attempts = state_.api.get(task_target(state_.run, id, "/attempts"));
      std::lock_guard lock(state_.mutex);
      if (attempts.ok()) state_.picture.take_failure(id, *attempts);
    }
  }

  // A task has another state: a line about it, and the approval when that was asked for.
  void changed(const std::string& id) {
    std::string state;
    {
      std::lock_guard lock(state_.mutex);
      state = state_.picture.find(id)->state;
    }
    if (choice_.until_it_asks && (state == "approval" || state == "question")) {
      asks_ = true;
      std::lock_guard lock(state_.mutex);
      stands_ = true;
      return;
    }
    const bool needs_reason = state == "failed" || state == "backoff" || waits_for_person(state);
    if (lines() ? needs_reason : wants_reason(state)) fetch_reason(id, state);
    if (lines()) {
      std::lock_guard lock(state_.mutex);
      const TaskPicture& changed = *state_.picture.find(id);
      const bool is_told = state == "backoff" && changed.error_code == "SIGN_IN_MISSING" &&
                           std::exchange(told_sign_in_, changed.error) == changed.error;
      const std::string line = is_told ? label_of(changed) + " waits for the sign-in"
                               : is_explained_elsewhere(changed) ? stop_line(state_.picture, changed)
                                                                 : change_line(state_.picture, changed);
      if (!line.empty() && (needs_reason || !is_relay(state_.picture, changed))) state_.add_news(line);
    }
    if (state == "succeeded" && id == orchestration::kBaselineTask) tell_setup_failures(id);
    if (state == "approval" && id == orchestration::each::kGoOn) told_first_work_ = true;
    if (state == "expanded" && id == orchestration::each::batch_task(1)) tell_first_work();
    if (state == "running") tell_choice(id);
    if (state == "signal" && id == orchestration::review_task(1)) tell_pull_requests();
    if (state == "failed" || state == "paused") tell_end_of_log(id, state);
    if (choice_.approve && state == "approval") {
      const auto decided =
          state_.api.post(task_target(state_.run, id, "/approve"),
                          Value(Value::Map{{"comment", Value("approved by ez run --approve")}}));
      state_.tell(decided.ok() ? id + " approved, because of --approve"
                               : id + " could not be approved: " + decided.error().to_string());
    }
  }

  // At once, so that the person can stop the run before it costs money.
  void tell_setup_failures(const std::string& id) {
    const auto view = state_.api.get(task_target(state_.run, id));
    if (!view.ok()) return;
    for (const Value& remark : list_at(*view, "remarks")) {
      if (remark.string_or("kind", "") == "setup_failures")
        state_.tell(printable(remark.string_or("text", "")));
    }
  }

  // Where nobody was asked.
  void tell_first_work() {
    if (std::exchange(told_first_work_, true) || choice_.show == FollowChoice::Show::kNothing) return;
    if (const auto text = first_work_text(state_.api, state_.run); text.ok())
      state_.tell(std::string(strip(*text)));
  }

  void tell_pull_requests() {
    const auto view = state_.api.get(run_target(state_.run, "/pull-requests"));
    if (!view.ok()) return;
    for (const Value& request : view->find("requests")->as_list())
      state_.tell(printable(request.string_or("url", "")) +
                  " is open; the run follows it until it is merged or closed");
  }

  // Who was chosen and why; events do not carry that.
  void tell_choice(const std::string& id) {
    if (!state_.picture.chooses_agents || choice_.show == FollowChoice::Show::kNothing) return;
    const auto view = state_.api.get(task_target(state_.run, id));
    const Value* selection = view.ok() ? view->find("selection") : nullptr;
    if (selection != nullptr)
      state_.tell(label_in(*view) + ": " + printable(selection->string_or("text", "")));
  }

  // Whether the end of its log is to be shown, now and never again. With the lock.
  bool wants_end(const TaskPicture& task) {
    // These errors say all that there is to say.
    if (task.error_code == "AGENT_BLOCKED" || task.error_code == "AGENT_ASKED" ||
        task.error_code == "REJECTED" || (choice_.asks_for_budget && task.error_code == "BUDGET_EXCEEDED"))
      return false;
    return choice_.show != FollowChoice::Show::kNothing && !task.is_group &&
           (task.group.empty() || !state_.picture.is_change_job()) && told_ends_.size() < kMaxLogEnds &&
           told_ends_.insert(task.id).second;
  }

  // The reason of a failure stands in what the task printed last.
  void tell_end_of_log(const std::string& id, const std::string& state) {
    std::unique_lock lock(state_.mutex);
    const TaskPicture task = *state_.picture.find(id);
    if (!wants_end(task)) return;
    const std::string told = is_explained_elsewhere(task) ? task.error_code : "";
    lock.unlock();
    const std::string text = end_of_log_text(state_.api, state_.run, id, task.attempt, told);
    lock.lock();
    if (!text.empty())
      state_.add_note(lines() ? text : label_of(task) + " " + state + ", it printed:\n" + text);
  }

  // --- the thread that looks closer: agents, errors, messages, costs, which events leave out; tasks that
  // nobody can do; a run that nobody can help

  void look_closer() {
    RunNews news(state_, choice_.told_dangers);
    std::unique_lock lock(state_.mutex);
    while (!stopping_) {
      // The steps of a job change without an event.
      const bool has_steps = is_live_job_ && state_.picture.sole_author() != nullptr &&
                             choice_.show != FollowChoice::Show::kNothing;
      const bool live = choice_.show == FollowChoice::Show::kLive || choice_.converses || has_steps;
      details_wanted_ = details_wanted_ || has_steps;
      detail_wake_.wait_for(lock, kLook, [&] { return stopping_ || (live && details_wanted_); });
      if (stopping_) return;
      // Costs grow and changes move up in the queue without an event.
      const auto moves = [](const TaskPicture& task) {
        return is_in_merge_queue(task.state) || (is_at_work(task) && has_agent(task));
      };
      const bool fetch =
          live && (std::exchange(details_wanted_, false) || std::ranges::any_of(state_.picture.tasks, moves));
      lock.unlock();
      const auto view = fetch ? state_.api.get(run_target(state_.run)) : Result<Value>(Value());
      if (choice_.show != FollowChoice::Show::kNothing) news.look(lines());
      look_for_people();
      lock.lock();
      if (fetch && view.ok()) take_details(*view);
      const auto pause = milliseconds(
          kDetailsEveryMs * static_cast<std::int64_t>(1 + state_.picture.tasks.size() / kTasksPerDetail));
      if (fetch) detail_wake_.wait_for(lock, pause, [&] { return stopping_; });
    }
  }

  void look_for_people() {
    if (!choice_.until_it_stands && !choice_.asks_for_budget) return;
    const bool has_person = choice_.converses && !is_background_job();
    bool postponed = false;
    {
      std::lock_guard lock(state_.mutex);
      bool asks = state_.picture.state == "paused";
      for (const TaskPicture& task : state_.picture.tasks) {
        if (task.state == "running" || task.state == "ready") return;
        if (dialogue_.is_new(task) && (has_person || (task.state == "question" && choice_.takes_defaults)))
          return;
        // Nobody is here to decide a goal's dispute or a job's findings, and they have no default.
        const bool is_dispute =
            task.state == "approval" && !has_person &&
            (state_.picture.is_goal ? task.id.starts_with("dispute-") : state_.picture.is_change_job());
        postponed = postponed || is_dispute || dialogue_.is_postponed(task);
        asks = asks || postponed || task.state == "paused" || task.state == "conflict" ||
               task.state == "child" || task.state == "backoff";
      }
      if (!asks) return;
    }
    const auto view = state_.api.get(run_target(state_.run, choice_.until_it_stands ? "?tasks=false" : ""));
    if (!view.ok() || !stands_still(state_.api, *view, postponed)) return;
    if (!choice_.until_it_stands && budget_to_offer(*view) == 0) return;
    std::lock_guard lock(state_.mutex);
    stands_ = true;
    state_.signals.wake();
  }

  // The view and the events race: a task is taken over only when both agree on its state and attempt.
  void take_details(const Value& view) {
    const Value before = member_at(state_.picture.progress, "phase"), &now = member_at(view, "job_progress");
    const std::string_view phase = now.string_or("phase", "");
    if (lines() && state_.picture.sole_author() != nullptr && before != Value(phase) &&
        (phase == "testing" || phase == "reviewing" || phase == "fixing"))
      state_.add_news(printable(now.string_or("doing", "")));
    state_.picture.take_figures(view);
    state_.picture.error = error_text(view);
    const Value* tasks = view.find("tasks");
    if (tasks == nullptr || !tasks->is_list()) return;
    for (const Value& task : tasks->as_list()) {
      const TaskPicture* known = state_.picture.find(task.string_or("id", ""));
      if (known == nullptr ||
          (known->state == task.string_or("state", "") && known->attempt == task.int_or("attempt", 0))) {
        state_.picture.take_task(task);
      } else {
        details_wanted_ = true;
      }
    }
    state_.picture.take_merge_queue(view);
    state_.signals.wake();
  }

  // --- the end

  void say_goodbye() {
    if (choice_.show == FollowChoice::Show::kNothing || !choice_.outlives || choice_.server.has("from-list"))
      return;
    session_.out << "Stopped following; run " << state_.run << " goes on. `ez follow " << state_.run
                 << "` follows it again, `ez cancel " << state_.run << "` cancels it.\n";
  }

  Result<LastWords> describe_end() {
    EZ_ASSIGN(const Value view, state_.api.get(run_target(state_.run)));
    RunPicture last;
    last.take_run(view);
    if (choice_.asks_for_budget && budget_to_offer(view) > 0) out_of_budget_ = view;
    if (choice_.show == FollowChoice::Show::kNothing) return LastWords{to_json(view) + "\n", last.state};
    std::string text;
    for (const TaskPicture& task : last.tasks) {  // those that ended before there was an event
      if (task.state != "failed" || (last.is_goal && last.state == "succeeded")) continue;
      {
        std::lock_guard lock(state_.mutex);
        if (!wants_end(task)) continue;
      }
      const std::string end = end_of_log_text(state_.api, state_.run, task.id, task.attempt);
      if (!end.empty()) text += label_of(task) + " failed, it printed:\n" + end + "\n";
    }
    for (const TaskPicture& task : last.tasks) {
      if (task.state != "backoff" || task.error_code != "SIGN_IN_MISSING") continue;
      std::lock_guard lock(state_.mutex);
      if (std::exchange(told_sign_in_, task.error) != task.error) text += printable(task.error) + "\n";
      text += "After you have signed in, `ez retry " + state_.run + " " + task.id + "` continues it.\n";
    }
    if (!choice_.says_end) return LastWords{std::move(text), last.state};
    if (last.is_goal) {
      EZ_ASSIGN(const Value goal, state_.api.get(run_target(state_.run, "/goal")));
      EZ_ASSIGN(const Value calls, state_.api.get(run_target(state_.run, "/costs")));
      last.take_costs(calls);
      return LastWords{text + remarks_text(last) + replayed_line(last) + goal_ending_text(state_.api, goal),
                       last.state};
    }
    if (last.is_change_job() || !out_of_budget_.is_null()) {
      EZ_ASSIGN(const std::string ending, do_ending_text(state_.api, view, "", true));
      return LastWords{text + ending, last.state};
    }
    if (!is_over(last.state)) {
      text += "Run " + state_.run +
              " stands still until a person decides, and nobody can be asked here (no terminal).\n" +
              "  ez show " + state_.run + "   ez retry " + state_.run + "   ez cancel " + state_.run + "\n";
      return LastWords{std::move(text), last.state};
    }
    EZ_ASSIGN(const Value costs, state_.api.get(run_target(state_.run, "/costs")));
    last.take_costs(costs);
    return LastWords{text + summary_text(last, {.color = wants_color(), .unicode = writes_utf8()}),
                     last.state};
  }

  Session& session_;
  const FollowChoice choice_;
  FollowState state_;
  Dialogue dialogue_;
  RunDisplay display_;
  std::atomic<bool> asks_{false};
  std::atomic<bool> is_live_job_{false};  // or was, when it was first seen
  bool told_first_work_ = false;          // of the thread of events
  std::condition_variable detail_wake_;
  // Guarded by the state's lock while the threads live:
  std::string told_sign_in_;
  bool ended_ = false;
  bool stands_ = false;
  bool stopping_ = false;
  bool details_wanted_ = true;
  std::set<std::string> told_ends_;  // tasks whose last lines were shown
  Status failure_;
  // Of the main thread:
  std::optional<Result<LastWords>> last_words_;
  std::string next_run_;
  Value out_of_budget_;  // the run's view, if the person is to be asked for more
};

}  // namespace

FollowChoice follow_choice(const Arguments& arguments) {
  FollowChoice choice;
  choice.server = arguments.only({"server", "token-file", "ca-file", "data", "namespace", "from-list"});
  choice.approve = arguments.has("approve");
  const char* no_color = std::getenv("NO_COLOR");
  const bool plain = arguments.has("plain") || (no_color != nullptr && *no_color != '\0');
  if (arguments.has("json")) {
    choice.show = FollowChoice::Show::kNothing;
  } else {
    choice.show = !plain && is_live_terminal() ? FollowChoice::Show::kLive : FollowChoice::Show::kLines;
    choice.converses = has_keyboard();
  }
  return choice;
}

Result<Followed> follow_run(Session& session, Api& api, const std::string& run, const FollowChoice& choice) {
  EZ_ASSIGN(const Followed first, RunFollower(session, api, run, choice).follow());
  if (first.next_run.empty()) return first;
  EZ_ASSIGN(const auto again, session.connect(choice.server));
  EZ_ASSIGN(Followed end, follow_run(session, *again, first.next_run, choice));
  if (end.next_run.empty()) end.next_run = first.next_run;
  return end;
}

}  // namespace ez::cli
