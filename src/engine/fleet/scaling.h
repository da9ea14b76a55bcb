// How many workers a pool should have (docs/operate/scaling.md). Pure: time is an argument, in monotonic
// milliseconds, here and in the whole module.
#pragma once

#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace ez::fleet {

inline constexpr std::int64_t kMaxPoolWorkers = 2'000;
inline constexpr std::int64_t kMaxWorkerCapacity = 1'024;
inline constexpr std::int64_t kMaxQueueDepth = 1'000'000;
inline constexpr std::int64_t kDayMs = 86'400'000;
// The capability of workers that are not on spot capacity.
inline constexpr std::string_view kSteady = "steady";

struct ScalePolicy {
  std::int64_t min_workers = 0;
  std::int64_t max_workers = 10;
  std::int64_t capacity = 1;            // tasks at once of one worker
  std::int64_t target_queue_depth = 0;  // ready and running tasks for one worker; 0: no such target
  std::int64_t target_wait_ms = 0;      // 0: none, or 30 s when there is no target at all
  std::int64_t down_after_ms = 300'000;
};

struct Demand {
  std::int64_t ready = 0;
  std::int64_t running = 0;
  std::int64_t steady = 0;  // of both: those that must not run on spot capacity
  std::int64_t oldest_wait_ms = 0;
  std::int64_t task_ms = 60'000;
  double deadline_places = 0;  // that ready tasks need for their runs to end in time
  std::int64_t overdue = 0;    // ready tasks that have to start now for that
  double allowed_tasks = 0;    // at once, by the providers' tokens a minute; 0: no limit is known
};

struct ScaleDecision {
  struct Step {
    std::string_view rule;
    std::int64_t workers = 0;  // that the rule asks for, or allows
  };
  std::int64_t workers = 0;
  std::int64_t steady_workers = 0;  // of them
  std::string_view rule;            // that had the last word
  std::vector<Step> steps;
};

// What the demand asks for at this moment.
[[nodiscard]] ScaleDecision decide_scale(const ScalePolicy& policy, const Demand& demand);
// Why that rule says what it says, for people.
[[nodiscard]] std::string explain_rule(std::string_view rule, const ScalePolicy& policy,
                                       const Demand& demand);

// The largest value of the last `window_ms`.
class RecentPeak {
 public:
  std::int64_t add(std::int64_t value, std::int64_t now_ms, std::int64_t window_ms);

 private:
  std::deque<std::pair<std::int64_t, std::int64_t>> peaks_;  // time and value; the values fall
};

// decide_scale() over time: up at once, down to what nothing has exceeded for down_after_ms.
class Scaler {
 public:
  Scaler(std::int64_t workers, std::int64_t now_ms) { workers_.add(workers, now_ms, 0); }
  [[nodiscard]] ScaleDecision decide(const ScalePolicy& policy, const Demand& demand, std::int64_t now_ms);

 private:
  RecentPeak workers_;
  RecentPeak steady_;
};

struct Resources {
  std::int64_t memory_mb = 0;
  std::int64_t millicores = 0;
  friend bool operator==(const Resources&, const Resources&) = default;
};

// What a worker needs for `capacity` attempts like these; zero while they are too few to tell.
[[nodiscard]] Resources size_worker(const std::deque<Resources>& attempts, std::int64_t capacity);

}  // namespace ez::fleet
