// The pull requests of a run, their outcomes, and the webhooks of forges.
#include "api/context.h"
#include "api/run_filter.h"
#include "base/fields.h"
#include "teamwork/outcomes/figures.h"
#include "teamwork/teamwork.h"

namespace ez::api {
namespace {

using security::Permission;

Result<teamwork::Teamwork*> teamwork_of(const Context& context) {
  if (context.services.teamwork != nullptr) return context.services.teamwork;
  return Error(Code::NotLeader, "this server talks to no forge");
}

Status show_pull_requests(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace"}));
  EZ_ASSIGN(const RunId run, run_of(request));
  with_run(context, answer, run, Permission::kRunRead, [&context, answer](const Cow<core::Run>& found) {
    if (const auto team = teamwork_of(context); team.ok()) {
      (*team)->publisher().show(found, [answer](const Value& view) { answer->json(200, view); });
    } else {
      answer->problem(team.error());
    }
  });
  return {};
}

// Those that are given, as Workflow::publish has them.
Result<Value::Map> read_publish_rules(const Value& body) {
  Fields fields(body);
  Value::Map rules;
  for (const std::string_view key : {"title", "base", "remote"}) {
    if (const std::string text = fields.line(key, 200); !text.empty()) rules.emplace_back(key, text);
  }
  for (const std::string_view key : {"labels", "reviewers"}) {
    if (const auto texts = fields.lines(key, 20, 200); !texts.empty())
      rules.emplace_back(key, Value::List(texts.begin(), texts.end()));
  }
  for (const std::string_view key : {"draft", "stacked"}) {
    if (fields.flag(key, false)) rules.emplace_back(key, true);
  }
  for (const std::string_view key : {"upstream", "follow_up"}) {
    if (!fields.flag(key, true)) rules.emplace_back(key, false);
  }
  EZ_TRY(fields.done());
  return rules;
}

Status publish_ended_run(Context& context, const DeferredPtr& answer, const Cow<core::Run>& run,
                         const Value::Map& given) {
  EZ_ASSIGN(teamwork::Teamwork* const team, teamwork_of(context));
  Value rules = run->definition().publish;
  for (const auto& [key, value] : given) rules.set(key, value);
  if (run->state != core::RunState::kSucceeded) rules.set("draft", true);
  const security::Object started{run->definition().name, answer->principal()};
  if (!answer->permit(Permission::kRunStart, run->workflow->namespace_name, started).ok())
    rules.set("follow_up", false);
  if (!answer->shell().empty() && core::is_terminal(run->state)) answer->bind_to_shell(run->id);
  return team->publisher().publish_ended(run, rules, answer->principal(),
                                         [answer](const Result<Value>& view) { answer->result(200, view); });
}

Status open_pull_requests(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const RunId run, run_of(request));
  EZ_ASSIGN(const Value body, request.json_object());
  EZ_ASSIGN(const Value::Map given, read_publish_rules(body));
  with_run(context, answer, run, Permission::kWorkflowWrite,
           [&context, answer, given](const Cow<core::Run>& found) {
             if (const Status begun = publish_ended_run(context, answer, found, given); !begun.ok())
               answer->problem(begun.error());
           });
  return {};
}

bool is_asked_for(const RunFilter& filter, const core::pb::PullRecord& pull) {
  const std::int64_t ended_ms = pull.ended_ms() == 0 ? INT64_MAX - 1 : pull.ended_ms();
  return (filter.name_space == "*" || filter.name_space == pull.namespace_()) &&
         (filter.workflow.empty() || filter.workflow == pull.workflow()) &&
         (filter.started_by.empty() || filter.started_by == pull.started_by()) &&
         pull.requested_ms() >= filter.created_from_ms.value_or(0) &&
         pull.requested_ms() < filter.created_before_ms.value_or(INT64_MAX) &&
         ended_ms >= filter.finished_from_ms.value_or(0) &&
         ended_ms < filter.finished_before_ms.value_or(INT64_MAX);
}

Status list_outcomes(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace", "workflow", "started_by", "created_from", "created_before",
                             "finished_from", "finished_before"}));
  EZ_ASSIGN(const RunFilter filter, read_run_filter(request, {}));
  const std::int64_t to_ms =
      std::min(context.services.clock.now_ms(), filter.finished_before_ms.value_or(INT64_MAX));
  context.services.engine.read([&context, answer, filter, to_ms](const core::State& state) {
    render(context, answer,
           [answer, filter, to_ms, pulls = state.experience.pulls, pasts = state.experience.pasts] {
             std::map<core::Experience::ScoreKey, std::vector<teamwork::SharedPull>> repositories;
             for (const auto& [key, pull] : pulls) {
               if (is_asked_for(filter, *pull) &&
                   answer->may(Permission::kRunRead, pull->namespace_(),
                               security::Object{pull->workflow(), pull->started_by()}))
                 repositories[{pull->namespace_(), pull->repository()}].push_back(pull);
             }
             Value::List items;
             for (const auto& [key, shown] : repositories)
               items.push_back(teamwork::outcome_figures(
                   shown, pasts.contains(key) ? pasts.at(key).get() : nullptr, to_ms));
             answer->list(items, "");
           });
  });
  return {};
}

Status take_forge_webhook(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(teamwork::Teamwork* const team, teamwork_of(context));
  const auto header = [&](std::string_view name) { return request.headers.find(name).value_or(""); };
  EZ_TRY(team->take_webhook(request.parameter("forge"), header, request.body));
  answer->responder().empty(204);
  return {};
}

}  // namespace

// Publishing uses the server's token, so it takes what writing `publish` into a workflow takes.
void add_forge_routes(Router& router, Context& context) {
  add_route(router, context,
            {Method::kGet, "/v1/runs/{run}/pull-requests", Permission::kRunRead, "The pull requests of a run",
             show_pull_requests});
  add_route(router, context,
            {Method::kPost, "/v1/runs/{run}/pull-requests", Permission::kWorkflowWrite,
             "Open the pull requests of a finished run", open_pull_requests});
  add_route(router, context,
            {Method::kGet, "/v1/outcomes", Permission::kRunRead,
             "What became of pull requests, by repository", list_outcomes});
  Route webhook;
  webhook.method = Method::kPost;
  webhook.pattern = "/v1/forges/{forge}/webhook";
  webhook.summary = "Take a webhook of a forge";
  webhook.handler = handler(context, std::bind_front(take_forge_webhook, std::ref(context)));
  router.add(std::move(webhook));
}

}  // namespace ez::api
