// What the rest of a run will cost and how long it will take: the run is played many times, with a fixed
// seed.
#pragma once

#include <cstdint>
#include <vector>

#include "orchestration/selection/policy.h"

namespace ez::orchestration::selection {

struct Rung {
  double accepted = 1;  // when those before it were refused
  double cost_usd = 0;
  double hours = 0;
  std::uint64_t attempts = 0;  // that these means rest on
};

// The attempts that the policy would make if each were refused; `first` gets the candidate of the first.
// The first has the room of the terms, all together `task_room_usd`.
[[nodiscard]] std::vector<Rung> ladder_of(std::vector<Candidate> candidates, Difficulty task, Terms terms,
                                          double task_room_usd, std::size_t most, std::size_t& first);

// The same when so many work side by side until one is accepted; all are taken to cost their full price.
[[nodiscard]] std::vector<Rung> in_races(const std::vector<Rung>& ladder, std::size_t racers);

// A task, or the open instances of a for_each.
struct OpenWork {
  std::vector<std::uint32_t> after;  // places of earlier ones in the list
  std::uint32_t count = 0;
  std::uint32_t side_by_side = 1;
  std::uint32_t places = 1;  // of the agents that do it
  std::uint32_t pool = 0;    // equal for work that shares these
  std::vector<Rung> ladder;
  double spent_usd = 0;  // by attempts that are under way
  double spent_hours = 0;
};

struct Prospect {
  double likely = 0;  // the median
  double worst_in_ten = 0;
};

struct Forecast {
  Prospect cost_usd;
  Prospect hours;
};

[[nodiscard]] Forecast forecast(const std::vector<OpenWork>& work);

}  // namespace ez::orchestration::selection
