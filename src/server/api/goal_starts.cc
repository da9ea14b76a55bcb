// POST /v1/goals: registers the workflow of a goal, and starts its run.
#include "api/generated_runs.h"

namespace ez::api {
namespace {

using security::Permission;

constexpr std::size_t kMaxGoalAgentBytes = 200;
constexpr std::size_t kMaxGoalPathBytes = 4'096;

struct GoalStart : GeneratedRun {
  planning::GoalRequest goal;
  std::string repository;
};
using GoalStartPtr = std::shared_ptr<GoalStart>;

Status read_goal_start(const Value& body, GoalStart& start) {
  Fields fields(body);
  planning::GoalRequest& goal = start.goal;
  goal.description = fields.text("description", planning::kMaxGoalDescription);
  start.name = "goal";
  start.repository = fields.need_line("repository", kMaxGoalPathBytes);
  start.start.set("inputs", Value::Map{{"repo", start.repository}});
  const Value files = fields.map("files");
  if (files.as_map().size() > planning::kMaxSpecFiles) fields.fail("files", "has more than 200 files");
  for (const auto& [path, text] : files.as_map()) {
    if (!text.is_string()) fields.fail("files", "must map paths to texts");
    if (text.is_string()) goal.files[path] = text.as_string();
  }
  goal.planner = fields.line("agent", kMaxGoalAgentBytes);
  goal.agents = fields.lines("agents", 16, kMaxGoalAgentBytes);
  goal.suite = fields.text("suite", kSmallBody);
  goal.deadline = fields.line("deadline", 63);
  goal.yes = fields.flag("yes", false);
  goal.pull_request = fields.flag("pull_request", false);
  read_cost_budget(fields, goal);
  return fields.done();
}

Status register_goal(Context& context, const DeferredPtr& answer, const GoalStartPtr& start) {
  if (const Status chosen = choose_agents(context.services, start->served, start->goal); !chosen.ok()) {
    return has_just_started(context) && start->served.empty()
               ? overloaded("the server has just started, and has no workers yet")
               : chosen;
  }
  EZ_TRY(look_at_repository(context.services, start->repository, start->goal));
  EZ_ASSIGN(const planning::GoalWorkflow made, affordable_goal(context.services, start->goal));
  return start_generated(context, answer, start, made.source,
                         Value::Map{{"notes", Value::List(made.notes.begin(), made.notes.end())}});
}

Status start_goal(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const Value body, request.json_object());
  const auto start = std::make_shared<GoalStart>();
  EZ_TRY(read_goal_start(body, *start));
  EZ_TRY(start->admit(request, *answer));
  EZ_TRY(answer->permit(Permission::kRunStart, request.name_space(),
                        security::Object{start->name, answer->principal()}));
  context.services.engine.read([&context, answer, start](const core::State& state) {
    start->read_state(state);
    transfer(context, answer, [&context, answer, start] {
      if (const Status done = register_goal(context, answer, start); !done.ok())
        answer->problem(done.error());
    });
  });
  return {};
}

}  // namespace

void add_goal_start_routes(Router& router, Context& context) {
  add_route(router, context,
            {Method::kPost, "/v1/goals", Permission::kWorkflowWrite, "Start a goal", start_goal,
             2 * planning::kMaxSpecBytes, BodyMode::kMemory, /*asks_again=*/true});
}

}  // namespace ez::api
