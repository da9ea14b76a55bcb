// new: a workflow file from a description, by a model or an agent that reads the repository. Shows it, says
// what it may cost, and asks before it runs.
#include <unistd.h>

#include <algorithm>
#include <cmath>
#include <cstdio>
#include <filesystem>
#include <iostream>
#include <sstream>

#include "base/json.h"
#include "base/output_file.h"
#include "base/tree_file.h"
#include "cli/agent_types_file.h"
#include "cli/commands/commands.h"
#include "cli/commands/run_file.h"
#include "cli/do_agent.h"
#include "cli/do_job.h"
#include "cli/new_agent.h"
#include "cli/new_repository.h"
#include "cli/repository.h"
#include "cli/saved_text.h"
#include "cli/terminal.h"
#include "cli/text.h"
#include "cli/workflow_file.h"
#include "config/agent_name.h"
#include "jobs/planned_job.h"
#include "orchestration/graph.h"
#include "runners/programs/cli_runner.h"

namespace ez::cli {
namespace {

namespace fs = std::filesystem;

constexpr int kMaxSameNames = 1'000;

Result<std::string> description_of(const Arguments& arguments) {
  EZ_ASSIGN(const GivenText given, read_given(arguments.text("DESCRIPTION"), jobs::kMaxGoalDescription));
  const std::string& text = given.text;
  if (text.find_first_not_of(" \t\r\n") == std::string::npos)
    return Error(Code::InvalidArgument, "the description is empty", "Say in a few sentences what is wanted.");
  if (text.size() > jobs::kMaxGoalDescription)
    return Error(Code::PayloadTooLarge,
                 "the description has more than " + size_text(jobs::kMaxGoalDescription));
  return text;
}

// Before any money is spent.
Status check_new(const Arguments& arguments) {
  std::error_code failed;
  if (arguments.has("output") && fs::exists(arguments.text("output"), failed)) {
    return Error(Code::InvalidArgument, arguments.text("output") + " is there already; it was not touched",
                 "Give another --output, or remove the file.");
  }
  if (arguments.has("run") && arguments.has("json"))
    return Error(Code::InvalidArgument, "--json does not go with --run",
                 "Run the file with `ez run FILE --json`.");
  const bool can_ask = ::isatty(STDIN_FILENO) == 1;
  if (arguments.has("run") && !arguments.has("yes") && !can_ask)
    return Error(Code::InvalidArgument, "--run asks first, and there is nobody to ask", "Say --yes as well.");
  return {};
}

Result<std::int64_t> limit_of(const Arguments& arguments) {
  if (!arguments.has("max-cost")) return config::PlannerOptions{}.limit_microusd;
  char* end = nullptr;
  const std::string text = arguments.text("max-cost");
  const double usd = std::strtod(text.c_str(), &end);
  if (text.empty() || *end != '\0' || !(usd > 0) || usd > 1'000)
    return Error(Code::InvalidArgument, "--max-cost: '" + text + "' is not an amount of dollars up to 1000");
  return static_cast<std::int64_t>(std::llround(usd * 1e6));
}

Result<std::unique_ptr<planning::PlannerModel>> open_planner(Session& session, const Arguments& arguments,
                                                             std::int64_t limit_microusd) {
  config::PlannerOptions options;
  EZ_ASSIGN(options.data, Session::data_dir(arguments));
  options.limit_microusd = limit_microusd;
  const auto absolute = [](const std::string& path) {
    return path.empty() ? path : fs::absolute(path).string();
  };
  options.models_file = absolute(arguments.text("models"));
  options.cassette_file = absolute(arguments.text("cassette"));
  options.cassette_mode = arguments.text("cassette-mode");
  options.version = session.ports.version;
  return session.ports.planner(options);
}

// An existing file is never touched.
Status write_new_file(const std::string& path, const std::string& text) {
  EZ_ASSIGN(const auto file, OutputFile::create(path, OutputFile::Existing::kKeep));
  EZ_TRY(file->write(text));
  return file->finish();
}

// --output, or the workflow's name; with a number behind it when there is such a file.
Result<std::string> write_plan(const Arguments& arguments, const jobs::PlannedJob& job) {
  if (arguments.has("output")) {
    EZ_TRY(write_new_file(arguments.text("output"), job.source));
    return arguments.text("output");
  }
  for (int i = 1; i <= kMaxSameNames; ++i) {
    std::string path = job.workflow.name + (i == 1 ? "" : "-" + std::to_string(i)) + ".yaml";
    if (!resolve_in_tree(".", path).ok()) continue;
    const Status written = write_new_file(path, job.source);
    if (written.ok()) return path;
    if (written.error().code() != Code::InvalidArgument) return written.error();
  }
  return Error(Code::InvalidArgument, "there are too many files named like " + job.workflow.name + ".yaml",
               "Give another name with --output.");
}

std::string minutes_text(std::int64_t minutes) { return duration_text(minutes * 60'000); }

void print_estimate(std::ostream& out, const jobs::PlannedJob& job, const std::string& prices_dated) {
  const planning::Estimate& estimate = job.estimate;
  const auto [low, high] = planning::cost_range(estimate.cost_microusd);
  std::vector<std::vector<std::string>> rows{{"TASK", "AGENT", "SIZE", "TOKENS", "COST", "TIME"}};
  for (const planning::TaskEstimate& task : estimate.tasks) {
    rows.push_back({task.task + (task.instances > 1 ? " x" + std::to_string(task.instances) : ""), task.agent,
                    task.size.empty() ? "-" : task.size,
                    task.tokens == 0 ? "-" : std::to_string(task.tokens / 1000) + "k",
                    task.tokens == 0 ? "-"
                    : task.priced    ? money_text(task.cost_microusd)
                                     : "?",
                    task.minutes == 0 ? "-" : minutes_text(task.minutes)});
  }
  out << "\n" << table_text(rows) << "\n";
  out << "About " << money_text(estimate.cost_microusd) << " (" << money_text(low) << " to "
      << money_text(high) << "), about " << minutes_text(estimate.minutes) << " with enough agents, "
      << minutes_text(estimate.minutes_alone) << " with one.\n";
  out << "A guess from the usual size of such tasks and prices of " << prices_dated;
  if (job.workflow.budget_microusd > 0)
    out << "; the run may spend at most " << money_text(job.workflow.budget_microusd);
  out << ".\nReviews, retries and later plans cost extra.\n";
  if (estimate.unplanned > 0)
    out << "Requirements that get their tasks later are not in it: " << estimate.unplanned << ".\n";
  if (!std::ranges::all_of(estimate.tasks, &planning::TaskEstimate::priced))
    out << "No price is known where the cost is ?: it is not in the sum.\n";
}

void print_plan(Session& session, const jobs::PlannedJob& job) {
  orchestration::DrawingLimits limits;
  limits.unicode = writes_utf8();
  if (is_live_terminal()) limits.width = std::max<std::size_t>(20, terminal_size().columns);
  session.out << "\n"
              << job.workflow.name << ": " << printable(job.workflow.description) << "\n\n"
              << orchestration::draw_layers(
                     job.workflow,
                     [](const orchestration::Task& task) {
                       return task.needs_agent() ? task.agent.type : std::string();
                     },
                     limits);
  session.out << "\n";
  for (const auto& requirement : job.goal.requirements)
    session.out << requirement.id << ": " << printable(requirement.text) << "\n";
  if (!job.workflow.publish.is_null()) session.out << "The run pushes its branch and opens a pull request.\n";
  if (!job.plan.summary.empty()) {
    session.out << "\n";
    std::istringstream lines(job.plan.summary);
    for (std::string line; std::getline(lines, line);) session.out << printable(line) << "\n";
  }
}

bool ask_to_run(Session& session, const std::string& path) {
  session.out << "\nRun " << path << " now? [y/N] " << std::flush;
  std::string line;
  if (!std::getline(std::cin, line)) session.out << "\n";
  return line == "y" || line == "Y" || line == "yes";
}

Status make_missing_repository(Session& session, PlannedRepository& repository) {
  if (!std::exchange(repository.is_empty_folder, false)) return {};
  EZ_TRY(make_first_commit(repository.place));
  session.err << "ez new: made a git repository in " << printable(repository.place) << "\n";
  return {};
}

Result<int> finish_new(Session& session, const Arguments& arguments, const std::string& path,
                       PlannedRepository& repository) {
  const bool can_ask = ::isatty(STDIN_FILENO) == 1 && is_live_terminal() && !repository.place.empty();
  const bool wanted = arguments.has("run") || (can_ask && !arguments.has("yes"));
  if (wanted && (arguments.has("yes") || ask_to_run(session, path))) {
    session.out.flush();
    EZ_TRY(make_missing_repository(session, repository));
    Arguments run = arguments.only({"server", "token-file", "ca-file", "data", "namespace", "input"});
    run.add("FILE", path);
    run.add("follow", "");
    return run_file(session, run);
  }
  session.out << "\nWritten to " << path << ". Change it as you like, then:\n  ez run " << path
              << " --input repo=PATH --follow\n";
  return kExitOk;
}

Result<planning::PlanRequest> plan_request_of(const Arguments& arguments) {
  planning::PlanRequest request;
  EZ_ASSIGN(request.description, description_of(arguments));
  EZ_ASSIGN(const std::string guidance, planning::template_guidance(arguments.text("template")));
  request.description += guidance;
  EZ_ASSIGN(const std::int64_t tries, arguments.number("tries", 4, 1, planning::kMaxPlanTries));
  request.tries = static_cast<std::uint32_t>(tries);
  EZ_ASSIGN(request.limit_microusd, limit_of(arguments));
  return request;
}

// The names of those besides `repo`, when a run follows.
std::vector<std::string> further_inputs(const Arguments& arguments) {
  std::vector<std::string> names;
  for (const std::string& pair : arguments.all("input")) {
    if (arguments.has("run") && !pair.starts_with("repo=")) names.push_back(pair.substr(0, pair.find('=')));
  }
  return names;
}

// The file of that option, or the data directory's where it has one; otherwise empty.
std::string settings_file(const Arguments& arguments, std::string_view option, const std::string& usual) {
  std::error_code failed;
  if (arguments.has(option)) return fs::absolute(arguments.text(option), failed).string();
  return fs::exists(usual, failed) ? usual : "";
}

// Sets the request's model and types. Gives a command-line agent when no model has a key, or when one is
// named that needs none; otherwise a model of this process plans.
Result<std::optional<PlanningAgent>> choose_planning_agent(const Arguments& arguments,
                                                           const planning::PlannerModel& model,
                                                           planning::PlanRequest& request) {
  EZ_ASSIGN(const std::string data, Session::data_dir(arguments));
  config::AgentName planner = config::agent_name(arguments.text("agent"));
  planner.model = arguments.text("model", planner.model);
  if (const std::string problem = config::effort_problem(planner); !problem.empty())
    return Error(Code::InvalidArgument, "--agent: " + problem);
  PlanningAgent agent{planner.type, planner.model_field(),
                      settings_file(arguments, "agents-file", data + "/agents.yaml"),
                      settings_file(arguments, "models", data + "/models.yaml")};
  EZ_ASSIGN(const orchestration::AgentTypes types, load_agent_types(agent.agents_file));
  const auto choice = planning::choose_planner(model, types, agent.type, arguments.list("types"));
  if (!choice.ok() && choice.error().code() != Code::ModelNotFound) return choice.error();
  const orchestration::AgentType* named = types.find(agent.type);
  // With a key, one call of such a program reserves more than planning may usually cost.
  const bool wants_program =
      named == nullptr ? !choice.ok()
                       : named->runner == "cli" && !(choice.ok() && agents::asks_gateway(named->cli));
  // A recording holds the calls of this process.
  if (wants_program && !arguments.has("cassette")) {
    const std::string asked =
        agent.type + (agent.type.empty() || agent.model.empty() ? "" : "/" + agent.model);
    const auto found =
        find_local_agent(asked, types, [&](const std::string& name) { return model.serves(name); });
    if (found.ok()) {
      request.model = agent.type = found->type;
      EZ_ASSIGN(request.types, planning::offered_types(model, types, arguments.list("types"), agent.type));
      if (request.types.empty()) request.types.push_back(*types.find(agent.type));
      return std::optional(std::move(agent));
    }
    if (!choice.ok()) {
      return Error(
          Code::ModelNotFound, choice.error().message() + "; " + found.error().message(),
          std::string(choice.error().hint()) +
              " Claude Code, Codex and Gemini CLI plan without a key once you have signed in to them.");
    }
  }
  if (!choice.ok()) return choice.error();
  if (planner.model.empty()) planner.model = choice->model;
  request.model = planner.model_field();
  request.types = choice->types;
  return std::optional<PlanningAgent>();
}

struct Planned {
  jobs::PlannedJob job;
  std::string prices_dated;
  PlannedRepository repository;
};

Result<Planned> plan_from(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(planning::PlanRequest request, plan_request_of(arguments));
  request.review = !arguments.has("no-review");
  request.has_recording = arguments.has("cassette");
  PlanningFolder folder;
  EZ_ASSIGN(const auto model, open_planner(session, arguments, request.limit_microusd));
  EZ_ASSIGN(const std::optional<PlanningAgent> agent, choose_planning_agent(arguments, *model, request));
  Planned planned;
  EZ_ASSIGN(planned.repository, open_planned_repository(session, arguments, folder));
  if (!agent)
    EZ_TRY(model->check_repository(config::agent_name("", request.model).model, planned.repository.place));
  if (arguments.has("run")) EZ_TRY(make_missing_repository(session, planned.repository));
  request.repository = std::exchange(planned.repository.view, {});
  const auto progress = [&](const std::string& text) {
    if (arguments.has("json")) return;
    std::istringstream lines("ez new: " + text + (text.back() == '\n' ? "" : " …"));
    for (std::string line; std::getline(lines, line);) session.err << printable(line) << std::endl;
  };
  const auto planner = [&](const planning::PlanRequest& wanted) {
    return agent ? plan_with_agent(session, folder, *agent, wanted, progress)
                 : planning::make_plan(*model, wanted, progress);
  };
  EZ_ASSIGN(planned.job, jobs::plan_job(request, further_inputs(arguments), planned.repository.facts, planner,
                                        model->prices()));
  planned.prices_dated = model->prices().dated();
  return planned;
}

Result<int> new_workflow(Session& session, const Arguments& arguments) {
  EZ_TRY(check_new(arguments));
  EZ_ASSIGN(Planned planned, plan_from(session, arguments));
  const planning::Plan& plan = planned.job.plan;
  EZ_ASSIGN(const std::string path, write_plan(arguments, planned.job));
  if (arguments.has("json")) {
    Value view = jobs::plan_view(planned.job);
    view.set("file", path);
    session.out << to_json(view) << "\n";
    return kExitOk;
  }
  print_plan(session, planned.job);
  print_estimate(session.out, planned.job, planned.prices_dated);
  session.out << "Planning cost " << money_text(plan.spent_microusd) << " (" << printable(planned.job.planner)
              << ", " << plan.answers << (plan.answers == 1 ? " answer).\n" : " answers).\n");
  return finish_new(session, arguments, path, planned.repository);
}

}  // namespace

Command new_command() {
  return {"new",
          "Plan a workflow from a description, show what it may cost, and ask before it runs",
          "  ez new 'a todo list as a web service, in Node.js without packages'\n"
          "  ez new @idea.md --template saas --output board.yaml\n"
          "  ez new 'add full-text search' --agent gpt --types gpt,deepseek --run --input repo=.\n",
          {{"--template", "NAME", "guidance for a kind of product: saas"},
           {"--agent", "TYPE",
            "the type, or TYPE/MODEL[/EFFORT], that plans (the first that has a key, else one that is signed "
            "in)"},
           {"--model", "NAME", "the model that plans, instead of that type's"},
           {"--types", "A,B", "agent types that its tasks may have (all that have a key)", true},
           {"--agents-file", "FILE", "agent types over the built-in ones (<data>/agents.yaml)"},
           {"-o,--output", "FILE", "where the workflow is written (its name.yaml); never over a file"},
           {"--run", "", "run it when it is planned; asks first"},
           {"-y,--yes", "", "do not ask: with --run run it, otherwise only write it"},
           {"-i,--input", "NAME=VALUE",
            "an input of the run; repo is what the planner reads (the repository here)", true},
           kNoReviewOption,
           {"--tries", "N", "answers of the model until its plan has no mistakes (4)"},
           {"--max-cost", "USD", "what planning may cost (2)"},
           {"--models", "FILE", "providers and models (<data>/models.yaml when it is there)"},
           {"--cassette", "FILE", "record calls of models there, or answer them from it"},
           {"--cassette-mode", "MODE", "record, replay or strict (replay)"},
           {"--json", "", "as JSON; asks and runs nothing"}},
          {{"DESCRIPTION", "what is wanted; @FILE reads it from a file"}},
          true,
          new_workflow};
}

}  // namespace ez::cli
