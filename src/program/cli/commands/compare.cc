// ez compare: the same tasks by each of several agents, and what that says of them.
#include <algorithm>
#include <fstream>
#include <sstream>

#include "base/ascii.h"
#include "base/clock.h"
#include "base/input_file.h"
#include "base/stop_signals.h"
#include "base/value_members.h"
#include "cli/commands/commands.h"
#include "cli/commands/compare_history.h"
#include "cli/comparison.h"
#include "cli/run_repository.h"
#include "cli/run_terms.h"
#include "cli/saved_text.h"
#include "cli/text.h"
#include "cli/typed_value.h"
#include "cli/workflow_file.h"
#include "orchestration/selection/outcomes.h"

namespace ez::cli {
namespace {

namespace selection = orchestration::selection;

constexpr std::size_t kMaxComparedTasks = 10'000;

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
  EZ_TRY(check_compared_agents(agents));
  if (workflow.branch)
    return Error(Code::InvalidArgument, "with `branch` each run would see the work of the others",
                 "Remove it.");
  if (std::none_of(workflow.tasks.begin(), workflow.tasks.end(),
                   [](const auto& task) { return task.prompt || task.workflow; }))
    return Error(Code::InvalidArgument, "the workflow has no task with a `prompt`");
  return {};
}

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

  AgentSamples samples;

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
    for (const Value& choice : list_at(*past, "choices")) {
      for (const Value& agent : list_at(choice, "agents")) last = agent.string_or("outcome", last);
    }
    return last == "unavailable";
  }

  Result<bool> look_at(const Trial& trial) {
    EZ_ASSIGN(const Value run, api_.get(run_target(trial.run)));
    const std::string_view state = run.string_or("state", "");
    const Value::List& tasks = list_at(run, "tasks");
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

Result<int> run_compare(Session& session, const Arguments& arguments) {
  if (arguments.has("history")) return compare_on_history(session, arguments);
  if (!arguments.has("WORKFLOW"))
    return Error(Code::InvalidArgument, "WORKFLOW is required, or --history N",
                 "`ez compare --history 30` takes its tasks from the commits of the repository here.");
  for (const char* name : {"verify", "show", "yes", "dry-run"}) {
    if (arguments.has(name))
      return Error(Code::InvalidArgument, std::string("--") + name + " goes together with --history");
  }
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
  if (!comparison.samples.empty()) {
    const ComparisonReport report = comparison_report(comparison.samples, false);
    session.print_answer(arguments, report.view, report.text);
  }
  if (!whole.ok()) return whole.error();
  if (!csv) return unwritten;
  return *whole ? kExitOk : kExitInterrupted;
}

}  // namespace

Command compare_command() {
  return {"compare",
          "Run the same tasks by several agents; show what each solved, cost and took",
          "  ez compare --history 30\n"
          "  ez compare fix.yaml --agents deepseek,claude,auto --tasks bugs.jsonl --budget 2\n",
          {{"--agents", "NAMES", "types, type/model or auto, with commas between", true},
           {"--history", "N", "take up to N tasks from the commits of the repository here"},
           {"--verify", "COMMAND", "with --history: the check, in place of the tests that are found"},
           {"--show", "A,B", "with --history: more folders or programs that tasks see", true},
           {"--dry-run", "", "with --history: show the tasks and the price, and start no agent"},
           {"-y,--yes", "", "with --history: do not ask before spending"},
           {"--tasks", "FILE", "one task a line: a JSON object with inputs of the workflow"},
           {"-i,--input", "NAME=VALUE", "an input of all tasks", true},
           {"--budget", "USD", "of each run; with --history, of all runs together"},
           {"--deadline", "TIME", "of each run"},
           {"--parallel", "N", "runs at a time (default 2)"},
           {"--csv", "FILE", "write the outcomes there, for `ez select replay`"},
           {"--json", "", "as JSON"}},
          {{"WORKFLOW", "workflow file; not with --history", false}},
          true,
          run_compare,
          WhenIdle::kStart};
}

}  // namespace ez::cli
