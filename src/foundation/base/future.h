// A callback of the engine as a future, for threads that may wait.
#pragma once

#include <future>
#include <memory>

#include "base/result.h"

namespace ez {

// `ask` gets the callback. An engine that stops or is overloaded drops callbacks: OUTCOME_UNKNOWN.
template <typename T, typename Ask>
[[nodiscard]] std::shared_future<Result<T>> future_of(const Ask& ask) {
  struct Slot {
    bool answered = false;
    std::promise<Result<T>> promise;
    ~Slot() {
      if (!answered) promise.set_value(Error(Code::OutcomeUnknown, "the engine did not answer"));
    }
  };
  auto slot = std::make_shared<Slot>();
  auto future = slot->promise.get_future();
  ask([held = std::move(slot)](Result<T> result) {
    held->answered = true;
    held->promise.set_value(std::move(result));
  });
  return future.share();
}

}  // namespace ez
