// A goal that is left alone for a day, with or without trouble from outside. Product, budget and the mistakes
// of its agents follow from the seed alone. docs/contributing/testing.md explains it.
#pragma once

#include <functional>

#include "goal_world.h"

namespace ez::sim {

class GoalDay {
 public:
  GoalDay(std::uint64_t seed, bool has_faults, GoalWorld::Tally& tally);

  // Until the goal is over, and nobody goes on with it. Empty: it is met; otherwise what was found broken.
  [[nodiscard]] std::string play();

 private:
  using Job = GoalWorld::Job;
  struct Outage {
    std::int64_t end_ms = 0;
    bool names_end = false;
  };

  // goal_day.cc
  void step();
  void skip_to_next_event();
  [[nodiscard]] bool waits(std::size_t index);
  [[nodiscard]] std::int64_t report_outage(const Job& job, const core::pb::Outage* outage);
  [[nodiscard]] bool go_on();
  void check_ledger();
  // What `happen` does may use no attempt and no plan.
  void blameless(const std::string& what, const std::function<void()>& happen);
  void pass(std::int64_t ms);

  // goal_faults.cc
  void begin_fault();
  void begin_outage(const std::string& cause, std::int64_t most_ms);
  void lose_calls();
  void stand_still(bool disk_full);
  void crash();
  void commit_as_person();

  GoalWorld world_;
  BareCore& core_;
  GoalWorld::Tally& tally_;
  SeededRandom random_;
  std::uint64_t faults_left_;
  std::map<std::string, Outage> outages_;  // by cause
  std::int64_t lost_microusd_ = 0;         // the most that the lost calls of this run could have cost
  bool cancelled_ = false;                 // this run, by its person
};

}  // namespace ez::sim
