#include "orchestration/selection/replay.h"

#include <algorithm>
#include <numeric>

#include "base/random.h"

namespace ez::orchestration::selection {
namespace {

class Replay {
 public:
  Replay(const Outcomes& table, const ReplayOptions& options) : table_(table), options_(options) {}

  ReplayFigures of_policy() {
    for (std::uint64_t i = 0; i < options_.orders; ++i) {
      begin_order(options_.seed + i);
      const std::span<const std::size_t> all(order_);
      const std::size_t half = all.size() / 2;
      scores_ = options_.first_scores;
      for (std::size_t done = 0; done < options_.tasks; ++done) {
        if (options_.first_scores.empty() && (done == 0 || done == half))
          start_from(done == half ? all.first(half) : all.subspan(half));
        climb(order_[done], options_.tasks - done);
      }
    }
    return figures();
  }

  ReplayFigures of_agent(std::size_t agent) {
    for (std::uint64_t i = 0; i < options_.orders; ++i) {
      begin_order(options_.seed + i);
      for (const std::size_t task : std::span(order_).first(options_.tasks)) {
        if (!table_.tasks[task][agent]) continue;
        ++played_;
        attempt(task, agent);
      }
    }
    return figures();
  }

 private:
  void begin_order(std::uint64_t seed) {
    seed_ = seed;
    left_usd_ = options_.budget_usd;
    order_.resize(table_.tasks.size());
    std::iota(order_.begin(), order_.end(), std::size_t{0});
    SeededRandom random(seed);
    for (std::size_t i = order_.size() - 1; i > 0; --i) std::swap(order_[i], order_[random.below(i + 1)]);
  }

  void start_from(std::span<const std::size_t> tasks) {
    scores_.resize(table_.agents.size());
    for (const std::size_t agent : options_.agents) {
      double count = 0, solved = 0, cost_usd = 0;
      for (const std::size_t task : tasks) {
        const std::optional<Outcome>& outcome = table_.tasks[task][agent];
        if (!outcome) continue;
        ++count;
        solved += outcome->solved ? 1 : 0;
        cost_usd += outcome->cost_usd;
      }
      scores_[agent] = first_score((solved + kUnknownSolves) / (count + 1),
                                   count == 0 ? kUnknownCostUsd : cost_usd / count, 0);
      scores_[agent].attempts = static_cast<std::uint64_t>(count);
    }
  }

  void climb(std::size_t task, std::size_t open_tasks) {
    ++played_;
    std::vector<std::size_t> untried = options_.agents;
    std::erase_if(untried, [&](std::size_t agent) { return !table_.tasks[task][agent]; });
    Difficulty difficulty;
    Terms terms{options_.check, options_.worth_usd, money_share(left_usd_, static_cast<double>(open_tasks))};
    std::vector<Candidate> candidates;
    while (!untried.empty() && left_usd_ > 0) {
      candidates.clear();
      for (const std::size_t agent : untried) candidates.push_back({scores_[agent]});
      terms.clock = clock_;
      const Appraisal best = rank_agents(candidates, difficulty, terms).front();
      if (!best.may_be_chosen()) return;
      const std::size_t chosen = untried[best.candidate];
      std::erase(untried, chosen);
      Verdict verdict = attempt(task, chosen);
      verdict.expected = best.accepted;
      verdict.after_refusal = difficulty.was_refused();
      learn(scores_[chosen], verdict, ++clock_);
      for (Score& score : scores_) review(score, clock_);
      if (verdict.accepted) return;
      difficulty.refused(scores_[chosen].rating, options_.check);
      terms.room_usd -= verdict.cost_usd;
    }
  }

  // Of the check, in [0, 1): the same for every policy.
  [[nodiscard]] double luck(std::size_t task, std::size_t agent) const {
    SeededRandom random(seed_ * 0x9E3779B97F4A7C15ULL + task * 0xD1B54A32D192ED03ULL +
                        agent * 0x8CB92BA72F3D8DD7ULL);
    (void)random.next();
    return static_cast<double>(random.next() >> 11) * 0x1p-53;
  }

  Verdict attempt(std::size_t task, std::size_t agent) {
    const Outcome& outcome = *table_.tasks[task][agent];
    Verdict verdict;
    verdict.check = options_.check;
    verdict.accepted = outcome.solved ? luck(task, agent) >= options_.check.refuses_right
                                      : luck(task, agent) < options_.check.accepts_wrong;
    if (outcome.cost_usd > left_usd_) verdict.accepted = false;  // cut off where the budget ends
    verdict.cost_usd = std::min(outcome.cost_usd, left_usd_);
    left_usd_ -= verdict.cost_usd;
    spent_usd_ += verdict.cost_usd;
    if (verdict.accepted) ++(outcome.solved ? right_ : wrong_);
    return verdict;
  }

  [[nodiscard]] ReplayFigures figures() const {
    if (played_ == 0) return {};
    return {100 * right_ / played_, 100 * wrong_ / played_, spent_usd_ / played_};
  }

  const Outcomes& table_;
  const ReplayOptions& options_;
  std::uint64_t seed_ = 0;
  std::vector<std::size_t> order_;
  std::vector<Score> scores_;
  std::uint64_t clock_ = 0;
  double left_usd_ = 0;
  double played_ = 0, right_ = 0, wrong_ = 0, spent_usd_ = 0;
};

}  // namespace

ReplayFigures replay_policy(const Outcomes& table, const ReplayOptions& options) {
  return Replay(table, options).of_policy();
}

ReplayFigures replay_agent(const Outcomes& table, const ReplayOptions& options, std::size_t agent) {
  return Replay(table, options).of_agent(agent);
}

}  // namespace ez::orchestration::selection
