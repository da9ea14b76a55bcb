// Agents: register, list, show, remove, heartbeat.
#include "api/context.h"
#include "api/kept_answers.h"
#include "api/long_poll.h"
#include "api/own_worker.h"
#include "api/pauses.h"
#include "api/selection.h"
#include "base/fields.h"
#include "base/json.h"
#include "config/subscriptions.h"
#include "core/subscription.h"
#include "core/view.h"
#include "healing/healer.h"
#include "http/json_body.h"
#include "models/gateway/gateway.h"

namespace ez::api {
namespace {

using security::Permission;

constexpr std::size_t kMaxCapabilities = 64;
constexpr std::int64_t kMaxCapacity = 1'024;

void read_subscription(Fields& fields, core::pb::RegisterAgent& agent) {
  const std::int64_t agents =
      fields.number("subscription_agents", config::kUsualSubscriptionAgents, 1, kMaxCapacity);
  const auto shared_with = fields.lines("shared_with", config::kMaxSharedWith, config::kMaxSharedWithBytes);
  if (const Status valid = config::check_shared_with(shared_with); !valid.ok()) fields.fail(valid.error());
  if (!fields.flag("own_account", false)) return;
  agent.set_subscription_agents(static_cast<std::uint32_t>(agents));
  for (const std::string& other : shared_with) agent.add_shared_with(other);
}

Status register_agent(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  core::pb::Command command;
  core::pb::RegisterAgent& agent = *command.mutable_register_agent();
  agent.set_name(fields.need_line("name", 128));
  agent.set_type(fields.need_line("type", 63));
  if (agent.type() == "merge") fields.fail("type", "the word merge is reserved");
  for (std::string& capability : fields.lines("capabilities", kMaxCapabilities, 63)) {
    agent.add_capabilities(std::move(capability));
  }
  for (const Value& fence : fields.list("leases", kMaxCapacity)) {
    if (!fence.is_int() || fence.as_int() < 1) return Error(Code::RequestInvalid, "leases: must be fences");
    agent.add_keep_fences(static_cast<std::uint64_t>(fence.as_int()));
  }
  agent.set_capacity(static_cast<std::uint32_t>(fields.number("capacity", 1, 1, kMaxCapacity)));
  agent.set_merges(fields.flag("merges", false));
  agent.set_metered(fields.flag("metered", false));
  read_subscription(fields, agent);
  read_offers(context, fields, agent);
  agent.set_principal(answer->principal());
  EZ_TRY(fields.done());
  WorkerClaim claim{.name = agent.name(), .type = agent.type()};
  for (const std::uint64_t fence : agent.keep_fences()) claim.leases.push_back(Fence{fence});
  as_own_worker(context, answer, claim, [&context, answer, command, kept = claim.leases] {
    for (const Fence fence : kept) context.kept_answers->orphan(fence);
    propose(context, answer, command, [answer](const core::Reply& reply) {
      const std::string id = to_text(reply.agent);
      answer->responder().header("Location", "/v1/agents/" + id);
      answer->json(201, Value(Value::Map{{"agent", Value(id)}, {"heartbeat_ms", Value(kHeartbeatMs)}}));
    });
  });
  return {};
}

// Where a key comes from and goes to is told only to the worker's owner.
std::string account_of_worker(const Context& context, const core::Agent& agent, bool is_owner) {
  if (agent.subscription_agents != 0)
    return "the sign-in of " + agent.principal + " at the worker " + agent.name;
  if (agent.offers.empty() || context.services.gateway == nullptr) return "";
  if (!is_owner) return "a key of the server";
  return context.services.gateway->config_of(agent.name)->account_text(agent.offers.front()->model());
}

Value view_of(const Context& context, const core::Agent& agent, const core::PauseBoard& board,
              const Deferred& answer) {
  Value view = core::agent_view(agent);
  view.set("serves_caller", core::may_serve(agent, core::Requester{answer.principal(), answer.name_space()}));
  view.set("serves_issues", core::may_serve(agent, core::Requester{"", answer.name_space(), true}));
  view.set("of_caller", agent.principal == answer.principal());
  view.set("account", account_of_worker(context, agent, agent.principal == answer.principal()));
  view.set("model", agent.offers.empty() ? "" : agent.offers.front()->model());
  view.set("state", Value(agent.running == 0 ? "idle" : agent.running < agent.capacity ? "working" : "full"));
  view.set("held_by", pause_view(board, core::PauseKind::kAgentType, "", agent.type));
  return view;
}

Status list_agents(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace", "type", "limit", "cursor"}));
  EZ_ASSIGN(const std::size_t limit, list_limit(request));
  EZ_ASSIGN(const std::vector<std::uint64_t> cursor, read_cursor('a', request, 1));
  std::string type;
  if (const std::string* given = request.query.find("type")) type = *given;
  const AgentId after{cursor.empty() ? 0 : cursor[0]};
  context.services.engine.read([&context, answer, limit, after, type](const core::State& state) {
    std::vector<core::Agent> page;
    for (auto at = state.agents.upper_bound(after); at != state.agents.end() && page.size() <= limit; ++at) {
      if (type.empty() || at->second.type == type) page.push_back(at->second);
    }
    render(context, answer, [&context, answer, limit, page, board = state.pause_board] {
      Value::List items;
      for (std::size_t i = 0; i < std::min(limit, page.size()); ++i)
        items.push_back(view_of(context, page[i], board, *answer));
      answer->list(items, page.size() > limit ? make_cursor('a', {page[limit - 1].id.value}) : "");
    });
  });
  return {};
}

Status show_agent(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const AgentId id, agent_of(request));
  context.services.engine.read([&context, answer, id](const core::State& state) {
    const auto found = state.agents.find(id);
    if (found == state.agents.end())
      return answer->problem(Error(Code::AgentNotFound, "no agent " + to_text(id)));
    answer->json(200, view_of(context, found->second, state.pause_board, *answer));
  });
  return {};
}

Status remove_agent(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace", "reason"}));
  EZ_ASSIGN(const AgentId id, agent_of(request));
  core::pb::Command command;
  command.mutable_remove_agent()->set_agent(id.value);
  const std::string* reason = request.query.find("reason");
  command.mutable_remove_agent()->set_reason(reason == nullptr ? "removed by " + answer->principal()
                                                               : reason->substr(0, kMaxCommentBytes));
  as_own_worker(context, answer, {id}, [&context, answer, command] {
    propose(context, answer, command, [answer](const core::Reply&) { answer->responder().empty(204); });
  });
  return {};
}

void take_heartbeat(Context& context, const DeferredPtr& answer, AgentId id,
                    const protocol::HeartbeatRequest& beat) {
  if (auto* healer = context.services.healer) healer->heard(id, beat.wait_ms, true, {});
  const auto poll = std::make_shared<LongPoll>(context);
  answer->responder().on_disconnect(poll->abandoner());
  // First whether it is known: an agent that was removed must register again, not wait.
  context.services.engine.read([&context, answer, id, beat, poll](const core::State& state) {
    if (!state.agents.contains(id)) {
      (void)poll->answered();
      answer->problem(Error(Code::AgentNotFound, "no agent " + to_text(id)));
      return;
    }
    poll->begin(
        context.services.engine.heartbeat(
            id, beat.leases, beat.wait_ms > 0,
            [answer, poll](const engine::HeartbeatAnswer& said) {
              if (!poll->answered()) return;
              answer->json(200, to_json(protocol::HeartbeatReply{cancels_of(said.cancel), said.unknown}));
            }),
        std::chrono::milliseconds(beat.wait_ms));
  });
}

Status heartbeat(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const AgentId id, agent_of(request));
  EZ_ASSIGN(const std::string_view body, http::json_body(request));
  EZ_ASSIGN(const protocol::HeartbeatRequest beat, protocol::parse_heartbeat_request(body));
  as_own_worker(context, answer, {id},
                [&context, answer, id, beat] { take_heartbeat(context, answer, id, beat); });
  return {};
}

}  // namespace

void add_agent_routes(Router& router, Context& context) {
  constexpr std::uint64_t kHeartbeatBody = 256 * 1024;
  const EndpointSpec endpoints[] = {
      {Method::kPost, "/v1/agents", Permission::kAgentRegister, "Register an agent", register_agent},
      {Method::kGet, "/v1/agents", Permission::kAgentRead, "List agents", list_agents},
      {Method::kGet, "/v1/agents/{agent}", Permission::kAgentRead, "Show an agent", show_agent},
      {Method::kDelete, "/v1/agents/{agent}", Permission::kAgentRegister, "Remove an agent", remove_agent},
      {Method::kPost, "/v1/agents/{agent}/heartbeat", Permission::kAgentWork,
       "Keep leases alive and learn what to stop", heartbeat, kHeartbeatBody}};
  add_endpoints(router, context, endpoints);
}

}  // namespace ez::api
