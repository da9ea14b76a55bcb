// Follower: reconciles one waiting run with its pull requests, and ends the wait by a signal.
//
// Each look derives the next step from the run and from what the forge says now. A refusal is retried for a
// while and then pauses the task. A paused task gets the same looks, and goes on once one of them succeeds.
// It outlives a run that awaits a reopening or pushes. One thread at a time; blocks.
#pragma once

#include "teamwork/outcomes/outcome_watch.h"
#include "teamwork/publishing/head_checks.h"
#include "teamwork/publishing/review.h"
#include "teamwork/publishing/watchlist.h"

namespace ez::teamwork {

inline constexpr std::int64_t kReopeningMs = 24LL * 3'600'000;

struct WaitingTask {
  std::uint32_t round = 0;           // 0: the pull request is to be opened
  const core::Task* task = nullptr;  // waits for its signal, is paused, or is a merge in conflict
};
[[nodiscard]] WaitingTask waiting_task(const core::Run& run);
[[nodiscard]] std::string closed_text(const std::vector<std::string>& addresses);
// It was cancelled for a closed pull request lately, and is taken up if that opens again.
[[nodiscard]] bool awaits_reopening(const core::Run& run);
// It ended when its pull request was open. Later pushes there still get its checks.
[[nodiscard]] bool awaits_pushes(const core::Run& run);

class Follower {
 public:
  // `is_recovered`: the run waited before this server began to lead.
  Follower(const Ports& ports, Watchlist& watchlist, OutcomeWatch& outcomes, RunId id, bool is_recovered)
      : ports_(ports),
        watchlist_(watchlist),
        outcomes_(outcomes),
        id_(id),
        is_recovered_(is_recovered),
        checks_(ports) {}

  [[nodiscard]] Jobs::Pause turn();
  // As of the last turn.
  [[nodiscard]] bool checks_pushes() const { return checks_pushes_; }
  // As of the last turn; empty: none.
  [[nodiscard]] const std::string& problem() const { return problem_; }

 private:
  struct Step {
    enum class Kind { kWait, kSignal, kCancel } kind = Kind::kWait;
    Value payload{};  // the signal's, or the comment
  };

  [[nodiscard]] Result<Jobs::Pause> advance();
  void begin_wait(const core::Run& run, const core::Task& task);
  [[nodiscard]] Status serve(const Cow<core::Run>& run, const WaitingTask& waiting);
  [[nodiscard]] Result<bool> renew_publication(const Cow<core::Run>& run);
  [[nodiscard]] Result<Step> look(const Cow<core::Run>& run, std::uint32_t round);
  [[nodiscard]] Result<Step> next_round();
  [[nodiscard]] Result<Step> end_following();
  [[nodiscard]] Status take_step(const Step& step);
  [[nodiscard]] bool may_pass(const Error& error);
  [[nodiscard]] Status watch_conflict(const Cow<core::Run>& run, const WaitingTask& waiting);
  [[nodiscard]] Status watch_closed(const core::Run& run);
  [[nodiscard]] Status watch_pushes(const Cow<core::Run>& run);
  [[nodiscard]] Status check_heads();
  [[nodiscard]] Status ask_for_person(const core::Run& run, const core::Task& task);
  [[nodiscard]] Status release(const core::Task& task) const;
  [[nodiscard]] Status signal(const Value& output, const Error* failure = nullptr) const;
  void watch_proposals();
  void look_by(std::int64_t time_ms) { look_at_ms_ = std::min(look_at_ms_, time_ms); }

  const Ports& ports_;
  Watchlist& watchlist_;
  OutcomeWatch& outcomes_;
  const RunId id_;
  bool is_recovered_;
  std::string task_, attempt_, told_, problem_;
  core::TaskState state_ = core::TaskState::kWaiting;
  std::optional<Publication> publication_;
  std::optional<Review> review_;  // present: `publication_` is published and current
  HeadChecks checks_;
  Backoff backoff_;
  std::uint32_t own_failures_ = 0;
  std::int64_t poll_ms_ = forge::ForgeSettings().poll_ms;
  std::int64_t look_at_ms_ = 0;  // whatever the watchlist says
  std::int64_t refused_since_ms_ = 0;
  std::int64_t closed_since_ms_ = 0;
  bool checks_pushes_ = false;
  bool is_done_ = false;  // of a run that has ended: its pull request has too, or another run has it
};

}  // namespace ez::teamwork
