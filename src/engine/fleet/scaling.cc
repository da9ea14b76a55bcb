#include "fleet/scaling.h"

#include <algorithm>
#include <cmath>

namespace ez::fleet {
namespace {

std::int64_t divide_up(std::int64_t count, std::int64_t by) { return (count + by - 1) / by; }
std::int64_t whole_places(double places) { return std::llround(std::ceil(std::min(places, 1e9))); }
std::string in_seconds(std::int64_t ms) { return std::to_string(divide_up(ms, 1000)) + " s"; }

std::int64_t wait_target_ms(const ScalePolicy& policy) {
  return policy.target_wait_ms == 0 && policy.target_queue_depth == 0 ? 30'000 : policy.target_wait_ms;
}

// With c places the last of n tasks starts after about (n - c) / c durations.
std::int64_t places_for_wait(const Demand& demand, std::int64_t target_ms) {
  const std::int64_t left_ms = std::max({target_ms - demand.oldest_wait_ms, target_ms / 4, std::int64_t{1}});
  const std::int64_t places =
      divide_up((demand.ready + demand.running) * demand.task_ms, demand.task_ms + left_ms);
  return std::max(places, demand.oldest_wait_ms >= target_ms ? demand.running + 1 : 1);
}

void follow_rule(ScaleDecision& decision, std::string_view rule, std::int64_t workers, bool binds) {
  decision.steps.push_back({rule, workers});
  if (!binds) return;
  decision.workers = workers;
  decision.rule = rule;
}

}  // namespace

ScaleDecision decide_scale(const ScalePolicy& policy, const Demand& demand) {
  ScaleDecision decision;
  const auto at_least = [&](std::string_view rule, std::int64_t workers) {
    follow_rule(decision, rule, workers, workers > decision.workers);
  };
  const auto at_most = [&](std::string_view rule, std::int64_t workers) {
    follow_rule(decision, rule, workers, workers < decision.workers);
  };
  const auto workers_for = [&](std::int64_t places) { return divide_up(places, policy.capacity); };
  const std::int64_t urgent = whole_places(demand.deadline_places);

  follow_rule(decision, "running", workers_for(demand.running), true);
  if (policy.target_queue_depth > 0) {
    at_least("queue_depth",
             divide_up(demand.ready + demand.running, std::max(policy.target_queue_depth, policy.capacity)));
  }
  if (const std::int64_t target_ms = wait_target_ms(policy); target_ms > 0 && demand.ready > 0)
    at_least("wait", workers_for(places_for_wait(demand, target_ms)));
  // A task that cannot wait for a place needs one beside those that are taken.
  if (urgent > 0) at_least("deadline", workers_for(std::max(urgent, demand.running + demand.overdue)));
  if (demand.allowed_tasks > 0) at_most("rate_limit", workers_for(whole_places(demand.allowed_tasks)));
  at_least("minimum", policy.min_workers);
  at_most("maximum", policy.max_workers);
  decision.steady_workers = std::min(decision.workers, workers_for(demand.steady + demand.overdue));
  return decision;
}

std::string explain_rule(std::string_view rule, const ScalePolicy& policy, const Demand& demand) {
  using std::to_string;
  if (rule == "running")
    return to_string(demand.running) + " running, and a worker takes " + to_string(policy.capacity);
  if (rule == "queue_depth") {
    return to_string(demand.ready + demand.running) + " ready or running, and the target is " +
           to_string(policy.target_queue_depth) + " a worker";
  }
  if (rule == "wait") {
    return to_string(demand.ready) + " ready of about " + in_seconds(demand.task_ms) +
           " each, the oldest for " + in_seconds(demand.oldest_wait_ms) + ", should start within " +
           in_seconds(wait_target_ms(policy));
  }
  if (rule == "deadline") {
    return "runs need " + to_string(whole_places(demand.deadline_places)) +
           " at once to end their critical paths in time";
  }
  if (rule == "rate_limit")
    return "the providers' tokens a minute feed " + to_string(whole_places(demand.allowed_tasks)) +
           " at once";
  if (rule == "hold") return "so many were needed within the last " + in_seconds(policy.down_after_ms);
  return "the pool's " + std::string(rule);
}

std::int64_t RecentPeak::add(std::int64_t value, std::int64_t now_ms, std::int64_t window_ms) {
  while (!peaks_.empty() && peaks_.back().second <= value) peaks_.pop_back();
  peaks_.emplace_back(now_ms, value);
  while (peaks_.front().first < now_ms - window_ms) peaks_.pop_front();
  return peaks_.front().second;
}

ScaleDecision Scaler::decide(const ScalePolicy& policy, const Demand& demand, std::int64_t now_ms) {
  ScaleDecision decision = decide_scale(policy, demand);
  const std::int64_t held =
      std::min(workers_.add(decision.workers, now_ms, policy.down_after_ms), policy.max_workers);
  if (held > decision.workers) follow_rule(decision, "hold", held, true);
  decision.steady_workers =
      std::min(steady_.add(decision.steady_workers, now_ms, policy.down_after_ms), decision.workers);
  return decision;
}

Resources size_worker(const std::deque<Resources>& attempts, std::int64_t capacity) {
  constexpr std::int64_t kLeastAttempts = 5;
  constexpr Resources kOwn{128, 50};  // of the worker itself; also the steps in which the answer moves
  const std::int64_t count = std::ssize(attempts);
  if (count < kLeastAttempts) return {};
  // Too little memory kills and too little CPU only slows: the peak of the one, the mean of the other.
  std::int64_t peak_mb = 0;
  std::int64_t millicores = 0;
  for (const Resources& used : attempts) {
    peak_mb = std::max(peak_mb, used.memory_mb);
    millicores += used.millicores;
  }
  const auto with_margin = [&](std::int64_t used, std::int64_t step) {
    return (divide_up(used * capacity * 6 / 5, step) + 1) * step;
  };
  return {with_margin(peak_mb, kOwn.memory_mb), with_margin(millicores / count, kOwn.millicores)};
}

}  // namespace ez::fleet
