#include "api/actions.h"

#include <algorithm>

#include "api/task_control.h"
#include "base/check.h"

namespace ez::api {
namespace {

using security::Permission;

security::Question question_of_post(const Deferred& caller, const core::Run& run, std::string_view path) {
  security::Question question = caller.question(Permission::kSelf, run.workflow->namespace_name);
  question.method = "POST";
  question.path = path;
  return question;
}

void send_offer(Deferred& answer, const Offer& offer) {
  answer.json(200, Value(Value::Map{{"actions", offer.actions},
                                    {"with_second_factor", offer.with_second_factor},
                                    {"refused", offer.refused}}));
}

Status show_run_actions(Context& context, const std::shared_ptr<const Actions>& actions, Request& request,
                        const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace"}));
  EZ_ASSIGN(const RunId run, run_of(request));
  with_run(context, answer, run, Permission::kRunRead, [actions, answer](const Cow<core::Run>& found) {
    send_offer(*answer, actions->of_run(*answer, *found));
  });
  return {};
}

Status show_task_actions(Context& context, const std::shared_ptr<const Actions>& actions, Request& request,
                         const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace"}));
  EZ_ASSIGN(const RunId run, run_of(request));
  with_task(context, answer, run, request.parameter("task"), Permission::kRunRead,
            [actions, answer](const core::Run& found, std::uint32_t task) {
              send_offer(*answer, actions->of_task(*answer, found, task));
            });
  return {};
}

}  // namespace

Demand demand_to_decide(const core::Run& run, std::uint32_t task) {
  const auto& approval = run.definition_of(run.tasks[task]).approval;
  return {Permission::kApprovalDecide, object_of(run), approval ? approval->role : std::string_view()};
}

// Commands see the task's secrets, as those of a workflow do.
Demand demand_to_take_over(const core::Run& run) { return {Permission::kWorkflowWrite, object_of(run)}; }

Status permit_demand(const Deferred& answer, const core::Run& run, const Demand& demand) {
  return answer.permit(demand.permission, run.workflow->namespace_name, demand.object, demand.role);
}

Permission permission_to_answer(const security::Authorizer& authorizer, security::Question request,
                                const core::Run& run) {
  if (run.principal != request.principal.id) return Permission::kApprovalDecide;
  request.name_space = run.workflow->namespace_name;
  request.object = object_of(run);
  request.permission = Permission::kRunControl;
  if (authorizer.decide(request).allowed) return Permission::kRunControl;
  request.permission = Permission::kApprovalDecide;
  const security::Decision approving = authorizer.decide(request);
  return approving.allowed || approving.needs_second_factor ? Permission::kApprovalDecide
                                                            : Permission::kRunControl;
}

struct Actions::Action {
  std::string_view name;
  std::string path;
  Demand first;
  std::optional<Demand> second{};
};

Actions::Actions(const Router& router, const security::Authorizer& authorizer) : authorizer_(authorizer) {
  for (const Route* route : router.routes()) {
    if (route->method == Method::kPost && route->permission)
      permissions_.emplace(route->pattern, *route->permission);
  }
}

Demand Actions::of_route(const std::string& pattern, const core::Run& run) const {
  const auto found = permissions_.find(pattern);
  EZ_CHECK(found != permissions_.end(), "an action without a route");
  return {found->second, object_of(run)};
}

void Actions::add(Offer& offer, const Deferred& caller, const core::Run& run, const Action& action) const {
  security::Question question = question_of_post(caller, run, action.path);
  bool needs_second_factor = false;
  for (const std::optional<Demand>& demand : {std::optional(action.first), action.second}) {
    if (!demand) continue;
    question.permission = demand->permission;
    question.object = demand->object;
    question.role = demand->role;
    const security::Decision decision = authorizer_.decide(question);
    if (!decision.allowed && !decision.needs_second_factor) {
      offer.refused.set(action.name, decision.reason);
      return;
    }
    needs_second_factor = needs_second_factor || decision.needs_second_factor;
  }
  offer.actions.emplace_back(action.name);
  if (needs_second_factor) offer.with_second_factor.emplace_back(action.name);
}

Offer Actions::of_run(const Deferred& caller, const core::Run& run) const {
  Offer offer;
  const auto consider = [&](std::string_view name, const std::string& rest, std::optional<Demand> more = {}) {
    add(offer, caller, run,
        {name, "/v1/runs/" + to_text(run.id) + rest, of_route("/v1/runs/{run}" + rest, run), more});
  };
  const Demand starting{Permission::kRunStart, {run.definition().name, caller.principal()}};
  // A finished run goes on in a new one, which is the caller's.
  const auto going_on = core::is_terminal(run.state) ? std::optional(starting) : std::nullopt;
  add(offer, caller, run, {"start", "/v1/runs", starting});
  consider("cancel", "/cancel");
  consider("pause", "/pause");
  consider("resume", "/resume");
  consider("retry", "/retry", going_on);
  consider("budget", "/budget");
  consider("signal", "/signals/{name}");
  consider("migrate", "/migrate");
  consider("pull_request", "/pull-requests");
  consider("discard", "/discard");
  consider("change_goal", "/goal/changes", going_on);
  consider("edit_goal", "/goal/edits", Demand{Permission::kWorkflowWrite, {run.definition().name}});
  return offer;
}

Offer Actions::of_task(const Deferred& caller, const core::Run& run, std::uint32_t task,
                       std::initializer_list<std::string_view> only) const {
  Offer offer;
  const std::string path = "/v1/runs/" + to_text(run.id) + "/tasks/" + run.key_of(run.tasks[task]);
  const auto consider = [&](std::string_view name, const std::string& rest, std::optional<Demand> more = {}) {
    if (std::empty(only) || std::ranges::count(only, name) > 0)
      add(offer, caller, run, {name, path + rest, of_route("/v1/runs/{run}/tasks/{task}" + rest, run), more});
  };
  const Permission answering =
      permission_to_answer(authorizer_, question_of_post(caller, run, path + "/answer"), run);
  consider("approve", "/approve", demand_to_decide(run, task));
  consider("reject", "/reject", demand_to_decide(run, task));
  consider("answer", "/answer", Demand{answering, object_of(run)});
  consider("tell", "/tell");
  consider("take_over", "/tell", demand_to_take_over(run));
  consider("retry", "/retry");
  consider("cancel", "/cancel");
  return offer;
}

void add_action_routes(Router& router, Context& context) {
  const auto actions = std::make_shared<const Actions>(router, *context.services.authorizer);
  const auto add = [&](const char* pattern, const char* summary, auto show) {
    Route route;
    route.pattern = pattern;
    route.permission = Permission::kRunRead;
    route.summary = summary;
    route.body_limit = kSmallBody;
    route.asks_again = true;
    route.handler = handler(context, std::bind_front(show, std::ref(context), actions));
    router.add(std::move(route));
  };
  add("/v1/runs/{run}/actions", "List what you may do with a run", show_run_actions);
  add("/v1/runs/{run}/tasks/{task}/actions", "List what you may do with a task", show_task_actions);
}

}  // namespace ez::api
