// ChangeListener: who is told of everything that changes, in the order of the log.
#pragma once

#include <cstdint>
#include <span>

#include "base/cow.h"
#include "base/result.h"
#include "core/effects.h"
#include "core/state.h"

namespace ez::engine {

class ChangeListener {
 public:
  virtual ~ChangeListener() = default;
  // On the engine's loop. A run that ended is told before the changes of its record. The first event's id
  // comes from its place in the log, those after it count on.
  virtual void finished(const Cow<core::Run>& run) = 0;
  virtual void changed(const core::State& state, std::span<const core::RunEvent> events,
                       std::uint64_t first_id) = 0;
  // Any thread. While it is, the engine refuses new runs with OVERLOADED.
  [[nodiscard]] virtual bool full() const = 0;
  // Waits until it has kept what it was told: a snapshot is taken after that only.
  [[nodiscard]] virtual Status flush() = 0;
};

}  // namespace ez::engine
