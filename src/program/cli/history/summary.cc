#include "cli/history/summary.h"

#include <cmath>

#include "cli/selection_text.h"
#include "cli/text.h"
#include "orchestration/selection/intervals.h"
#include "orchestration/selection/outcomes.h"

namespace ez::cli::history {
namespace {

AgentSamples samples_of(const std::vector<TrialOutcome>& outcomes) {
  AgentSamples samples;
  for (const TrialOutcome& outcome : outcomes) {
    AgentSample& sample = samples[outcome.agent];
    sample.runs.emplace_back(outcome.run);
    if (!outcome.not_counted.empty()) {
      ++sample.undecided;
      continue;
    }
    if (outcome.solved) ++sample.solved;
    if (outcome.accepted) ++sample.accepted;
    if (outcome.accepted && !outcome.solved) ++sample.accepted_wrong;
    sample.costs_usd.push_back(static_cast<double>(outcome.cost_microusd) / 1e6);
    sample.seconds.push_back(static_cast<double>(outcome.duration_ms) / 1e3);
  }
  return samples;
}

}  // namespace

ComparisonReport report_of(const std::vector<TrialOutcome>& outcomes) {
  ComparisonReport report = comparison_report(samples_of(outcomes), true);
  Value::List views;
  std::int64_t cost = 0, wrong = 0, accepted = 0, uncounted = 0;
  for (const TrialOutcome& outcome : outcomes) {
    const bool counts = outcome.not_counted.empty();
    cost += outcome.cost_microusd;
    if (!counts) ++uncounted;
    if (counts && !outcome.solved) ++wrong;
    if (counts && !outcome.solved && outcome.accepted) ++accepted;
    views.emplace_back(Value::Map{{"commit", outcome.commit},
                                  {"agent", outcome.agent},
                                  {"run", outcome.run},
                                  {"solved", counts ? Value(outcome.solved) : Value()},
                                  {"accepted", outcome.accepted},
                                  {"not_counted", counts ? Value() : Value(outcome.not_counted)},
                                  {"cost_microusd", outcome.cost_microusd},
                                  {"duration_ms", outcome.duration_ms}});
  }
  report.view.set("outcomes", std::move(views));
  report.view.set("cost_microusd", cost);
  if (wrong > 0)
    report.text += "The visible check accepted " + std::to_string(accepted) + " of " + std::to_string(wrong) +
                   " wrong results.\n";
  if (uncounted > 0) report.text += "Runs that are not counted: " + std::to_string(uncounted) + ".\n";
  report.text += "The comparison cost " + money_text(cost) + ".\n";
  if (outcomes.empty()) report.text.clear();
  return report;
}

std::string csv_of(const std::vector<TrialOutcome>& outcomes) {
  std::string csv(orchestration::selection::kOutcomesHead);
  csv.insert(csv.size() - 1, ",accepted,seconds,run");
  for (const TrialOutcome& outcome : outcomes) {
    if (!outcome.not_counted.empty()) continue;
    csv += orchestration::selection::outcome_line(
        outcome.commit, outcome.agent, {outcome.solved, static_cast<double>(outcome.cost_microusd) / 1e6});
    csv.insert(csv.size() - 1, (outcome.accepted ? ",1," : ",0,") +
                                   decimal_text(static_cast<double>(outcome.duration_ms) / 1e3, 1) + "," +
                                   outcome.run);
  }
  return csv;
}

Value::List ratings_of(const std::vector<TrialOutcome>& outcomes) {
  const auto mean = [](const std::vector<double>& amounts, double unit) -> std::int64_t {
    return std::llround(orchestration::selection::mean_of(amounts).mean * unit);
  };
  Value::List ratings;
  for (const auto& [agent, sample] : samples_of(outcomes)) {
    if (sample.seconds.empty()) continue;
    ratings.emplace_back(Value::Map{{"agent", agent},
                                    {"tasks", static_cast<std::int64_t>(sample.seconds.size())},
                                    {"solved", static_cast<std::int64_t>(sample.solved)},
                                    {"cost_microusd", mean(sample.costs_usd, 1e6)},
                                    {"time_ms", mean(sample.seconds, 1e3)}});
  }
  return ratings;
}

}  // namespace ez::cli::history
