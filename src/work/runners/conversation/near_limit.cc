#include "runners/conversation/near_limit.h"

#include <algorithm>
#include <vector>

#include "prompts/prompts.h"

namespace ez::agents {
namespace {

// The money that is spare leaves room for one more call besides: the answer.
constexpr std::int64_t kTurnsToHandIn = 2;
constexpr std::size_t kWatchedTurns = 5;
constexpr std::chrono::milliseconds kTimeToHandIn = std::chrono::minutes(5);

bool is_short_of_time(std::optional<std::chrono::milliseconds> left,
                      std::optional<std::chrono::milliseconds> at_first) {
  return left && at_first && *left < std::min(kTimeToHandIn, *at_first / 5);
}

std::string limit_noun(Limit limit) {
  return limit == Limit::kBudget ? "budget" : limit == Limit::kTurns ? "limit of turns" : "time";
}

}  // namespace

std::optional<Limit> LimitWatch::near(const Headroom& left) {
  if (!first_) first_ = left;
  if (left.microusd && is_short_of_money(*left.microusd)) return Limit::kBudget;
  if (is_short_of_time(left.deadline, first_->deadline)) return Limit::kDeadline;
  if (is_short_of_time(left.time, first_->time)) return Limit::kTime;
  return std::nullopt;
}

// By the median, and not by one turn alone: the first call and a large read cost many usual turns.
bool LimitWatch::is_short_of_money(std::int64_t microusd) {
  if (last_microusd_ && microusd < *last_microusd_) turn_costs_.push_back(*last_microusd_ - microusd);
  last_microusd_ = microusd;
  if (turn_costs_.size() > kWatchedTurns) turn_costs_.pop_front();
  if (turn_costs_.size() < 2) return false;
  std::vector<std::int64_t> costs(turn_costs_.begin(), turn_costs_.end());
  std::ranges::sort(costs);
  return microusd / kTurnsToHandIn < costs[(costs.size() - 1) / 2];
}

std::string hand_in_prompt(Limit limit, bool reviews) {
  const std::string noun = limit_noun(limit);
  return reviews ? prompts::text("team/prober-hand-in", {{"limit", noun}})
                 : prompts::text("agent/hand-in", {{"limit", noun}});
}

Error limit_error(Limit limit, const std::string& last_words) {
  const Code code = limit == Limit::kBudget  ? Code::BudgetExceeded
                    : limit == Limit::kTurns ? Code::AgentTurnLimit
                                             : Code::CommandTimeout;
  return Error(code, "the " + limit_noun(limit) + " is nearly used up" +
                         (last_words.empty() ? "" : ", and the agent has handed in: " + last_words));
}

}  // namespace ez::agents
