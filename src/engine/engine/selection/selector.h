// The leader's part in choosing agents (core/selection.h): it learns from verdicts and decides about ready
// tasks. It remembers nothing that another leader would need.
//
// Flow control. One look takes the most urgent tasks and a moving window of the others, and is followed by a
// rest in proportion to its work, so that a long line of waiting tasks takes a bounded share of the loop.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "core/state.h"

namespace ez::core::pb {
class SelectAgents;
}

namespace ez::engine {

class Selector {
 public:
  // When the next look is due; INT64_MAX: there is nothing to look at.
  [[nodiscard]] std::int64_t due_us(const core::State& state) const;
  // Whether there is something to propose. The next look comes after that command has been answered.
  [[nodiscard]] bool look(const core::State& state, std::int64_t now_ms, std::int64_t now_us,
                          core::pb::SelectAgents& command);

 private:
  LogIndex seen_;
  std::int64_t rested_us_ = 0;
  std::optional<core::ReadyKey> window_;  // where it goes on
  // Contracts that their bidder could have taken, by run and task: since when.
  std::map<std::pair<RunId, std::uint32_t>, std::int64_t> uncollected_ms_;
};

// Equal where the check is bound to say the same.
[[nodiscard]] std::string baseline_key(const core::Run& run, const core::Task& task);

}  // namespace ez::engine
