// ez compare: the same tasks by each of several agents, and what that says of them.
#include <algorithm>
#include <fstream>
#include <sstream>
#include <thread>

#include "base/ascii.h"
#include "base/clock.h"
#include "base/input_file.h"
#include "base/json.h"
#include "base/stop_signals.h"
#include "cli/commands/commands.h"
#include "cli/run_repository.h"
#include "cli/run_terms.h"
#include "cli/saved_text.h"
#include "cli/selection_text.h"
#include "cli/text.h"
#include "cli/typed_value.h"
#include "cli/view_items.h"
#include "cli/workflow_file.h"
#include "orchestration/selection/intervals.h"
#include "orchestration/selection/outcomes.h"

namespace ez::cli {
namespace {

namespace selection = orchestration::selection;

constexpr std::size_t kMaxComparedTasks = 10'000;
constexpr std::size_t kMaxComparedAgents = 16;
constexpr std::chrono::milliseconds kComparePause{200};

// The inputs of one run for each line.
Result<Value::List> read_compared_tasks(const orchestration::Workflow& workflow, const Arguments& arguments,
                                        std::ostream& warnings) {
  const std::string path = arguments.text("tasks");
  EZ_ASSIGN(std::string text, read_input_file(path, 16 << 20, Code::PayloadTooLarge));
  text = as_text(std::move(text));
  EZ_ASSIGN(Value common, read_inputs(workflow, arguments.all("input"), warnings));
  std::ostringstream unsaid;
  choose_repositories(workflow, common, unsaid);
  const auto read = [&](const std::string& line) -> Result<Value> {
    EZ_ASSIGN(const Value own, read_typed_json(line, path, warnings));
    if (!own.is_map())
      return Error(Code::InputInvalid, "a task is a JSON object with inputs of the workflow");
    Value inputs = common;
    for (const auto& [name, value] : own.as_map()) inputs.set(name, value);
    EZ_TRY(orchestration::bind_inputs(workflow, inputs));
    return inputs;
  };
  Value::List tasks;
  std::istringstream lines(text);
  std::string line;
  for (int number = 1; std::getline(lines, line) && tasks.size() <= kMaxComparedTasks; ++number) {
    if (strip(line).empty()) continue;
    auto inputs = read(line);
    if (!inputs.ok()) return inputs.error().in(path + ":" + std::to_string(number));
    tasks.push_back(std::move(*inputs));
  }
  if (tasks.empty() || tasks.size() > kMaxComparedTasks)
    return Error(Code::InvalidArgument,
                 path + " must have 1 to " + std::to_string(kMaxComparedTasks) + " tasks");
  return tasks;
}

Status check_comparison(const orchestration::Workflow& workflow, const std::vector<std::string>& agents) {
  if (agents.empty() || agents.size() > kMaxComparedAgents)
    return Error(Code::InvalidArgument,
                 "--agents names 1 to " + std::to_string(kMaxComparedAgents) + " agents");
  for (const std::string& agent : agents) {
    if (agent != orchestration::kAutoType && !orchestration::is_agent_choice(agent))
      return Error(Code::InvalidArgument, "an agent is a type, type/model or auto, not " + printable(agent));
    if (std::count(agents.begin(), agents.end(), agent) > 1)
      return Error(Code::InvalidArgument, agent + " is named twice");
  }
  if (workflow.branch)
    return Error(Code::InvalidArgument, "with `branch` each run would see the work of the others",
                 "Remove it.");
  if (std::none_of(workflow.tasks.begin(), workflow.tasks.end(),
                   [](const auto& task) { return task.prompt || task.workflow; }))
    return Error(Code::InvalidArgument, "the workflow has no task with a `prompt`");
  return {};
}

// Before anything is paid for; the workers of a server that has just started are waited for.
Status await_compared_agents(Api& api, std::vector<std::string> missing) {
  std::erase(missing, orchestration::kAutoType);
  for (int i = 0; i < 25; ++i) {
    EZ_ASSIGN(const Value::List workers, list_all(api, "/v1/agents", 20'000));
    for (const Value& worker : workers) {
      std::erase_if(missing, [&](const std::string& agent) {
        return agent.substr(0, agent.find('/')) == worker.string_or("type", "");
      });
    }
    if (missing.empty()) return {};
    std::this_thread::sleep_for(kComparePause);
  }
  return Error(Code::AgentNotFound, "no worker serves " + missing[0], "`ez agents` shows who works here.");
}

struct AgentSample {
  std::size_t solved = 0;
  std::int64_t undecided = 0;  // the agent was not to be had, or somebody cancelled the run
  std::vector<double> costs_usd, seconds;
  Value::List runs;
};

class Comparison {
 public:
  Comparison(Api& api, Value start, std::ostream& progress, std::ostream& csv)
      : api_(api), start_(std::move(start)), progress_(progress), csv_(csv) {}
  ~Comparison() {
    for (const Trial& trial : live_) (void)cancel(trial);
  }

  // Task by task, so that the time of day is the same for all agents. False: interrupted.
  Result<bool> run(const Value::List& tasks, const std::vector<std::string>& agents, std::size_t parallel) {
    StopSignals signals;
    const std::size_t all = tasks.size() * agents.size();
    for (std::size_t next = 0; next < all || !live_.empty();) {
      for (; next < all && live_.size() < parallel; ++next)
        EZ_TRY(start(next / agents.size() + 1, tasks[next / agents.size()], agents[next % agents.size()]));
      if (signals.wait_for(kComparePause) != 0) return false;
      for (auto at = live_.begin(); at != live_.end();) {
        EZ_ASSIGN(const bool over, look_at(*at));
        at = over ? live_.erase(at) : at + 1;
      }
    }
    return true;
  }

  std::map<std::string, AgentSample> samples;

 private:
  struct Trial {
    std::size_t task;
    std::string agent;
    std::string run;
  };

  Status start(std::size_t task, const Value& inputs, const std::string& agent) {
    Value body = start_;
    body.set("inputs", inputs);
    if (agent == orchestration::kAutoType) {
      body.set("optimizer", orchestration::kOptimizer);
    } else {
      body.set("agent", agent);
    }
    EZ_ASSIGN(const Value answer, api_.post("/v1/runs", body));
    live_.push_back({task, agent, std::string(answer.string_or("run", ""))});
    return {};
  }

  Result<Value> cancel(const Trial& trial) {
    return api_.post(run_target(trial.run, "/cancel"), Value::Map{});
  }

  static bool lacked_agent(const Value& task) {
    const Value* past = task.find("selection");
    if (past == nullptr) return false;
    std::string_view last;
    for (const Value& choice : view_items(*past, "choices")) {
      for (const Value& agent : view_items(choice, "agents")) last = agent.string_or("outcome", last);
    }
    return last == "unavailable";
  }

  Result<bool> look_at(const Trial& trial) {
    EZ_ASSIGN(const Value run, api_.get(run_target(trial.run)));
    const std::string_view state = run.string_or("state", "");
    const auto tasks = view_items(run, "tasks");
    const auto has = [&](std::string_view wanted) {
      return std::any_of(tasks.begin(), tasks.end(),
                         [&](const Value& task) { return task.string_or("state", "") == wanted; });
    };
    const bool stuck = state == "paused" || has("paused") || has("conflict");
    if (!stuck && (state == "running" || state == "queued")) return false;
    if (stuck) EZ_TRY(cancel(trial));
    AgentSample& sample = samples[trial.agent];
    sample.runs.emplace_back(trial.run);
    progress_ << trial.run << "  task " << trial.task << " by " << trial.agent << ": ";
    const bool solved = state == "succeeded" && !has("failed");
    if (state == "cancelled" || (!solved && std::any_of(tasks.begin(), tasks.end(), lacked_agent))) {
      ++sample.undecided;
      progress_ << "not counted; `ez show " << trial.run << "` says why\n";
      return true;
    }
    const std::int64_t end_ms =
        stuck ? system_clock().now_ms() : parse_time(run.string_or("finished_at", ""));
    sample.solved += solved ? 1 : 0;
    sample.costs_usd.push_back(static_cast<double>(run.int_or("cost_microusd", 0)) / 1e6);
    sample.seconds.push_back(static_cast<double>(end_ms - parse_time(run.string_or("created_at", ""))) / 1e3);
    progress_ << (solved ? "solved\n" : "not solved\n");
    csv_ << selection::outcome_line("task-" + std::to_string(trial.task), trial.agent,
                                    {solved, sample.costs_usd.back()})
         << std::flush;
    return true;
  }

  Api& api_;
  const Value start_;
  std::ostream& progress_;
  std::ostream& csv_;
  std::vector<Trial> live_;
};

std::string comparison_text(const std::map<std::string, AgentSample>& samples, bool as_json) {
  Value::List views;
  std::vector<std::vector<std::string>> rows{{"AGENT", "SOLVED", "PERCENT", "USD A TASK", "SECONDS"}};
  for (const auto& [agent, sample] : samples) {
    const std::size_t count = sample.costs_usd.size();
    views.emplace_back(Value::Map{{"agent", agent},
                                  {"tasks", static_cast<std::int64_t>(count)},
                                  {"solved", static_cast<std::int64_t>(sample.solved)},
                                  {"not_counted", sample.undecided},
                                  {"runs", sample.runs}});
    rows.push_back({agent, std::to_string(sample.solved) + "/" + std::to_string(count)});
    const auto add = [&](std::string_view key, const selection::SampleMean& of, double unit, int decimals) {
      Value view(Value::Map{{"mean", of.mean * unit}, {"low", nullptr}, {"high", nullptr}});
      std::string text = decimal_text(of.mean * unit, decimals);
      if (of.interval) {
        view.set("low", of.interval->low * unit);
        view.set("high", of.interval->high * unit);
        text += " (" + decimal_text(of.interval->low * unit, decimals) + " to " +
                decimal_text(of.interval->high * unit, decimals) + ")";
      }
      views.back().set(key, std::move(view));
      rows.back().push_back(std::move(text));
    };
    if (count > 0) {
      add("solved_percent", selection::share_of(sample.solved, count), 100, 0);
      add("cost_usd", selection::mean_of(sample.costs_usd), 1, 3);
      add("seconds", selection::mean_of(sample.seconds), 1, 1);
    }
    rows.back().resize(rows[0].size(), "-");
  }
  if (as_json) return to_json(Value(Value::Map{{"agents", std::move(views)}})) + "\n";
  return table_text(rows) +
         "In brackets: 95 % intervals. Where they overlap much, it takes more tasks to tell.\n";
}

Result<int> run_compare(Session& session, const Arguments& arguments) {
  if (!arguments.has("tasks")) return Error(Code::InvalidArgument, "--tasks FILE is required");
  EZ_ASSIGN(const std::int64_t parallel, arguments.number("parallel", 2, 1, 100));
  EZ_ASSIGN(const WorkflowFile file, read_workflow_file(arguments.text("WORKFLOW")));
  print_mistakes(file, session.err);
  EZ_TRY(check_workflow(file));
  const orchestration::Workflow& workflow = *file.parsed.workflow;
  const std::vector<std::string> agents = arguments.list("agents");
  EZ_TRY(check_comparison(workflow, agents));
  EZ_ASSIGN(const Value::List tasks, read_compared_tasks(workflow, arguments, session.err));
  Value start;
  EZ_TRY(add_run_terms(arguments, start));
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_TRY(await_compared_agents(*api, agents));
  EZ_ASSIGN(const Value registered,
            register_workflow(*api, file, Session::name_space(arguments, workflow.namespace_name)));
  start.set("workflow", workflow.name);
  start.set("version", registered.int_or("version", 0));
  start.set("namespace", registered.string_or("namespace", "default"));
  std::ofstream csv(arguments.text("csv", "/dev/null"));
  const Error unwritten(Code::IoFailed, "cannot write " + arguments.text("csv"));
  if (!(csv << selection::kOutcomesHead)) return unwritten;
  Comparison comparison(*api, std::move(start), session.err, csv);
  const Result<bool> whole = comparison.run(tasks, agents, static_cast<std::size_t>(parallel));
  if (!comparison.samples.empty()) session.out << comparison_text(comparison.samples, arguments.has("json"));
  if (!whole.ok()) return whole.error();
  if (!csv) return unwritten;
  return *whole ? kExitOk : kExitInterrupted;
}

}  // namespace

Command compare_command() {
  return {"compare",
          "Run the same tasks by several agents; show what each solved, cost and took",
          "  ez compare fix.yaml --agents deepseek,claude,auto --tasks bugs.jsonl --budget 2\n",
          {{"--agents", "NAMES", "types, type/model or auto, with commas between", true},
           {"--tasks", "FILE", "one task a line: a JSON object with inputs of the workflow"},
           {"-i,--input", "NAME=VALUE", "an input of all tasks", true},
           {"--budget", "USD", "of each run"},
           {"--deadline", "TIME", "of each run"},
           {"--parallel", "N", "runs at a time (default 2)"},
           {"--csv", "FILE", "write the outcomes there, for `ez select replay`"},
           {"--json", "", "as JSON"}},
          {{"WORKFLOW", "workflow file"}},
          true,
          run_compare,
          WhenIdle::kStart};
}

}  // namespace ez::cli
