#include "checks/judge/early_review.h"

#include "sandbox/timed_step.h"

namespace ez::agents::checks {
namespace {

// Beside a quicker check there is nothing to gain.
constexpr std::chrono::milliseconds kLeastCheckBesideReview{1'500};
// About so much of a review is lost where the check fails.
constexpr std::chrono::milliseconds kReviewHeadStart{30'000};
// For a reviewer whose tool calls cannot be seen.
constexpr std::chrono::milliseconds kReviewStopTimeout{30'000};
constexpr std::chrono::milliseconds kEarlyReviewPoll{100};

}  // namespace

Reviewer EarlyReview::watched(Reviewer reviewer) {
  reviewer.ask = [this, ask = reviewer.ask](ReviewerCall& call) {
    if (state_ == State::kUnused || state_ == State::kOver) return ask(call);
    has_asked_ = true;
    stop_if_unwanted();
    call.is_beside_check = state_ != State::kWanted;
    call.cancel = &stop_;
    call.on_call = [this](std::string_view tool) {
      if (!tool.empty()) stop_if_unwanted();
    };
    call.try_probe = [this, run = call.try_probe](const auto&... arguments) {
      auto printed = run(arguments...);
      stop_if_unwanted();
      return printed;
    };
    return ask(call);
  };
  return reviewer;
}

void EarlyReview::stop_if_unwanted() {
  if (state_ == State::kUnwanted) stop_.cancel();
}

bool EarlyReview::can_start(std::chrono::milliseconds check_time) const {
  return state_ == State::kUnused && check_time >= kLeastCheckBesideReview;
}

void EarlyReview::start(std::chrono::milliseconds check_time, std::function<void()> review) {
  state_ = State::kChecking;
  thread_ = step_thread("review", [this, check_time, run = std::move(review)] {
    if (check_time <= kReviewHeadStart || !checked_.wait_for(check_time - kReviewHeadStart)) run();
    ended_.cancel();
  });
}

void EarlyReview::finish(bool is_wanted, const Cancellation& cancel) {
  state_ = is_wanted ? State::kWanted : State::kUnwanted;
  checked_.cancel();
  const auto deadline = std::chrono::steady_clock::now() + kReviewStopTimeout;
  while (!ended_.wait_for(kEarlyReviewPoll)) {
    if (cancel.cancelled()) stop_.cancel();
    if (std::chrono::steady_clock::now() > deadline) stop_if_unwanted();
  }
  thread_.join();
  state_ = State::kOver;
}

}  // namespace ez::agents::checks
