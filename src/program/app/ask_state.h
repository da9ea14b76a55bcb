// A question to the engine's state, for a thread that may wait.
#pragma once

#include "base/future.h"
#include "engine/engine.h"

namespace ez::app {

// `look` runs on the engine's loop. OUTCOME_UNKNOWN when the engine has stopped.
template <typename T, typename Look>
[[nodiscard]] Result<T> ask_state(engine::Engine& engine, const Look& look) {
  const auto ask = [&](auto done) {
    engine.read([&look, done](const core::State& state) { done(look(state)); });
  };
  return future_of<T>(ask).get();
}

}  // namespace ez::app
