#include "cli/new_agent.h"

#include <filesystem>

#include "base/fields.h"
#include "base/json.h"
#include "cli/new_repository.h"
#include "cli/run_picture.h"
#include "jobs/planned_job.h"

namespace ez::cli {
namespace {

constexpr std::chrono::milliseconds kPlanningPoll{100};

Result<std::unique_ptr<Api>> start_planning_server(Session& session, PlanningFolder& folder,
                                                   const PlanningAgent& agent) {
  const std::string data = folder.path() + "/data";
  EZ_TRY(commit_planning_tree(folder));
  EZ_TRY(agents::make_folders(data));
  std::error_code failed;
  if (!agent.agents_file.empty())
    std::filesystem::copy_file(agent.agents_file, data + "/agents.yaml", failed);
  if (failed) return Error(Code::IoFailed, agent.agents_file + ": " + failed.message());
  EZ_ASSIGN(const StartedServer server, start_private_server(data, agent.type, agent.models_file));
  folder.adopt_server(server.pid);
  return session.connect(config::Endpoint{server.url, "", data + "/token", "", "", data});
}

// `text`: "CODE: message".
Error planning_error(const std::string& type, const std::string& name, const std::string& text) {
  const CodeInfo* known = find_code(name);
  const Code code = known == nullptr ? Code::Internal : known->code;
  const std::string message = text.substr(std::min(text.size(), name.size() + 2));
  if (code == Code::PlanInvalid || code == Code::OutputInvalid) return Error(Code::PlanInvalid, message);
  return Error(code, type + " could not plan: " + message,
               code == Code::BudgetExceeded ? "Allow more with --max-cost USD."
                                            : "Try again, or let another agent plan: --agent TYPE.");
}

Result<planning::Plan> read_handed_in_plan(Api& api, const std::string& run, const std::string& task) {
  EZ_ASSIGN(const Value view, api.get(task_target(run, task)));
  Fields members(view, "the planner's task", /*strict=*/false);
  Value output = members.any("output");
  if (const std::string stored = members.sha256("output_sha256"); !stored.empty()) {
    std::string text;
    EZ_TRY(api.download("/v1/artifacts/" + stored, [&](std::string_view piece) {
      text += piece;
      return true;
    }));
    EZ_ASSIGN(output, parse_json(text));
  }
  Fields fields(output, "the planner's output", /*strict=*/false);
  planning::Plan plan;
  plan.summary = fields.string("summary");
  if (const Value* edits = fields.need_list("edits")) plan.edits = edits->as_list();
  EZ_TRY(fields.done());
  return plan;
}

// The run when its first task, the planner's, is over. A task with an error counts as over even if it waits,
// as it does for a subscription's limit to end.
Result<RunPicture> run_first_round(Api& api, const jobs::Job& job, const std::string& tree) {
  EZ_TRY(api.post("/v1/workflows", Value::Map{{"source", to_json(job.workflow)}}));
  EZ_ASSIGN(const Value started,
            api.post("/v1/runs", Value::Map{{"workflow", "goal"}, {"inputs", Value::Map{{"repo", tree}}}}));
  Fields fields(started, "the planner's run", /*strict=*/false);
  RunPicture run;
  run.id = fields.need_string("run");
  EZ_TRY(fields.done());
  while (run.tasks.empty() || (!is_done(run.tasks[0].state) && run.tasks[0].error.empty())) {
    std::this_thread::sleep_for(kPlanningPoll);
    EZ_ASSIGN(const Value view, api.get(run_target(run.id)));
    run.take_run(view);
  }
  // The goal would plan again by itself. This fails if it has ended.
  if (run.tasks[0].state != "succeeded") (void)api.post(run_target(run.id, "/cancel"), Value::Map{});
  return run;
}

}  // namespace

Result<planning::Plan> plan_with_agent(Session& session, PlanningFolder& folder, const PlanningAgent& agent,
                                       const planning::PlanRequest& request,
                                       const planning::Progress& progress) {
  EZ_ASSIGN(const auto api, start_planning_server(session, folder, agent));
  planning::PlanRequest left = request;
  const auto ask = [&](const std::string& mistakes) -> Result<planning::Plan> {
    if (left.limit_microusd <= 0) {
      return Error(Code::BudgetExceeded, "planning may not cost more than it was allowed",
                   "Allow more with --max-cost USD.");
    }
    EZ_ASSIGN(const jobs::Job job, jobs::planning_job(left, agent.type + "/" + agent.model, mistakes));
    EZ_ASSIGN(RunPicture run, run_first_round(*api, job, folder.tree()));
    left.limit_microusd -= run.cost_microusd;
    const TaskPicture& task = run.tasks.front();
    if (task.state != "succeeded") {
      return task.error.empty() ? planning_error(agent.type, run.error_code, run.error)
                                : planning_error(agent.type, task.error_code, task.error);
    }
    EZ_ASSIGN(planning::Plan plan, read_handed_in_plan(*api, run.id, task.id));
    for (const Value& edit : plan.edits) EZ_TRY(planning::check_planned_edit(edit, request));
    plan.spent_microusd = request.limit_microusd - left.limit_microusd;
    return plan;
  };
  return planning::plan_in_tries(request, progress, ask);
}

}  // namespace ez::cli
