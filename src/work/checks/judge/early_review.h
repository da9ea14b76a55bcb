// A first review that begins while the check of the same tree still runs (ADR 319).
//
// Threads: the review has one of its own, from start() until finish().
#pragma once

#include <thread>

#include "checks/probes/reviewer.h"

namespace ez::agents::checks {

class EarlyReview {
 public:
  // The same reviewer, which finish() can stop. This outlives the result.
  [[nodiscard]] Reviewer watched(Reviewer reviewer);

  // Whether a check that usually takes so long is worth it. False once a review was started.
  [[nodiscard]] bool can_start(std::chrono::milliseconds check_time) const;
  // Calls `review` shortly before such a check should end, unless finish() comes first.
  void start(std::chrono::milliseconds check_time, std::function<void()> review);
  // Whether a model is, or has been, asked.
  [[nodiscard]] bool has_asked() const { return has_asked_; }
  // Waits for the review. One that is not wanted is stopped at its next tool call, because a model call that
  // is broken off is charged at its upper bound.
  void finish(bool is_wanted, const std::function<bool()>& has_message, const Cancellation& cancel);

 private:
  void stop_if_unwanted();
  [[nodiscard]] bool is_spared_again();

  enum class State { kUnused, kChecking, kWanted, kUnwanted, kOver };
  std::atomic<State> state_ = State::kUnused;
  std::atomic<bool> has_asked_ = false;
  std::atomic<bool> was_spared_ = false;  // one call of /ez/probe after it became unwanted
  Cancellation checked_, stop_, ended_;
  std::thread thread_;
};

}  // namespace ez::agents::checks
