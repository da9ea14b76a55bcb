// What a run has still to do, and the part of its money and time that one task may take.
#pragma once

#include <cstdint>
#include <vector>

#include "engine/selection/scorebook.h"

namespace ez::engine {

// Of a task of the definition; a for_each that has no list yet counts as one.
[[nodiscard]] std::uint32_t open_instances(const core::Run& run, std::uint32_t definition);

class Remaining {
 public:
  // O(tasks of the definition). The run outlives it.
  Remaining(const core::State& state, const core::Run& run, std::int64_t now_ms);

  // Open tasks with a prompt.
  [[nodiscard]] std::int64_t paid_tasks() const { return paid_tasks_; }
  // Finished ones too.
  [[nodiscard]] std::int64_t all_paid_tasks() const { return all_paid_tasks_; }
  // For the next attempt at a task that has cost so much.
  [[nodiscard]] double room_usd(std::int64_t spent_microusd) const;
  // `quickest_hours`: for an accepted result, by an agent that has so many places.
  [[nodiscard]] double room_hours(std::uint32_t definition, double quickest_hours, std::int64_t places) const;

 private:
  // The longest path from a task on: tasks with a prompt that follow each other, and the time of all others.
  struct Path {
    double rounds = 0;
    double other_hours = 0;
  };

  const core::Run& run_;
  const std::int64_t now_ms_;
  std::int64_t paid_tasks_ = 0;
  std::int64_t all_paid_tasks_ = 0;
  std::vector<Path> paths_;  // of a run with a deadline
};

}  // namespace ez::engine
