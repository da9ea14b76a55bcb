#include "core/auction.h"
#include "core/merge_line.h"

#include "core/budget.h"
#include "core/command.pb.h"
#include "core/held_work.h"
#include "core/run_plan.h"
#include "core/selection.h"

namespace ez::core {

std::vector<std::string> with_bidder(std::vector<std::string> capabilities, const std::string& worker) {
  const std::string own = std::string(kBidderPrefix) + worker;
  const auto at = std::lower_bound(capabilities.begin(), capabilities.end(), own);
  if (at == capabilities.end() || *at != own) capabilities.insert(at, own);
  return capabilities;
}

bool is_bidder(const Agent& agent) {
  const auto at = std::lower_bound(agent.capabilities.begin(), agent.capabilities.end(), kBidderPrefix);
  return at != agent.capabilities.end() && at->starts_with(kBidderPrefix);
}

std::string bidder_name(const std::string& type, const std::string& worker) { return type + "@" + worker; }

bool is_auctioned(const Run& run, const orchestration::Task& definition) {
  return definition.auction_ms > 0 && terms_of(run).agent().empty();
}

bool may_bid(const Agent& agent, const orchestration::Task& definition) {
  const orchestration::AgentNeed& need = definition.agent;
  // Nobody knows which models a bidder asks.
  return is_bidder(agent) && need.models.empty() &&
         (need.choices.empty() || std::count(need.choices.begin(), need.choices.end(), agent.type) > 0) &&
         std::includes(agent.capabilities.begin(), agent.capabilities.end(), need.capabilities.begin(),
                       need.capabilities.end());
}

bool is_on_offer(const Task& task) { return is_unchosen(task) && task.get().selection->closes_ms() != 0; }

bool has_answered(const Agent& agent, const Task& task) {
  const auto& bids = task.get().selection->bids();
  return std::any_of(bids.begin(), bids.end(),
                     [&](const pb::Bid& bid) { return bid.worker() == agent.name; });
}

const pb::Bid* contract_of(const Task& task) {
  const auto& selection = task.get().selection;
  if (!selection || selection->agent().empty() || selection->choices().empty()) return nullptr;
  const pb::Choice& choice = *selection->choices().rbegin();
  return choice.has_contract() ? &choice.contract() : nullptr;
}

std::int64_t lease_limit_ms(const Run& run, const Task& task, bool merge) {
  const pb::Bid* contract = merge ? nullptr : contract_of(task);
  if (contract != nullptr) return contract->time_ms();
  // A candidate may have to run the check of each of its changes.
  return run.definition_of(task).lease_ms(merge) * std::max(1U, place_of(task).span());
}

bool delivers_work(const pb::ReportResult& result) {
  return result.outcome() == pb::ReportResult::SUCCEEDED ||
         (result.outcome() == pb::ReportResult::CONFLICT && holds_work(result.error_code()) &&
          !result.branch().empty());
}

pb::ReportResult settle_contract(Context& context, Run& run, Lease lease, pb::ReportResult result) {
  if (delivers_work(result) && result.commit().empty() &&
      run.tasks[lease.task].get().selection->check() == pb::CHECK_RED) {
    result.set_outcome(pb::ReportResult::FAILED);
    result.set_error_code("VERIFY_FAILED");
    result.set_error_message("nothing was changed, and the check fails on the untouched tree");
  }
  lease.metered = false;
  (void)settle_reserve(context, run, lease, delivers_work(result) ? lease.reserve_microusd : 0);
  return result;
}

void judge_contract(Context& context, const Run& run, pb::Selection& selection,
                    pb::Considered::Outcome outcome) {
  pb::Choice& choice = *selection.mutable_choices()->rbegin();
  pb::Considered& winner = *choice.mutable_agents(0);
  winner.set_outcome(outcome);
  if (outcome != pb::Considered::ACCEPTED) selection.add_refused(winner.agent());
  auto& verdicts = context.state.experience.verdicts;
  if (verdicts.size() >= kMaxExperiences) return;
  auto verdict = std::make_shared<pb::AgentVerdict>();
  verdict->set_namespace_(run.workflow->namespace_name);
  verdict->set_agent(winner.agent());
  verdict->set_accepted(outcome == pb::Considered::ACCEPTED);
  verdict->set_breached(outcome == pb::Considered::BREACHED);
  verdict->set_expected(winner.accepted());
  verdict->set_solves(winner.solves());
  verdict->set_check(selection.check());
  verdict->set_cost_microusd(choice.reserve_microusd());
  verdict->set_time_ms(choice.contract().time_ms());
  verdict->set_chance_percent(choice.contract().chance_percent());
  verdict->set_penalty_microusd(choice.penalty_microusd());
  verdicts.push_back(std::move(verdict));
}

void judge_merged_contract(Context& context, Run& run, Task& task, const pb::ReportResult& merge) {
  if (contract_of(task) == nullptr ||
      task.get().selection->choices().rbegin()->agents(0).outcome() != pb::Considered::NONE)
    return;
  if (merge.outcome() == pb::ReportResult::SUCCEEDED) {
    judge_contract(context, run, edit_selection(task), pb::Considered::ACCEPTED);
  } else if (merge.error_code() == "VERIFY_FAILED" || merge.error_code() == "GIT_FAILED") {
    judge_contract(context, run, edit_selection(task), pb::Considered::REFUSED);
  }
}

void lapse_contract(Context& context, Run& run, Task& task) {
  if (contract_of(task) == nullptr) return;
  TaskDetail& detail = task.edit();
  detail.error = {"TASK_TIMEOUT", detail.selection->agent() + " has won the task and not come for it"};
  pb::Selection& selection = edit_selection(task);
  selection.set_stage(pb::Selection::OPEN);
  judge_contract(context, run, selection, pb::Considered::BREACHED);
}

}  // namespace ez::core
