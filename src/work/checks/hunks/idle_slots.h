// Counts the busy slots of a worker process, so that optional work can use the others. Leased work never
// waits for them: optional work ends after its current run.
//
// Threads: any number at once.
#pragma once

#include <atomic>
#include <cstdint>

namespace ez::agents::checks {

class IdleSlots {
 public:
  explicit IdleSlots(std::int64_t capacity) : idle_(capacity) {}

  // Negative: more is running than there are slots.
  [[nodiscard]] std::int64_t count() const { return idle_; }

  class Use {
   public:
    explicit Use(IdleSlots& slots) : slots_(slots) { --slots_.idle_; }
    ~Use() { ++slots_.idle_; }
    Use(const Use&) = delete;
    Use& operator=(const Use&) = delete;

   private:
    IdleSlots& slots_;
  };

 private:
  std::atomic<std::int64_t> idle_;
};

}  // namespace ez::agents::checks
