#include "orchestration/collaboration/auction.h"

#include <algorithm>
#include <cmath>

namespace ez::orchestration::auction {
namespace {

constexpr double kMaxCredence = 2;

double claim_of(double chance) {
  const double bounded = std::clamp(chance, 0.01, 0.99);
  return std::log(bounded / (1 - bounded));
}

}  // namespace

selection::Candidate candidate_of(const Bid& bid, selection::Score score, const Credit& credit) {
  score.rating += credit.credence * (claim_of(bid.chance) - credit.mean_claim);
  score.cost_usd = bid.price_usd;
  score.hours = bid.hours;
  return {score, 0, true};
}

double payment_usd(double price_usd, std::span<const selection::Appraisal> ranked, double room_usd) {
  if (ranked.size() < 2 || ranked[1].standing != selection::Standing::kFit) return price_usd;
  const double lead = ranked[0].index - std::max(ranked[1].index, 0.0);
  return std::max(price_usd, std::min(price_usd + lead, room_usd));
}

void learn_claim(Credit& credit, double chance, const selection::Verdict& verdict, std::uint64_t attempts) {
  const double distance = claim_of(chance) - credit.mean_claim;
  if (attempts > 0) {
    credit.credence += selection::rating_change(verdict, attempts) / 2 * distance;
    credit.credence = std::clamp(credit.credence, 0.0, kMaxCredence);
  }
  credit.mean_claim += distance * std::max(1.0 / 30, 1 / static_cast<double>(attempts + 1));
}

}  // namespace ez::orchestration::auction
