// Decides when an agent is so near a limit that it should hand in what it has. Pure.
#pragma once

#include <chrono>
#include <deque>
#include <optional>
#include <string>

#include "base/result.h"

namespace ez::agents {

enum class Limit { kBudget, kTime, kDeadline, kTurns };

// What is left of each limit; nullopt: there is none.
struct Headroom {
  std::optional<std::int64_t> microusd{};
  std::optional<std::chrono::milliseconds> time{};      // of the agent
  std::optional<std::chrono::milliseconds> deadline{};  // of the run
};

class LimitWatch {
 public:
  // Call once for each turn. No limit is near at the first call, when there is nothing to hand in.
  [[nodiscard]] std::optional<Limit> near(const Headroom& left);

 private:
  [[nodiscard]] bool is_short_of_money(std::int64_t microusd);

  std::optional<Headroom> first_;
  std::optional<std::int64_t> last_microusd_;
  std::deque<std::int64_t> turn_costs_;  // the latest
};

// Asks an author, or a reviewer, to hand in.
[[nodiscard]] std::string hand_in_prompt(Limit limit, bool reviews);
// Ends work that was handed in unfinished. `last_words` may be empty.
[[nodiscard]] Error limit_error(Limit limit, const std::string& last_words);

}  // namespace ez::agents
