#include "checks/judge/early_review.h"

#include "sandbox/timed_step.h"

namespace ez::agents::checks {
namespace {

// Beside a quicker check there is nothing to gain.
constexpr std::chrono::milliseconds kLeastCheckBesideReview{1'500};
// About so much of a review is lost where the check fails.
constexpr std::chrono::milliseconds kReviewHeadStart{30'000};
// The turn in which a reviewer writes its examples is its longest.
constexpr std::chrono::milliseconds kReviewStopTimeout{300'000};
constexpr std::chrono::milliseconds kReviewStopTimeoutForMessage{30'000};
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
      // Examples that are paid for are run first.
      if (!tool.empty() && (tool.find("/ez/probe") == std::string_view::npos || is_spared_again()))
        stop_if_unwanted();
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

bool EarlyReview::is_spared_again() { return state_ == State::kUnwanted && was_spared_.exchange(true); }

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

void EarlyReview::finish(bool is_wanted, const std::function<bool()>& has_message,
                         const Cancellation& cancel) {
  state_ = is_wanted ? State::kWanted : State::kUnwanted;
  checked_.cancel();
  const auto began = std::chrono::steady_clock::now();
  std::chrono::milliseconds next_look = kReviewStopTimeoutForMessage;
  while (!ended_.wait_for(kEarlyReviewPoll)) {
    if (cancel.cancelled()) stop_.cancel();
    const auto waited = std::chrono::steady_clock::now() - began;
    if (is_wanted || waited < next_look) continue;
    next_look += kReviewStopTimeoutForMessage;
    if (waited > kReviewStopTimeout || (has_message && has_message())) stop_.cancel();
  }
  thread_.join();
  state_ = State::kOver;
}

}  // namespace ez::agents::checks
