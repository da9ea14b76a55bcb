// What the selector knows and expects, as the API shows it.
#pragma once

#include <string>
#include <vector>

#include "core/state.h"
#include "orchestration/selection/forecast.h"

namespace ez::engine {

// Agents that were chosen in that namespace, and those that could be.
[[nodiscard]] Value::List scores_view(const core::State& state, const std::string& name_space);

[[nodiscard]] bool has_options(const core::State& state, const core::Run& run, std::uint32_t task);

// Made on the engine's loop; view() plays the run, on any thread.
class RunForecast {
 public:
  RunForecast(const core::State& state, const core::Run& run, std::int64_t now_ms);
  [[nodiscard]] Value view() const;

 private:
  Value known_;
  std::vector<orchestration::selection::OpenWork> work_;
};

}  // namespace ez::engine
