#include "config/text.h"
#include "core/auction.h"
#include "core/budget.h"
#include "core/commands/command.h"
#include "core/selection.h"

namespace ez::core {
namespace {

constexpr std::int64_t kMaxBidMs = 365LL * 24 * 3'600'000;

Status check_bid_terms(const pb::Bid& bid, const orchestration::Task& definition) {
  if (bid.declined()) return {};
  const std::int64_t price = definition.budget_microusd.value_or(config::kMaxMoneyMicrousd);
  const std::int64_t time_ms = definition.lease_ms(false) == 0 ? kMaxBidMs : definition.lease_ms(false);
  if (bid.price_microusd() < 0 || bid.price_microusd() > price)
    return Error(Code::RequestInvalid, "price_microusd: the task may cost " + dollars(price) + " at most");
  if (bid.time_ms() < 1 || bid.time_ms() > time_ms)
    return Error(Code::RequestInvalid,
                 "time_ms: the task may take " + std::to_string(time_ms) + " ms at most");
  return {};
}

}  // namespace

Status apply_place_bid(Context& context, const pb::PlaceBid& command) {
  State& state = context.state;
  const auto found = state.agents.find(AgentId{command.agent()});
  if (found == state.agents.end())
    return Error(Code::AgentNotFound, "no agent " + to_text(AgentId{command.agent()}));
  const Agent& agent = found->second;
  const Run* run = state.find_run(RunId{command.run()});
  const std::uint32_t index = run == nullptr ? UINT32_MAX : run->find(command.task());
  if (index == UINT32_MAX || !is_on_offer(run->tasks[index]) ||
      !may_bid(agent, run->definition_of(run->tasks[index])))
    return Error(Code::WrongState, "that task is not on offer to " + agent.name, "Ask for offers again.");
  const Task& task = run->tasks[index];
  EZ_TRY(check_bid_terms(command.bid(), run->definition_of(task)));
  if (task.get().selection->bids_size() >= kMaxBids && !has_answered(agent, task))
    return Error(Code::WrongState, "the task has " + std::to_string(kMaxBids) + " bids already",
                 "Ask for offers again.");
  auto& bids = *edit_selection(state.write_run(run->id)->tasks.write(index)).mutable_bids();
  const auto earlier =
      std::find_if(bids.begin(), bids.end(), [&](const pb::Bid& one) { return one.worker() == agent.name; });
  pb::Bid& bid = earlier == bids.end() ? *bids.Add() : *earlier;
  bid = command.bid();
  bid.set_type(agent.type);
  bid.set_worker(agent.name);
  return {};
}

}  // namespace ez::core
