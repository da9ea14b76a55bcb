#include "teamwork/outcomes/figures.h"

#include <algorithm>

#include "base/clock.h"
#include "core/selection.pb.h"
#include "teamwork/outcomes/past.h"

namespace ez::teamwork {
namespace {

// A shorter period counts as a week.
double changes_per_week(std::int64_t changes, std::int64_t period_ms) {
  constexpr std::int64_t kWeekMs = 7LL * 24 * 3'600'000;
  return static_cast<double>(changes * kWeekMs) / static_cast<double>(std::max(period_ms, kWeekMs));
}

Value counted_share(std::int64_t count, std::int64_t of) {
  return Value::Map{
      {"count", count},
      {"of", of},
      {"share", of == 0 ? Value() : Value(static_cast<double>(count) / static_cast<double>(of))}};
}

Value past_figures(const core::pb::RepositoryPast& past) {
  return Value::Map{{"from", format_time(past.from_ms())},
                    {"to", format_time(past.to_ms())},
                    {"merged", past.changes()},
                    {"merged_per_week", changes_per_week(past.changes(), past.to_ms() - past.from_ms())},
                    {"without_push", counted_share(past.by_one_person(), past.pull_requests())},
                    {"reverted", counted_share(past.reverted(), past.changes())},
                    {"time_to_merge_ms", past.timed() == 0 ? Value() : Value(past.median_merge_ms())}};
}

}  // namespace

Value outcome_figures(const std::vector<SharedPull>& pulls, const core::pb::RepositoryPast* past,
                      std::int64_t to_ms) {
  std::map<core::pb::PullOutcome, std::int64_t> counts;
  std::vector<std::int64_t> times;
  std::int64_t untouched = 0, cost_microusd = 0, from_ms = to_ms;
  for (const SharedPull& pull : pulls) {
    ++counts[pull->outcome()];
    if (pull->outcome() == core::pb::PULL_OPEN) continue;
    from_ms = std::min(from_ms, pull->requested_ms());
    for (const auto& cost : pull->costs()) cost_microusd += cost.microusd();
    if (pull->outcome() == core::pb::PULL_REJECTED) continue;
    times.push_back(std::max<std::int64_t>(pull->ended_ms() - pull->requested_ms(), 0));
    if (!pull->changed_by_person()) ++untouched;
  }
  const std::int64_t merged = std::ssize(times);
  return Value::Map{{"namespace", pulls[0]->namespace_()},
                    {"repository", pulls[0]->repository()},
                    {"open", counts[core::pb::PULL_OPEN]},
                    {"rejected", counts[core::pb::PULL_REJECTED]},
                    {"merged", merged},
                    {"merged_per_week", changes_per_week(merged, to_ms - from_ms)},
                    {"without_push", counted_share(untouched, merged)},
                    {"reverted", counted_share(counts[core::pb::PULL_REVERTED], merged)},
                    {"time_to_merge_ms", merged == 0 ? Value() : Value(median_ms(times))},
                    {"cost_per_merged_microusd", merged == 0 ? Value() : Value(cost_microusd / merged)},
                    {"before_ez", past == nullptr || past->changes() == 0 ? Value() : past_figures(*past)}};
}

}  // namespace ez::teamwork
