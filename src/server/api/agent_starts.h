// Limits the runs that one person's calling agents have under way, and with that what they can spend at once.
// Use it on the engine's loop only.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "base/result.h"
#include "core/state.h"

namespace ez::api {

class AgentStarts {
 public:
  static constexpr std::size_t kMaxRuns = 5;

  struct Start {
    std::string principal;
    std::string key;                    // as in State::idempotency
    std::weak_ptr<const void> request;  // it holds a place until its run exists or this expires
  };

  // Runs count if they have these labels.
  [[nodiscard]] static Value labels();
  // WRONG_STATE at the limit.
  [[nodiscard]] Status admit(const core::State& state, Start start);

 private:
  std::vector<Start> pending_;
};

}  // namespace ez::api
