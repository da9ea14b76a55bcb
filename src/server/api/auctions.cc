// Auctions as workers see them: the tasks on offer, and bids.
#include "api/context.h"
#include "api/own_worker.h"
#include "base/fields.h"
#include "base/shortened.h"
#include "core/auction.h"
#include "core/variables.h"
#include "engine/selection/scorebook.h"
#include "protocol/worker_calls.h"

namespace ez::api {
namespace {

constexpr std::size_t kOffersOfAnswer = 32;
constexpr std::size_t kTasksSeenForOffers = 2'000;  // the most urgent ones
constexpr std::size_t kMaxOfferedText = 32 * 1024;
constexpr std::chrono::milliseconds kOfferLook{250};

Value offer_view(const core::Run& run, const core::Task& task) {
  const orchestration::Task& definition = run.definition_of(task);
  const auto rendered = [&](const std::optional<Template>& text, Template::Quoting quoting) {
    if (!text) return Value();
    const auto out = core::render(run, &task, *text, quoting);
    return Value(shortened(out.ok() ? *out : text->source(), kMaxOfferedText));
  };
  const std::int64_t worth = definition.worth_microusd;
  return Value::Map{
      {"run", to_text(run.id)},
      {"task", run.key_of(task)},
      {"namespace", run.workflow->namespace_name},
      {"workflow", run.definition().name},
      {"prompt", rendered(definition.prompt, Template::Quoting::kPlain)},
      {"verify", rendered(definition.verify, Template::Quoting::kShell)},
      {"workspace", orchestration::to_text(definition.workspace)},
      {"worth_microusd", worth != 0 ? worth : engine::to_microusd(engine::selection::kDefaultWorthUsd)},
      {"max_price_microusd", definition.budget_microusd ? Value(*definition.budget_microusd) : Value()},
      {"max_time_ms", definition.lease_ms(false) != 0 ? Value(definition.lease_ms(false)) : Value()},
      {"penalty_permille", std::int64_t{definition.penalty_permille}},
      {"closes_at", format_time(task.get().selection->closes_ms())}};
}

using OfferedTasks = std::vector<std::pair<Cow<core::Run>, std::uint32_t>>;

OfferedTasks offered_to(const core::State& state, const core::Agent& agent) {
  OfferedTasks offered;
  std::size_t seen = 0;
  for (const core::ReadyKey& key : state.unchosen) {
    if (++seen > kTasksSeenForOffers || offered.size() == kOffersOfAnswer) break;
    const core::Run& run = *state.find_run(key.run);
    const core::Task& task = run.tasks[key.task];
    if (core::is_on_offer(task) && task.get().selection->bids_size() < core::kMaxBids &&
        core::may_bid(agent, run.definition_of(task)) && !core::has_answered(agent, task))
      offered.emplace_back(state.share_run(key.run), key.task);
  }
  return offered;
}

// `seen`: the leader's last decision at the look before; only another one puts tasks on offer.
void await_offers(Context& context, const DeferredPtr& answer, AgentId id, std::int64_t until_us,
                  std::optional<std::uint64_t> seen) {
  context.services.engine.read([&context, answer, id, until_us, seen](const core::State& state) {
    const auto agent = state.agents.find(id);
    if (agent == state.agents.end() || !core::is_bidder(agent->second))
      return answer->problem(Error(Code::AgentNotFound, "no agent " + to_text(id) + " that bids",
                                   "Register with `bids: true`."));
    const std::uint64_t revision = state.experience.revision;
    const OfferedTasks offered = seen == revision ? OfferedTasks() : offered_to(state, agent->second);
    const auto again = [&context, answer, id, until_us, revision] {
      await_offers(context, answer, id, until_us, revision);
    };
    if (offered.empty() && context.services.clock.monotonic_us() < until_us &&
        context.timers.after(kOfferLook, again) != 0)
      return;
    render(context, answer, [answer, offered] {
      Value::List items;
      for (const auto& [run, index] : offered) items.push_back(offer_view(*run, run->tasks[index]));
      answer->list(items, "");
    });
  });
}

Status list_offers(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace", "wait_ms"}));
  EZ_ASSIGN(const AgentId id, agent_of(request));
  EZ_ASSIGN(const std::int64_t wait_ms, request.query.number("wait_ms", 0, 0, protocol::kMaxWaitMs));
  as_own_worker(context, answer, {id}, [&context, answer, id, wait_ms] {
    await_offers(context, answer, id, context.services.clock.monotonic_us() + wait_ms * 1000, std::nullopt);
  });
  return {};
}

Status place_bid(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const AgentId id, agent_of(request));
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  core::pb::Command command;
  core::pb::PlaceBid& place = *command.mutable_place_bid();
  const auto run = parse_run_id(fields.need_line("run", 32));
  if (!run) fields.fail("run", "must be the id of a run, such as r12");
  place.set_task(fields.need_line("task", 200));
  core::pb::Bid& bid = *place.mutable_bid();
  bid.set_declined(fields.flag("decline", false));
  if (!bid.declined()) {
    bid.set_price_microusd(fields.need_number("price_microusd", 0, INT64_MAX));
    bid.set_time_ms(fields.need_number("time_ms", 1, INT64_MAX));
    bid.set_chance_percent(static_cast<std::uint32_t>(fields.need_number("chance_percent", 1, 100)));
  }
  EZ_TRY(fields.done());
  place.set_run(run->value);
  place.set_agent(id.value);
  as_own_worker(context, answer, {id}, [&context, answer, command] {
    propose(context, answer, command, [answer](const core::Reply&) { answer->responder().empty(204); });
  });
  return {};
}

}  // namespace

void add_auction_routes(Router& router, Context& context) {
  add_route(router, context,
            {Method::kGet, "/v1/agents/{agent}/offers", security::Permission::kAgentWork,
             "List the tasks that an agent may bid for", list_offers});
  add_route(router, context,
            {Method::kPost, "/v1/agents/{agent}/bids", security::Permission::kAgentWork,
             "Bid for a task, or decline it", place_bid});
}

}  // namespace ez::api
