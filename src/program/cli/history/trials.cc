#include "cli/history/trials.h"

#include <algorithm>

#include "base/clock.h"
#include "base/json.h"
#include "base/random.h"
#include "base/value_members.h"
#include "cli/comparison.h"
#include "cli/run_picture.h"
#include "cli/session.h"
#include "cli/text.h"
#include "cli/workflow_file.h"
#include "expression/expression.h"
#include "orchestration/selection/blame.h"

namespace ez::cli::history {
namespace {

using orchestration::selection::Blame;
using orchestration::selection::blame_for;

constexpr std::int64_t kAmpleTasksOfOneRun = 2;  // a run is cut off at the larger of these two
constexpr std::int64_t kSharesOfOneRun = 2;

// It has no workspace, so any repository that it finds is shown to all tasks.
constexpr std::string_view kProbeWorkflow = R"(name: compare-probe
inputs: {git: {type: string}, top: {type: string}}
tasks:
  - id: probe
    run: test ! -e ${{ inputs.git }}/HEAD && test ! -e ${{ inputs.top }}/.git
    retry: {max_attempts: 1}
    timeout: {schedule_to_start: 10m}
    on_failure: fail
)";

std::string trial_workflow(const std::string& agent, const evaluation::HiddenCheck& check) {
  const std::size_t slash = agent.find('/');
  Value who(Value::Map{{"type", agent.substr(0, slash)}});
  if (slash != std::string::npos) who.set("model", agent.substr(slash + 1));
  Value task(
      Value::Map{{"id", "change"},
                 {"agent", std::move(who)},
                 {"prompt", "${{ inputs.task }}\n\nMake the change described above in this repository."},
                 {"verify", Template::escape(check.verify)},
                 {"knowledge", "off"},
                 {"conversation", Value::Map{{"questions", 0}}},
                 {"retry", Value::Map{{"max_attempts", 1}}},
                 {"timeout", Value::Map{{"schedule_to_start", "2h"}}},
                 {"on_failure", "fail"}});
  if (!check.excused.empty()) task.set("old_failures", "accept");
  if (!check.environment.is_null()) task.set("environment", check.environment);
  return to_json(Value(Value::Map{
      {"name", "compare"},
      {"inputs", Value::Map{{"repo", Value::Map{{"type", "git"}}}, {"task", Value::Map{{"type", "string"}}}}},
      {"repository", "${{ inputs.repo }}"},
      {"tasks", Value::List(1, task)}}));
}

std::string error_part(const Value& run, std::string_view key) {
  const Value* error = run.find("error");
  return error == nullptr || !error->is_map() ? "" : std::string(error->string_or(key, ""));
}

// Without the wait for a worker; 0: none came.
std::int64_t working_ms(const Value& run) {
  const Value::List& tasks = list_at(run, "tasks");
  const std::int64_t began = tasks.empty() ? 0 : parse_time(tasks[0].string_or("started_at", ""));
  const std::int64_t ended = parse_time(run.string_or("finished_at", ""));
  return began == 0 ? 0 : std::max<std::int64_t>((ended == 0 ? system_clock().now_ms() : ended) - began, 0);
}

struct LiveTrial {
  const evaluation::MinedTask* task;
  std::string agent;
  agents::Git repository;
  std::string run;
  std::int64_t reserved_microusd;
  bool has_last_money;  // less than a run should have
};

class Trials {
 public:
  Trials(const TrialPorts& ports, const TrialTerms& terms)
      : ports_(ports), terms_(terms), free_microusd_(terms.budget_microusd) {}

  Status run(const std::vector<evaluation::MinedTask>& tasks) {
    EZ_TRY(probe());
    const auto share = terms_.budget_microusd / (std::ssize(tasks) * std::ssize(terms_.entrants));
    for (const evaluation::MinedTask& task : tasks) {
      for (const Entrant& entrant : terms_.entrants) {
        const std::int64_t limit =
            std::max(kAmpleTasksOfOneRun * entrant.ample_microusd(), kSharesOfOneRun * share);
        while (!live_.empty() && (live_.size() >= terms_.parallel || free_microusd_ < limit)) EZ_TRY(poll());
        if (ran_dry_ || free_microusd_ <= 0) return out_of_budget();
        EZ_TRY(start(task, entrant.agent, limit));
      }
    }
    while (!live_.empty()) EZ_TRY(poll());
    return ran_dry_ ? Status(out_of_budget()) : Status();
  }

  std::vector<TrialOutcome> finish() {
    for (const LiveTrial& trial : live_) {
      cancel(trial.run);
      const auto view = ports_.api.get(run_target(trial.run));
      outcomes_.push_back({trial.task->commit, trial.agent, trial.run, "the comparison ended first", false,
                           false, view.ok() ? view->int_or("cost_microusd", 0) : 0, 0});
    }
    return std::move(outcomes_);
  }

 private:
  static Error interrupted() { return Error(Code::TaskCancelled, "interrupted"); }
  [[nodiscard]] Error out_of_budget() const {
    return Error(Code::BudgetExceeded,
                 "the budget of " + money_text(terms_.budget_microusd) + " did not last for all tasks",
                 "Give a larger --budget, or compare fewer agents or tasks.");
  }
  void cancel(const std::string& id) const { (void)ports_.api.post(run_target(id, "/cancel"), Value::Map{}); }

  Result<std::string> start_run(const std::string& source, Value body) {
    if (ports_.cancel.cancelled()) return interrupted();
    Value& registered = workflows_[source];
    if (registered.is_null()) {
      const WorkflowFile file{"ez compare", "", source, orchestration::parse_workflow(source), nullptr};
      print_mistakes(file, ports_.progress);
      EZ_TRY(check_workflow(file));
      EZ_ASSIGN(registered, register_workflow(ports_.api, file, ""));
    }
    body.set("workflow", registered.string_or("name", ""));
    body.set("version", registered.int_or("version", 0));
    body.set("namespace", registered.string_or("namespace", "default"));
    EZ_ASSIGN(const Value answer, ports_.api.post("/v1/runs", body));
    return std::string(answer.string_or("run", ""));
  }

  Status probe() {
    const agents::Git& source = ports_.trees.source();
    const Value inputs(Value::Map{{"git", source.common_dir()}, {"top", source.top()}});
    EZ_ASSIGN(const std::string id, start_run(std::string(kProbeWorkflow), Value::Map{{"inputs", inputs}}));
    while (!ports_.cancel.wait_for(kComparePause)) {
      EZ_ASSIGN(const Value view, ports_.api.get(run_target(id)));
      if (view.string_or("state", "") == "succeeded") return {};
      if (!is_over(view.string_or("state", ""))) continue;
      if (error_part(view, "code") != "COMMAND_FAILED")
        return Error(Code::WrongState, "the server did not run a first command",
                     "`ez show " + id + "` says why.");
      return Error(Code::RepositoryInvalid,
                   "agents could read the solutions: their sandbox shows " + source.top(),
                   "Move the repository out of /usr and of the folders that --show names.");
    }
    cancel(id);
    return interrupted();
  }

  Status start(const evaluation::MinedTask& task, const std::string& agent, std::int64_t limit_microusd) {
    // Environments, used worktrees and build outputs are shared by this path, so it is never used twice.
    const std::string folder = terms_.folder + "/" + std::to_string(system_random().next());
    EZ_ASSIGN(agents::Git repository, ports_.trees.isolate(task.trees.before, folder));
    const std::int64_t reserved = std::min(limit_microusd, free_microusd_);
    Value body(Value::Map{{"inputs", Value::Map{{"repo", repository.common_dir()}, {"task", task.request}}},
                          {"cost_budget", static_cast<double>(reserved) / 1e6}});
    if (!terms_.deadline.empty()) body.set("deadline", terms_.deadline);
    EZ_ASSIGN(std::string id, start_run(trial_workflow(agent, task.check), std::move(body)));
    free_microusd_ -= reserved;
    live_.push_back(
        {&task, agent, std::move(repository), std::move(id), reserved, reserved < limit_microusd});
    return {};
  }

  Status poll() {
    if (ports_.cancel.wait_for(kComparePause)) return interrupted();
    for (auto trial = live_.begin(); trial != live_.end(); ++trial) {
      EZ_ASSIGN(const Value view, ports_.api.get(run_target(trial->run)));
      const std::string_view state = view.string_or("state", "");
      if (!is_over(state)) {
        const bool needs_money = state == "paused" && error_part(view, "code") == "BUDGET_EXCEEDED";
        if (!needs_money && view.int_or("waiting_for_person", 0) == 0) continue;
        cancel(trial->run);
      }
      EZ_TRY(conclude(*trial, view));
      live_.erase(trial);
      break;
    }
    return {};
  }

  Status conclude(const LiveTrial& trial, const Value& view) {
    const std::string_view state = view.string_or("state", "");
    const std::string code = error_part(view, "code");
    TrialOutcome outcome{trial.task->commit,
                         trial.agent,
                         trial.run,
                         "",
                         false,
                         state == "succeeded",
                         view.int_or("cost_microusd", 0),
                         working_ms(view)};
    // A run that was stopped from outside may not have been told its whole cost.
    if (state != "cancelled" && code != "TASK_TIMEOUT")
      free_microusd_ += trial.reserved_microusd - outcome.cost_microusd;
    if (state == "cancelled") {
      outcome.not_counted = "it was cancelled";
    } else if (code == "BUDGET_EXCEEDED" && trial.has_last_money) {
      ran_dry_ = true;
      outcome.not_counted = "the budget ran out";
    } else if (state == "failed" && (blame_for(code) != Blame::kAgent || outcome.duration_ms == 0)) {
      outcome.not_counted = code + ": " + error_part(view, "message");
    } else if (const Result<bool> solved = judge(trial, view); solved.ok()) {
      outcome.solved = *solved;
    } else if (ports_.cancel.cancelled()) {
      return interrupted();
    } else {
      outcome.not_counted = "the hidden tests did not run: " + solved.error().message();
    }
    ports_.local.drop_environments(trial.repository);
    ports_.progress << trial.run << "  " << trial.task->name() << " by " << trial.agent << ": "
                    << verdict_text(outcome, code) << std::endl;
    outcomes_.push_back(std::move(outcome));
    return {};
  }

  static std::string verdict_text(const TrialOutcome& outcome, const std::string& code) {
    if (!outcome.not_counted.empty()) return "not counted; " + clipped(printable(outcome.not_counted), 200);
    if (outcome.accepted) return outcome.solved ? "solved" : "not solved, though the visible check passed";
    return (outcome.solved ? "solved (" : "not solved (") + (code.empty() ? "flagged for review" : code) +
           ")";
  }

  // Work that the visible check refused is judged too: the commit may have changed what old tests expect.
  [[nodiscard]] Result<bool> judge(const LiveTrial& trial, const Value& view) const {
    const evaluation::MinedTask& task = *trial.task;
    std::string work(view.string_or("head", ""));
    if (work.empty()) {
      EZ_ASSIGN(work, trial.repository.text({"for-each-ref", "--count=1", "--sort=-version:refname",
                                             "--format=%(objectname)", "refs/heads/ez"}));
    }
    if (work.empty() || work == task.trees.before) return false;
    EZ_TRY(ports_.trees.receive(trial.repository, work, task.trees.before));
    EZ_ASSIGN(const std::string tested, ports_.trees.with_hidden_tests(task.trees, work, task.check.verify));
    // Not in the scratch repository, where the work's code could read the solution while it is tested.
    EZ_TRY(ports_.trees.send(tested, trial.repository));
    auto ran = ports_.local.run(trial.repository, tested, task.check);
    // Only other tests failed, which may be flaky.
    if (ran.ok() && !ran->passed() && !task.check.turned.empty() && task.check.has_turned_in(*ran))
      ran = ports_.local.run(trial.repository, tested, task.check);
    if (ran.ok()) return task.check.is_met_by(*ran);
    if (ran.error().code() != Code::EnvironmentFailed) return ran.error();
    // It is the work that broke the setup, unless that fails without it, too.
    EZ_TRY(ports_.local.run(trial.repository, task.trees.before, task.check));
    return false;
  }

  const TrialPorts& ports_;
  const TrialTerms& terms_;
  std::int64_t free_microusd_;  // neither spent nor reserved
  bool ran_dry_ = false;
  std::map<std::string, Value> workflows_;  // registered ones, by their source
  std::vector<LiveTrial> live_;
  std::vector<TrialOutcome> outcomes_;
};

}  // namespace

TrialResults run_trials(const TrialPorts& ports, const std::vector<evaluation::MinedTask>& tasks,
                        const TrialTerms& terms) {
  Trials trials(ports, terms);
  const Status end = trials.run(tasks);
  return {trials.finish(), end};
}

}  // namespace ez::cli::history
