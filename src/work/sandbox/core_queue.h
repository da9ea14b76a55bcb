// The commands of one worker take turns at its cores (docs/adr/agents.md, ADR 276). A command counts while it
// computes: one that only waits, for a model or a server, lets the next one in.
//
// Threads: any number at once.
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <list>
#include <memory>
#include <mutex>

#include "base/cancellation.h"

namespace ez::agents {

enum class CoreWait {
  kNone,  // it starts at once, and only counts
  kInLine,
  kFirst,  // others wait for its result
};

class CoreQueue {
 public:
  using Clock = std::chrono::steady_clock;

  explicit CoreQueue(std::size_t cores) : cores_(cores) {}

  // One running command. Its queue outlives it.
  class Turn {
   public:
    Turn(CoreQueue& queue, bool has_waited) : queue_(queue), holds_place_(has_waited) {}
    ~Turn();
    Turn(const Turn&) = delete;
    Turn& operator=(const Turn&) = delete;

    // All the CPU time that the command has used until `now`.
    void note_cpu(std::uint64_t cpu_ms, Clock::time_point now);

   private:
    CoreQueue& queue_;
    bool holds_place_;  // until it is first seen idle
    bool is_busy_ = holds_place_;
    Clock::time_point sampled_{};
    std::uint64_t sampled_cpu_ms_ = 0;
  };

  // A cancel ends the wait, with a turn.
  [[nodiscard]] std::unique_ptr<Turn> take(CoreWait wait, const Cancellation* cancel);
  [[nodiscard]] std::size_t waiting() const;

 private:
  [[nodiscard]] bool has_room() const;
  void wake_first();

  const std::size_t cores_;
  mutable std::mutex mutex_;
  std::list<std::condition_variable> line_;
  std::size_t going_first_ = 0;  // of them
  std::size_t busy_ = 0;
  std::size_t holding_ = 0;  // of them
};

}  // namespace ez::agents
