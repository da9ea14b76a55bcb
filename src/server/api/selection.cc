#include "api/selection.h"

#include "config/text.h"
#include "core/auction.h"
#include "core/outcomes.h"
#include "engine/selection/fleet.h"
#include "engine/selection/reports.h"
#include "engine/selection/scorebook.h"
#include "models/gateway/gateway.h"
#include "models/ratings.h"
#include "telemetry/log.h"

namespace ez::api {
namespace {

Result<std::string> namespace_of_scores(const Request& request) {
  EZ_TRY(request.query.only({"namespace"}));
  std::string name_space(request.name_space());
  if (name_space == "*")
    return Error(Code::RequestInvalid, "namespace: each has scores of its own; name one");
  return name_space;
}

void answer_scores(Context& context, const DeferredPtr& answer, const std::string& name_space) {
  context.services.engine.read([answer, name_space](const core::State& state) {
    answer->list(engine::scores_view(state, name_space), "");
  });
}

Status list_scores(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const std::string name_space, namespace_of_scores(request));
  answer_scores(context, answer, name_space);
  return {};
}

Result<core::pb::Command> read_starting_scores(const Value& body, const std::string& name_space) {
  constexpr std::size_t kMaxCompared = 64;
  constexpr std::int64_t kMaxTasks = 1'000'000;
  constexpr std::int64_t kLongestMs = 365LL * 24 * 3'600'000;
  Fields fields(body);
  const std::string id = fields.need_line("id", 200);
  const Value::List& results = fields.list("agents", kMaxCompared);
  if (results.empty()) fields.fail("agents", "needs at least one result");
  EZ_TRY(fields.done());
  core::pb::Command command;
  core::pb::SelectAgents& facts = core::facts_of(command);
  for (const Value& result : results) {
    Fields one(result, "agents[" + std::to_string(facts.starts_size()) + "].");
    core::pb::StartingScore& start = *facts.add_starts();
    start.set_namespace_(name_space);
    start.set_comparison(id);
    start.set_agent(one.need_line("agent", 200));
    if (!orchestration::is_agent_choice(start.agent()))
      one.fail("agent", "must be a type that takes prompts, or type/model");
    start.set_tasks(static_cast<std::uint32_t>(one.need_number("tasks", 1, kMaxTasks)));
    start.set_solved(static_cast<std::uint32_t>(one.need_number("solved", 0, start.tasks())));
    start.set_cost_microusd(one.number("cost_microusd", -1, 0, config::kMaxMoneyMicrousd));
    start.set_time_ms(one.number("time_ms", -1, 0, kLongestMs));
    EZ_TRY(one.done());
  }
  return command;
}

Status resolve_compared_agents(const core::State& state, core::pb::SelectAgents& facts) {
  engine::Fleet fleet(state, state.now_ms);
  std::set<std::string> seen;
  for (core::pb::StartingScore& start : *facts.mutable_starts()) {
    const engine::AgentOption option = fleet.option(start.agent());
    if (option.crew->places == 0)
      return Error(Code::RequestInvalid, "agents: no worker serves " + start.agent());
    if (!seen.insert(option.agent).second)
      return Error(Code::RequestInvalid, "agents: " + option.agent + " is there twice");
    start.set_agent(option.agent);
    *start.mutable_offer() = *option.offer;
  }
  return {};
}

Status set_starting_scores(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const std::string name_space, namespace_of_scores(request));
  EZ_ASSIGN(const Value body, request.json_object());
  EZ_ASSIGN(core::pb::Command command, read_starting_scores(body, name_space));
  context.services.engine.read([&context, answer, name_space, command](const core::State& state) mutable {
    if (const Status known = resolve_compared_agents(state, *command.mutable_select_agents()); !known.ok())
      return answer->problem(known.error());
    propose(context, answer, std::move(command), [&context, answer, name_space](const core::Reply&) {
      answer_scores(context, answer, name_space);
    });
  });
  return {};
}

Status show_forecast(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace"}));
  EZ_ASSIGN(const RunId run, run_of(request));
  with_run(context, answer, run, security::Permission::kRunRead,
           [&context, answer](const Cow<core::Run>& found) {
             context.services.engine.read([&context, answer, found](const core::State& state) {
               const std::int64_t now_ms = std::max(context.services.clock.now_ms(), state.now_ms);
               render(context, answer, [answer, forecast = engine::RunForecast(state, *found, now_ms)] {
                 answer->json(200, forecast.view());
               });
             });
           });
  return {};
}

struct ServedModel {
  models::Target target;
  std::int64_t input_price = 0;
};

Result<ServedModel> served_model(const models::ModelsConfig& config, const std::string& type,
                                 const std::string& model) {
  EZ_TRY(config.allow(type, {}, model));
  EZ_ASSIGN(const std::vector<models::Target> targets, config.resolve(model));
  const models::Provider& provider = *config.find(targets[0].provider);
  if (provider.free) return ServedModel{targets[0]};
  EZ_ASSIGN(const models::Price price, config.price_of(provider, targets[0].model));
  return ServedModel{targets[0], price.rates.input};
}

void read_bidding(Fields& fields, bool has_models, core::pb::RegisterAgent& agent) {
  for (const std::string& capability : agent.capabilities()) {
    if (capability.starts_with(core::kBidderPrefix))
      fields.fail("capabilities", "bidder:… is given by `bids: true`");
  }
  if (!fields.flag("bids", false)) return;
  if (has_models) fields.fail("bids", "a worker either bids or offers `models`");
  if (!orchestration::is_agent_choice(agent.type()) ||
      (agent.type() + agent.name()).find('/') != std::string::npos)
    fields.fail("bids", "needs a type that takes prompts, and no / in type and name");
  agent.add_capabilities(std::string(core::kBidderPrefix) + agent.name());
}

}  // namespace

void read_run_terms(Fields& fields, core::pb::StartRun& start) {
  if (const std::string name = fields.line("optimizer", 63); !name.empty()) {
    if (name != orchestration::kOptimizer) fields.fail("optimizer", "must be ml-agent-selector");
    start.mutable_terms()->set_optimizer(true);
  }
  if (const std::string agent = fields.line("agent", 200); !agent.empty()) {
    if (!orchestration::is_agent_choice(agent))
      fields.fail("agent", "must be a type that takes prompts, or type/model");
    start.mutable_terms()->set_agent(agent);
  }
  read_run_limits(fields, start);
}

void read_run_limits(Fields& fields, core::pb::StartRun& start) {
  if (const Value given = fields.any("cost_budget"); !given.is_null()) {
    const double usd = given.is_int()      ? static_cast<double>(given.as_int())
                       : given.is_double() ? given.as_double()
                                           : 0;
    if (engine::to_microusd(usd) <= 0 || usd > engine::to_usd(config::kMaxMoneyMicrousd))
      fields.fail("cost_budget", "must be a number of dollars above zero, a billion at most");
    start.mutable_terms()->set_budget_microusd(engine::to_microusd(usd));
  }
  if (const std::string given = fields.line("deadline", 63); !given.empty()) {
    start.mutable_terms()->set_deadline_ms(config::parse_duration_ms(given).value_or(0));
    if (start.terms().deadline_ms() <= 0) fields.fail("deadline", "must be a time such as 90m or 24h");
  }
}

bool raises_budget(const core::pb::StartRun& start, const orchestration::Workflow& workflow) {
  return (workflow.budget_microusd != 0 && start.terms().budget_microusd() > workflow.budget_microusd) ||
         (workflow.deadline_ms != 0 && start.terms().deadline_ms() > workflow.deadline_ms);
}

void read_offers(const Context& context, Fields& fields, core::pb::RegisterAgent& agent) {
  const std::vector<std::string> names = fields.lines("models", core::kMaxOffers, 200);
  const bool own_account = agent.subscription_agents() != 0;
  read_bidding(fields, !names.empty(), agent);
  const models::Gateway* gateway = context.services.gateway;
  if (names.empty() || (!own_account && gateway == nullptr)) return;
  constexpr auto kUnknownPercent = static_cast<std::int64_t>(100 * engine::selection::kUnknownSolves);
  const auto ratings = models::Ratings::load(context.services.data_dir);
  if (!ratings.ok())
    EZ_LOG(kError, "api", "only the built-in ratings count", {"error", ratings.error().to_string()});
  for (const std::string& name : names) {
    const Result<ServedModel> served =
        own_account ? ServedModel{{"account", name}}
                    : served_model(*gateway->config_of(agent.name()), agent.type(), name);
    if (name.empty() || !served.ok()) continue;
    const models::Rating rating =
        (ratings.ok() ? *ratings : models::Ratings::builtin()).of(served->target.model, kUnknownPercent);
    const double by_price = engine::selection::kCostByListPrice * engine::to_usd(served->input_price);
    core::pb::ModelOffer& offer = *agent.add_offers();
    offer.set_model(name);
    offer.set_version(served->target.provider + "/" + served->target.model + "@" +
                      std::to_string(served->input_price));
    offer.set_solves_percent(static_cast<std::uint32_t>(rating.solves_percent));
    offer.set_cost_microusd(rating.cost_microusd >= 0 ? rating.cost_microusd : engine::to_microusd(by_price));
  }
}

void add_selection_routes(Router& router, Context& context) {
  add_route(router, context,
            {Method::kGet, "/v1/scores", security::Permission::kRunRead,
             "What a namespace has learned about agents", list_scores});
  add_route(router, context,
            {Method::kPost, "/v1/scores", security::Permission::kWorkflowWrite,
             "Set starting ratings from a comparison", set_starting_scores});
  add_route(router, context,
            {Method::kGet, "/v1/runs/{run}/forecast", security::Permission::kRunRead,
             "What a run will cost and how long it will take", show_forecast});
}

}  // namespace ez::api
