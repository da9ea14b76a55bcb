#include "orchestration/selection/policy.h"

#include <algorithm>
#include <cmath>

namespace ez::orchestration::selection {
namespace {

constexpr double kHourUsd = 2;  // the price of waiting
constexpr double kShares = 3;
constexpr double kMaxRating = 12;
constexpr double kAlarmDoubt = 8;
constexpr double kUsuallyFinishes = 0.8;
constexpr std::uint64_t kTrialEvery = 15;  // verdicts
// Fitted to real outcomes: ADR 220.
constexpr double kDifficultyWidth = 4;
constexpr double kRatingSlope = 1.42;  // with this width, first_score()'s rating solves its share
constexpr double kCostAfterRefusal = 1.25;

struct Levels {
  std::array<double, Difficulty::kLevels> prior{};
  std::array<double, Difficulty::kLevels> odds{};  // e^difficulty
};

const Levels& levels() {
  static const Levels all = [] {
    Levels out;
    double sum = 0;
    for (std::size_t i = 0; i < Difficulty::kLevels; ++i) {
      const double level = -2.4 + 0.2 * static_cast<double>(i);  // standard deviations
      out.odds[i] = std::exp(kDifficultyWidth * level);
      out.prior[i] = std::exp(-level * level / 2);
      sum += out.prior[i];
    }
    for (double& share : out.prior) share /= sum;
    return out;
  }();
  return all;
}

Standing standing_of(const Candidate& candidate, double value, const Terms& terms) {
  const Score& score = candidate.score;
  if (value <= 0) return Standing::kNotWorthIt;
  if (score.cost_usd > terms.room_usd) return Standing::kTooDear;
  if (score.suspended && terms.clock < score.last_clock + kTrialEvery) return Standing::kSuspended;
  return score.hours + candidate.wait_hours > terms.room_hours ? Standing::kTooSlow : Standing::kFit;
}

void suspend(Score& score) {
  score.suspended = true;
  score.rating = score.sound_rating;
}

// A cumulative sum test of "it solves next to nothing" against its rating: a rating alone moves too slowly to
// leave a cheap agent that broke.
void weigh_doubt(Score& score, Verdict verdict) {
  // Next to no check: it still shows whether it comes to a result at all.
  if (verdict.check.accepts_wrong >= kAuthorsCheck.accepts_wrong) {
    verdict.check = kPerfectCheck;
    verdict.expected = kUsuallyFinishes;
  }
  const double if_broken = std::max(verdict.check.accepts_wrong, 0.02);
  if (verdict.expected <= if_broken || verdict.expected >= 1) return;
  const double ratio =
      verdict.accepted ? if_broken / verdict.expected : (1 - if_broken) / (1 - verdict.expected);
  score.doubt = std::clamp(score.doubt + std::log(ratio), 0.0, kAlarmDoubt);
  if (score.doubt >= kAlarmDoubt) suspend(score);
  if (score.doubt < kAlarmDoubt / 2) score.suspended = false;
}

}  // namespace

Score first_score(double solves, double cost_usd, double hours) {
  const double share = std::clamp(solves, 0.01, 0.99);
  Score score;
  score.rating = score.sound_rating = 1.9 * std::log(share / (1 - share));
  score.cost_usd = cost_usd;
  score.hours = hours;
  return score;
}

Difficulty::Difficulty() : belief_(levels().prior) {}

double Difficulty::chance_of(double rating) const {
  const double weakness = std::exp(-kRatingSlope * rating);
  const auto& odds = levels().odds;
  double chance = 0;
  for (std::size_t i = 0; i < kLevels; ++i) chance += belief_[i] / (1 + odds[i] * weakness);
  return chance;
}

double Difficulty::cost_of(double mean_usd) const {
  return refused_ ? kCostAfterRefusal * mean_usd : mean_usd;
}

void Difficulty::refused(double rating, Trust check) {
  refused_ = true;
  if (check.accepts_wrong >= 1) check = kPerfectCheck;  // no check refused it: the agent gave up
  const double weakness = std::exp(-kRatingSlope * rating);
  double sum = 0;
  for (std::size_t i = 0; i < kLevels; ++i) {
    const double solves = 1 / (1 + levels().odds[i] * weakness);
    belief_[i] *= solves * check.refuses_right + (1 - solves) * (1 - check.accepts_wrong);
    sum += belief_[i];
  }
  for (double& share : belief_) share /= sum;
}

std::vector<Appraisal> rank_agents(std::span<const Candidate> candidates, const Difficulty& task,
                                   const Terms& terms) {
  // A long shot is taken only under a check that refuses most wrong results.
  const double stake_usd = terms.check.accepts_wrong < 0.5 ? terms.stake_usd : 0;
  std::vector<Appraisal> ranked(candidates.size());
  for (std::size_t i = 0; i < candidates.size(); ++i) {
    const auto& [score, wait_hours, fixed_price] = candidates[i];
    Appraisal& one = ranked[i];
    one.candidate = i;
    one.solves = task.chance_of(score.rating);
    const double right = one.solves * (1 - terms.check.refuses_right);
    one.accepted = right + (1 - one.solves) * terms.check.accepts_wrong;
    one.confidence = right / one.accepted;
    // A wrong result that is merged does as much damage as a right one is worth.
    const double gain = terms.worth_usd * (2 * one.confidence - 1);
    const double attempt_usd = fixed_price ? score.cost_usd * one.accepted : task.cost_of(score.cost_usd);
    const double value = gain - (attempt_usd + kHourUsd * score.hours) / one.accepted;
    one.index = value - kHourUsd * wait_hours;
    one.result_hours = wait_hours + score.hours / one.accepted;
    one.standing = standing_of(candidates[i], value + stake_usd * one.confidence, terms);
  }
  std::sort(ranked.begin(), ranked.end(), [](const Appraisal& a, const Appraisal& b) {
    if (a.standing != b.standing) return a.standing < b.standing;
    if (a.standing == Standing::kTooSlow && a.result_hours != b.result_hours)
      return a.result_hours < b.result_hours;
    return a.index != b.index ? a.index > b.index : a.candidate < b.candidate;
  });
  return ranked;
}

double rating_change(const Verdict& verdict, std::uint64_t attempts) {
  const double step = std::max(1.0 / 8, 4 / (8 + static_cast<double>(attempts)));
  const double telling = 1 - verdict.check.accepts_wrong - verdict.check.refuses_right;
  return step * telling * ((verdict.accepted ? 1 : 0) - verdict.expected);
}

void learn(Score& score, const Verdict& verdict, std::uint64_t clock) {
  const double change = rating_change(verdict, score.attempts);
  const auto attempts = static_cast<double>(score.attempts++);
  if (!score.suspended) {
    score.rating = std::clamp(score.rating + change, -kMaxRating, kMaxRating);
  }
  const double weight = std::max(1.0 / 30, 1 / (attempts + 2));
  const double usual_usd = verdict.after_refusal ? verdict.cost_usd / kCostAfterRefusal : verdict.cost_usd;
  score.cost_usd += (usual_usd - score.cost_usd) * weight;
  score.hours += (verdict.hours - score.hours) * weight;
  // A task that all others had failed was no trial, and does not put the next one off.
  if (!score.suspended || clock >= score.last_clock + kTrialEvery) score.last_clock = clock;
  weigh_doubt(score, verdict);
  if (score.doubt == 0) score.sound_rating += (score.rating - score.sound_rating) * weight;
  // A trial that went well is followed by the next one at once.
  if (score.suspended && verdict.accepted) score.last_clock = 0;
}

void review(Score& score, std::uint64_t clock) {
  if (score.doubt >= kAlarmDoubt / 2 && clock >= score.last_clock + 2 * kTrialEvery) suspend(score);
}

double money_share(double left_usd, double open_tasks) {
  return std::min(left_usd, kShares * left_usd / std::max(open_tasks, 1.0));
}

double time_share(double left_hours, double rounds, double quickest_hours) {
  // Should this attempt be refused, the quickest agent has to do all rounds, and may have bad luck.
  constexpr double kMargin = 2;
  const double spare = left_hours - kMargin * quickest_hours * rounds;
  return std::min(spare / kMargin, kShares * left_hours / rounds);
}

}  // namespace ez::orchestration::selection
