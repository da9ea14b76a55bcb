// Which agent next for a task, and when to stop: pure functions over a few numbers for each agent.
// docs/formats/selection.md has the formulas. These are estimates, in floating point: only the leader
// computes them, and logs what it found.
#pragma once

#include <array>
#include <cstdint>
#include <limits>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace ez::orchestration::selection {

inline constexpr double kUnlimited = std::numeric_limits<double>::infinity();
inline constexpr double kDefaultWorthUsd = 5;
// Of an agent of which nothing is known.
inline constexpr double kUnknownSolves = 0.6;
inline constexpr double kUnknownCostUsd = 0.3;
inline constexpr double kUnknownHours = 5.0 / 60;
// An attempt costs about this part of the list price of a million input tokens.
inline constexpr double kCostByListPrice = 0.15;

// How far a check can be trusted: shares of the wrong and of the right results.
struct Trust {
  double accepts_wrong = 0;
  double refuses_right = 0;
};
inline constexpr Trust kPerfectCheck{0, 0};
inline constexpr Trust kRedCheck{0.1, 0.05};    // it fails on the untouched tree
inline constexpr Trust kGreenCheck{0.7, 0.05};  // it passes there
// Only the tests that came with the work fail there: they share its misunderstandings.
inline constexpr Trust kAuthorsCheck{13.0 / 14, 0.05};
inline constexpr Trust kNoCheck{1, 0};

// What is known of one agent. `clock` counts the verdicts on all agents that are compared with it.
struct Score {
  double rating = 0;  // logits
  std::uint64_t attempts = 0;
  double cost_usd = 0;  // means of one attempt
  double hours = 0;
  double doubt = 0;         // log odds that it has stopped working, by its latest verdicts
  double sound_rating = 0;  // when there was no doubt
  bool suspended = false;   // it gets a task now and then, and those that nobody else can take
  std::uint64_t last_clock = 0;
};
[[nodiscard]] Score first_score(double solves, double cost_usd, double hours);

// What is believed of a task's difficulty.
class Difficulty {
 public:
  static constexpr std::size_t kLevels = 25;
  Difficulty();
  [[nodiscard]] double chance_of(double rating) const;
  // What an attempt at this task costs an agent with that mean.
  [[nodiscard]] double cost_of(double mean_usd) const;
  [[nodiscard]] bool was_refused() const { return refused_; }
  void refused(double rating, Trust check);

 private:
  std::array<double, kLevels> belief_;
  bool refused_ = false;
};

struct Candidate {
  Score score;
  double wait_hours = 0;     // until it has a place
  bool fixed_price = false;  // its cost is due for accepted work only
};

struct Terms {
  Trust check;
  double worth_usd = kDefaultWorthUsd;
  double room_usd = kUnlimited;
  double room_hours = kUnlimited;
  std::uint64_t clock = 0;
  double stake_usd = 0;  // what else is lost when the task is given up
};

// From the best to the worst; an agent may be chosen up to kSuspended.
enum class Standing : std::uint8_t { kFit, kTooSlow, kSuspended, kTooDear, kNotWorthIt };

struct Appraisal {
  std::size_t candidate = 0;
  double solves = 0;      // it does the task
  double accepted = 0;    // the check accepts what it did
  double confidence = 0;  // what was accepted is right
  double index = 0;       // dollars
  double result_hours = 0;
  Standing standing = Standing::kFit;
  [[nodiscard]] bool may_be_chosen() const { return standing <= Standing::kSuspended; }
};

// All candidates, the best first: by standing, then by index; those that are too slow by speed.
[[nodiscard]] std::vector<Appraisal> rank_agents(std::span<const Candidate> candidates,
                                                 const Difficulty& task, const Terms& terms);

struct Verdict {
  bool accepted = false;
  double expected = 0;  // Appraisal::accepted at the choice
  Trust check;
  double cost_usd = 0;
  double hours = 0;
  bool after_refusal = false;  // another agent had failed at the task
};
// What the verdict adds to a rating that rests on so many attempts.
[[nodiscard]] double rating_change(const Verdict& verdict, std::uint64_t attempts);
void learn(Score& score, const Verdict& verdict, std::uint64_t clock);
// For all agents after each verdict: one that was left in doubt is suspended, so that it gets trials.
void review(Score& score, std::uint64_t clock);

// What a task may cost in all, of the money that is left for it and the other open ones.
[[nodiscard]] double money_share(double left_usd, double open_tasks);
// How long its next attempt may take when `rounds` tasks, itself included, follow each other in the time that
// is left, and the quickest agent takes `quickest_hours` for an accepted result.
[[nodiscard]] double time_share(double left_hours, double rounds, double quickest_hours);

}  // namespace ez::orchestration::selection
