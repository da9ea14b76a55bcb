#include "api/generated_runs.h"

#include <algorithm>

#include "config/repository_source.h"
#include "config/text.h"
#include "engine/selection/scorebook.h"
#include "git/workspace/git_start.h"
#include "models/gateway/gateway.h"
#include "orchestration/file/parse.h"
#include "orchestration/goal/goal.h"
#include "security/confinement.h"

namespace ez::api {
namespace {

Result<orchestration::AgentTypes> agent_types_of(const Services& services) {
  return services.plan_types ? services.plan_types() : orchestration::builtin_agent_types();
}

bool has_key_for(const Services& services, const orchestration::AgentType& type) {
  return services.gateway != nullptr && std::ranges::any_of(type.models, [&](const std::string& model) {
           return services.gateway->config().resolve(model).ok();
         });
}

void start_generated_version(Context& context, const DeferredPtr& answer, const GeneratedRun& run,
                             std::uint32_t version, const Value& view) {
  Value body = run.start;
  body.set("workflow", run.name);
  body.set("version", std::int64_t{version});
  const auto started = [answer, view, is_goal = run.name == "goal"](const Result<core::Reply>& reply) {
    if (!reply.ok()) return answer->problem(reply.error());
    answer->responder().header("Location", "/v1/runs/" + to_text(reply->run) + (is_goal ? "/goal" : ""));
    Value whole = view;
    whole.set("run", to_text(reply->run));
    whole.set("created", reply->created);
    answer->json(reply->created ? 201 : 200, whole);
  };
  if (const Status begun = begin_start(context, run.request, body, answer, started); !begun.ok())
    answer->problem(begun.error());
}

}  // namespace

Status GeneratedRun::admit(const Request& given, Deferred& answer) {
  EZ_TRY(given.query.only({"namespace"}));
  request.query = given.query;
  request.headers = given.headers;
  if (!config::is_name(given.name_space())) return Error(Code::RequestInvalid, "namespace: must be a name");
  return answer.permit(security::Permission::kWorkflowWrite, given.name_space(), security::Object{name});
}

void GeneratedRun::read_state(const core::State& state) {
  for (const auto& [id, agent] : state.agents) {
    served.insert(agent.type);
    last_worker_ms = std::max(last_worker_ms, agent.registered_ms);
  }
  const auto known = state.workflows.find({std::string(request.name_space()), name});
  if (known != state.workflows.end()) versions = known->second;
}

void read_cost_budget(Fields& fields, planning::GoalRequest& goal) {
  const auto usd = fields.real("cost_budget");
  if (!usd) return;
  goal.budget_microusd = *usd > engine::to_usd(config::kMaxMoneyMicrousd) ? 0 : engine::to_microusd(*usd);
  if (goal.budget_microusd <= 0)
    fields.fail("cost_budget", "must be a number of dollars above zero, a billion at most");
}

Result<std::optional<planning::Project>> look_at_repository(const Services& services,
                                                            const std::string& repository,
                                                            planning::GoalRequest& goal) {
  EZ_TRY(config::parse_repository_sources(repository));
  EZ_TRY(security::confine_repository(repository, services.repository_roots));
  if (config::is_mirrored(repository)) return std::optional<planning::Project>();
  EZ_ASSIGN(const std::string commit, agents::check_start_point({repository, "", "", true}));
  EZ_ASSIGN(const agents::Git git, agents::Git::open(repository));
  const std::string path(orchestration::goals::kRequirementsPath);
  if (const auto recorded = git.text({"cat-file", "blob", commit + ":" + path}); recorded.ok())
    goal.files.try_emplace(path, *recorded + "\n");
  if (git.top().empty()) return std::optional<planning::Project>();
  planning::Project project = planning::look_at_project(git.top());
  if (goal.suite.empty()) goal.suite = project.check();
  goal.environment = planning::environment_of(project);
  return std::optional(std::move(project));
}

Status choose_agents(const Services& services, const std::set<std::string>& served,
                     planning::GoalRequest& goal) {
  EZ_ASSIGN(const orchestration::AgentTypes types, agent_types_of(services));
  const auto can_work = [&](const std::string& agent) {
    const std::string name = agent.substr(0, agent.find('/'));
    const orchestration::AgentType* type = types.find(name);
    if (name == "exec" || !served.contains(name)) return false;
    return type == nullptr || type->runner != "llm" || name != agent || has_key_for(services, *type);
  };
  // A worker serves a built-in program as soon as it is installed, also without a key for it.
  const orchestration::AgentTypes built_in = orchestration::builtin_agent_types();
  const auto lacks_key = [&](const std::string& name) {
    const orchestration::AgentType* type = types.find(name);
    return type != nullptr && built_in.find(name) != nullptr && type->cli.sign_in.empty() &&
           !has_key_for(services, *type);
  };
  std::vector<std::string> order = planning::preferred_agents(types);
  order.insert(order.end(), served.begin(), served.end());
  std::erase_if(order, lacks_key);
  order.insert(order.begin(), goal.agents.begin(), goal.agents.end());
  if (const auto first = std::ranges::find_if(order, can_work); goal.planner.empty() && first != order.end())
    goal.planner = *first;
  std::vector<std::string> named = goal.agents;
  named.push_back(goal.planner);
  for (const std::string& agent : named) {
    if (agent == orchestration::kAutoType || can_work(agent)) continue;
    return Error(Code::AgentTypeUnknown,
                 agent.empty() ? "no worker has an agent that could do the work"
                               : "no worker can run the agent " + agent,
                 "`ez agents` lists the workers. An agent needs a sign-in or a provider's key when the "
                 "server starts (`ez down`, `ez up`). Nothing was spent.");
  }
  return {};
}

Result<planning::GoalWorkflow> affordable_goal(const Services& services, const planning::GoalRequest& goal) {
  EZ_ASSIGN(planning::GoalWorkflow made, planning::goal_workflow(goal));
  EZ_ASSIGN(const orchestration::AgentTypes types, agent_types_of(services));
  if (services.gateway != nullptr)
    EZ_TRY(planning::check_goal_budget(goal, types, *services.gateway->config().prices));
  return made;
}

bool has_just_started(const Context& context) {
  return context.services.clock.now_ms() - context.started_ms < planning::kWorkersComeWithinMs;
}

Result<orchestration::Workflow> parse_generated(const std::string& source) {
  const orchestration::ParsedWorkflow parsed = orchestration::parse_workflow(source);
  if (!parsed.ok()) return Error(Code::RequestInvalid, parsed.diagnostics.front().message);
  return *parsed.workflow;
}

Status start_generated(Context& context, const DeferredPtr& answer,
                       const std::shared_ptr<const GeneratedRun>& run, const std::string& source,
                       const Value& view) {
  EZ_ASSIGN(orchestration::Workflow workflow, parse_generated(source));
  workflow.namespace_name = run->request.name_space();
  core::pb::Command command;
  core::pb::RegisterWorkflow& registered = *command.mutable_register_workflow();
  registered.set_namespace_(workflow.namespace_name);
  registered.set_canonical(orchestration::to_canonical(workflow));
  registered.set_source(source);
  // A request that is repeated has to start the same version, also when others have come in between.
  if (const std::uint32_t same = core::equal_version(run->versions, registered); same != 0) {
    start_generated_version(context, answer, *run, same, view);
    return {};
  }
  propose(context, answer, std::move(command), [&context, answer, run, view](const core::Reply& reply) {
    render(context, answer, [&context, answer, run, view, version = reply.version] {
      start_generated_version(context, answer, *run, version, view);
    });
  });
  return {};
}

}  // namespace ez::api
