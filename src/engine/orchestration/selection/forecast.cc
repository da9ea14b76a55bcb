#include "orchestration/selection/forecast.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <numbers>

#include "base/random.h"

namespace ez::orchestration::selection {
namespace {

constexpr std::uint32_t kMaxPlayedInstances = 64;  // they stand for all
constexpr std::size_t kMaxPlayedTasks = 200'000;
// Widths of log-normal factors: between attempts, and of a mean that rests on none (a factor of two).
constexpr double kAttemptSpread = 0.6;
constexpr double kGuessSpread = 0.7;

struct Effort {
  double cost_usd = 0;
  double hours = 0;
};

class RunPlayer {
 public:
  Effort play(const std::vector<OpenWork>& work) {
    error_ = normal();
    Effort run;
    std::vector<double> ends;
    std::map<std::uint32_t, double> busy_hours;  // by pool
    for (const OpenWork& open : work) {
      const std::uint32_t played = std::min(open.count, kMaxPlayedInstances);
      Effort all{-open.spent_usd, -open.spent_hours};
      double longest = 0;
      for (std::uint32_t i = 0; i < played; ++i) {
        const Effort one = climb(open.ladder);
        all.cost_usd += one.cost_usd * open.count / played;
        all.hours += one.hours * open.count / played;
        longest = std::max(longest, one.hours - open.spent_hours / open.count);
      }
      double begin = 0;
      for (const std::uint32_t before : open.after) begin = std::max(begin, ends[before]);
      ends.push_back(begin + std::max(longest, all.hours / open.side_by_side));
      busy_hours[open.pool] += std::max(all.hours, 0.0) / open.places;
      run.cost_usd += std::max(all.cost_usd, 0.0);
      run.hours = std::max({run.hours, ends.back(), busy_hours[open.pool]});
    }
    return run;
  }

 private:
  double uniform() { return static_cast<double>((random_.next() >> 11) + 1) * 0x1p-53; }
  double normal() {
    const double radius = std::sqrt(-2 * std::log(uniform()));
    return radius * std::cos(2 * std::numbers::pi * uniform());
  }

  Effort climb(const std::vector<Rung>& ladder) {
    Effort task;
    for (const Rung& rung : ladder) {
      const double factor =
          std::exp(kAttemptSpread * (normal() - kAttemptSpread / 2) +
                   kGuessSpread * error_ / std::sqrt(static_cast<double>(rung.attempts + 1)));
      task.cost_usd += rung.cost_usd * factor;
      task.hours += rung.hours * factor;
      if (uniform() <= rung.accepted) break;
    }
    return task;
  }

  SeededRandom random_{1};
  double error_ = 0;  // of the means: the same for all tasks of one play, so it does not average out
};

Prospect prospect_of(std::vector<double> plays) {
  std::sort(plays.begin(), plays.end());
  return {plays[plays.size() / 2], plays[plays.size() * 9 / 10]};
}

}  // namespace

std::vector<Rung> ladder_of(std::vector<Candidate> candidates, Difficulty task, Terms terms,
                            double task_room_usd, std::size_t most, std::size_t& first) {
  std::vector<Rung> ladder;
  while (!candidates.empty() && ladder.size() < most) {
    const Appraisal best = rank_agents(candidates, task, terms).front();
    if (ladder.empty()) {
      first = best.candidate;  // also one that is too dear: the forecast is to show what is missing
    } else if (!best.may_be_chosen()) {
      break;
    }
    const Score score = candidates[best.candidate].score;
    const double cost_usd = task.cost_of(score.cost_usd);
    ladder.push_back({best.accepted, cost_usd, score.hours, score.attempts});
    task.refused(score.rating, terms.check);
    task_room_usd -= cost_usd;
    terms.room_usd = task_room_usd;
    candidates.erase(candidates.begin() + static_cast<std::ptrdiff_t>(best.candidate));
  }
  return ladder;
}

std::vector<Rung> in_races(const std::vector<Rung>& ladder, std::size_t racers) {
  std::vector<Rung> races;
  for (std::size_t i = 0; i < ladder.size(); ++i) {
    if (i % racers == 0) {
      races.push_back(ladder[i]);
      continue;
    }
    Rung& race = races.back();
    const auto [quick, slow] =
        std::minmax({race, ladder[i]}, [](const Rung& a, const Rung& b) { return a.hours < b.hours; });
    race = {1 - (1 - quick.accepted) * (1 - slow.accepted), quick.cost_usd + slow.cost_usd,
            quick.accepted * quick.hours + (1 - quick.accepted) * slow.hours,
            std::min(quick.attempts, slow.attempts)};
  }
  return races;
}

Forecast forecast(const std::vector<OpenWork>& work) {
  std::size_t tasks = 1;
  for (const OpenWork& open : work) tasks += 1 + std::min(open.count, kMaxPlayedInstances);
  RunPlayer player;
  std::vector<double> costs, hours;
  while (costs.size() < std::clamp<std::size_t>(kMaxPlayedTasks / tasks, 20, 400)) {
    const Effort run = player.play(work);
    costs.push_back(run.cost_usd);
    hours.push_back(run.hours);
  }
  return {prospect_of(std::move(costs)), prospect_of(std::move(hours))};
}

}  // namespace ez::orchestration::selection
