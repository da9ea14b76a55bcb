// What a verdict says about the reviews of a run's work, from `evidence.review` of its tasks. Pure.
#pragma once

#include "verdict/facts.h"

namespace ez::verdict {

struct ReviewStep {
  Step step;
  std::string reservation;    // for the headline; empty: none
  bool leaves_doubt = false;  // it was cut short, or an author has neither fixed nor disputed a failure
};

// One for all tasks. Nothing where no review was asked for.
[[nodiscard]] std::optional<ReviewStep> review_step_of(const RunFacts& run);

// "12 examples hold", "11 of 12 examples hold"; empty without any.
[[nodiscard]] std::string examples_text(const ExampleCounts& examples);

inline constexpr std::size_t kMaxOpenPoints = 3;
// Takes out the open points beyond that number, and counts them as left out.
void limit_open_points(Verdict& verdict);

[[nodiscard]] bool quotes_reviewer(const Finding& finding);

// A verdict's value without the words of reviewers, the outputs of probes and the values of items, which may
// not travel in a proof.
[[nodiscard]] Value without_quotes(const Value& verdict);

// It has a key, and is no failure of a check.
[[nodiscard]] bool may_be_dismissed(const Finding& finding);

}  // namespace ez::verdict
