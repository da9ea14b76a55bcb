// The choices of a task as people and programs see them; see selection.h.
#include "base/json.h"
#include "core/auction.h"
#include "core/outcomes.h"
#include "core/selection.h"
#include "core/selection.pb.h"
#include "orchestration/selection/policy.h"

namespace ez::core {
namespace {

// An imported record may hold any number.
Value chance_view(double chance) {
  return chance >= 0 && chance <= 1 ? Value(static_cast<std::int64_t>(chance * 200 + 1) / 2) : Value();
}

Value word_view(int number, std::initializer_list<std::string_view> from_one) {
  return number < 1 || number > static_cast<int>(from_one.size()) ? Value() : from_one.begin()[number - 1];
}

Value bid_view(const pb::Bid& bid) {
  return Value::Map{{"agent", bidder_name(bid.type(), bid.worker())},
                    {"price_microusd", bid.price_microusd()},
                    {"time_ms", bid.time_ms()},
                    {"chance_percent", std::int64_t{bid.chance_percent()}}};
}

Value choice_view(const pb::Choice& choice) {
  Value::List agents;
  for (const pb::Considered& one : choice.agents()) {
    const bool chosen = agents.size() < choice.starters();
    agents.emplace_back(Value::Map{
        {"agent", one.agent()},
        {"chosen", chosen},
        {"solves_percent", chance_view(one.solves())},
        {"accepted_percent", chance_view(one.accepted())},
        {"confidence_percent", chance_view(one.confidence())},
        {"cost_microusd", one.cost_microusd()},
        {"time_ms", one.time_ms()},
        {"index_microusd", one.index_microusd()},
        {"standing", one.standing()},
        {"outcome", word_view(one.outcome(), {"accepted", "refused", "unavailable", "breached"})}});
  }
  Value view =
      Value::Map{{"attempt", choice.starters() == 0 ? Value() : Value(std::int64_t{choice.attempt()})},
                 {"reason", choice.reason()},
                 {"reserve_microusd", choice.reserve_microusd()},
                 {"spent_microusd", choice.spent_microusd()},
                 {"agents", std::move(agents)}};
  if (choice.has_trust()) {
    view.set("trust", Value::Map{{"accepts_wrong_percent", chance_view(choice.trust().accepts_wrong())},
                                 {"assumed_percent", chance_view(choice.trust().assumed())},
                                 {"pull_requests", choice.trust().pull_requests()}});
  }
  if (choice.has_contract()) {
    Value contract = bid_view(choice.contract());
    contract.set("payment_microusd", choice.reserve_microusd());
    contract.set("penalty_microusd", choice.penalty_microusd());
    view.set("contract", std::move(contract));
  }
  return view;
}

std::string check_before_text(pb::CheckBefore check, const pb::CheckEstimate& estimate) {
  if (estimate.assumed() >= orchestration::selection::kAuthorsCheck.accepts_wrong)
    return "Its agent writes the deciding tests itself, so they are hardly trusted; `check: write` has "
           "another agent write them.";
  switch (check) {
    case pb::CHECK_RED:
      return "Its check fails without the work, so it is trusted.";
    case pb::CHECK_GREEN:
      return "Its check passes on the untouched tree, so it does not test what is asked and is trusted less; "
             "`check: write` has a failing test written first.";
    case pb::CHECK_NONE:
      return "It has no check, so any result is accepted; `check: write` has a failing test written first.";
    default:
      return "Its check could not be run on the untouched tree, so it is trusted less.";
  }
}

}  // namespace

std::string selection_text(const pb::Selection& selection) {
  if (selection.stage() == pb::Selection::BASELINE) return "Its check is run on the untouched tree first.";
  if (selection.choices().empty() && selection.closes_ms() != 0)
    return "It is on offer; answers of bidders so far: " + std::to_string(selection.bids_size()) + ".";
  if (selection.choices().empty()) return "No agent has been chosen.";
  const pb::Choice& choice = *selection.choices().rbegin();
  return "The choice: " + choice.reason() + ". " + check_before_text(selection.check(), choice.trust()) +
         (choice.trust().pull_requests() > 0 ? " " + estimate_text(choice.trust()) : "");
}

std::string estimate_text(const pb::CheckEstimate& estimate) {
  const auto percent = [](double chance) { return to_json(chance_view(chance)) + " %"; };
  return "After " + std::to_string(estimate.pull_requests()) +
         (estimate.pull_requests() == 1 ? " pull request" : " pull requests") +
         ", the check is estimated to accept " + percent(estimate.accepts_wrong()) + " of wrong work (" +
         percent(estimate.assumed()) + " at first).";
}

Value selection_view(const pb::Selection& selection) {
  Value::List choices;
  for (const pb::Choice& choice : selection.choices()) choices.push_back(choice_view(choice));
  Value view = Value::Map{{"agent", selection.agent().empty() ? Value() : Value(selection.agent())},
                          {"check", word_view(selection.check(), {"red", "green", "unknown", "none"})},
                          {"text", selection_text(selection)},
                          {"choices", std::move(choices)}};
  if (selection.closes_ms() == 0) return view;
  Value::List bids;
  for (const pb::Bid& bid : selection.bids()) {
    if (!bid.declined() && !selection.agent().empty())
      bids.push_back(bid_view(bid));  // sealed until the award
  }
  view.set("bids", std::move(bids));
  return view;
}

}  // namespace ez::core
