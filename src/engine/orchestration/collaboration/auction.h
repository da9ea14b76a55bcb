// Bids as candidates of the selection policy, what the winner is paid, and what its contracts teach. Pure;
// docs/formats/selection.md has the formulas.
#pragma once

#include "orchestration/selection/policy.h"

namespace ez::orchestration::auction {

struct Bid {
  double price_usd = 0;
  double hours = 0;
  double chance = 0.5;  // its own estimate
};

// What the estimates of a bidder are worth.
struct Credit {
  double mean_claim = 0;  // logits: boasting ends up here, and earns nothing
  double credence = 0;    // how much of a claim's distance from that mean is believed
};

[[nodiscard]] selection::Candidate candidate_of(const Bid& bid, selection::Score score, const Credit& credit);

// For the first of `ranked`: the price at which it would just have won; its own without a rival.
[[nodiscard]] double payment_usd(double price_usd, std::span<const selection::Appraisal> ranked,
                                 double room_usd);

// Before selection::learn() counts the attempt.
void learn_claim(Credit& credit, double chance, const selection::Verdict& verdict, std::uint64_t attempts);

}  // namespace ez::orchestration::auction
