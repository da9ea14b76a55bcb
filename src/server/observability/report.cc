#include "observability/report.h"

#include <algorithm>
#include "base/clock.h"
#include "orchestration/publishing.h"

namespace ez::observability {
namespace {

std::optional<double> quotient(std::int64_t part, std::int64_t whole) {
  if (whole <= 0) return std::nullopt;
  return static_cast<double>(part) / static_cast<double>(whole);
}

// By nearest rank.
std::optional<double> percentile_seconds(std::vector<std::int64_t> ms, std::size_t percent) {
  if (ms.empty()) return std::nullopt;
  std::ranges::sort(ms);
  return quotient(ms[(ms.size() * percent + 99) / 100 - 1], 1000);
}

}  // namespace

void Report::add(const core::Run& run) {
  ++runs_;
  if (run.state == core::RunState::kFailed) ++failed_;
  const bool turned_down = orchestration::tells_closed_unmerged(run.error.message);
  if (turned_down) ++turned_down_;
  if (run.state == core::RunState::kSucceeded) {
    ++succeeded_;
    durations_ms_.push_back(run.finished_ms - run.created_ms);
  }
  cost_microusd_ += run.cost_microusd;
  if (run.costs) {
    for (const auto& [key, sum] : *run.costs) {
      if (key.source == core::CostSource::kChild)
        cost_microusd_ -= sum.microusd;  // counts as a run of its own
    }
  }
  const RunFigures figures = run_figures(run);
  work_.attempts += figures.attempts;
  work_.failed_attempts += figures.failed_attempts;
  (turned_down ? work_.discarded_ms : work_.kept_ms) += figures.kept_ms;
  work_.discarded_ms += figures.discarded_ms;
  if (!turned_down)
    work_.merge_ms.insert(work_.merge_ms.end(), figures.merge_ms.begin(), figures.merge_ms.end());
  if (uptimes_.empty() || run.created_ms < uptimes_[0].first) return;
  const auto known = known_waits_.find(run.id);
  const HumanWaits waits = known == known_waits_.end() ? HumanWaits{} : known->second;
  if (waits.count == HumanWaits::kUnknown) return;
  ++watched_;
  waits_.count += waits.count;
  waits_.ms += waits.ms;
}

std::pair<std::int64_t, std::int64_t> Report::uptime_ms() const {
  const auto& spans = led_ ? *led_ : uptimes_;
  if (spans.empty()) return {0, 0};
  const std::int64_t first_ms = std::max(from_ms_, spans[0].first);
  std::int64_t up_ms = 0, reached_ms = first_ms;
  for (const auto& [from_ms, to_ms] : spans) {
    up_ms += std::max<std::int64_t>(0, std::min(to_ms, to_ms_) - std::max(from_ms, reached_ms));
    reached_ms = std::max(reached_ms, to_ms);
  }
  return {up_ms, to_ms_ - first_ms};
}

Value Report::view() const {
  using std::to_string;
  Value::List figures, left_out;
  const auto figure = [&](const char* name, const char* title, const char* unit, std::optional<double> value,
                          const std::string& method, const char* why_not) {
    if (value) {
      figures.emplace_back(Value::Map{
          {"name", name}, {"title", title}, {"unit", unit}, {"value", *value}, {"method", method}});
    } else {
      left_out.emplace_back(Value::Map{{"name", name}, {"title", title}, {"why", why_not}});
    }
  };
  const std::int64_t merges = std::ssize(work_.merge_ms);
  const auto [up_ms, known_ms] = uptime_ms();
  figure(
      "completion_rate", "Completion rate", "share",
      quotient(succeeded_, succeeded_ + failed_ + turned_down_),
      to_string(succeeded_) + " runs succeeded, " + to_string(failed_) + " failed" +
          (turned_down_ == 0 ? "; cancelled ones do not count"
                             : ", " + to_string(turned_down_) +
                                   " had a pull request closed unmerged; other cancelled ones do not count"),
      "no run succeeded or failed");
  figure("availability", "Availability", "share", quotient(up_ms, known_ms),
         (led_ ? "time in which the cluster had a leader, by its own record, from "
               : "time in which the server ran, by its own record, from ") +
             format_time(to_ms_ - known_ms),
         "the server has no record of that time");
  figure("run_duration_p95", "Run duration, p95", "seconds", percentile_seconds(durations_ms_, 95),
         "start to end, nearest rank of " + to_string(succeeded_) + " runs that succeeded",
         "no run succeeded");
  figure("error_rate", "Error rate", "share", quotient(work_.failed_attempts, work_.attempts),
         to_string(work_.failed_attempts) + " of " + to_string(work_.attempts) + " attempts failed",
         "there was no attempt");
  figure("discarded_work", "Work thrown away", "share",
         quotient(work_.discarded_ms, work_.discarded_ms + work_.kept_ms),
         "time of attempts that failed, were cancelled or were turned down in a pull request, of the time of "
         "all",
         "no attempt took any time");
  figure("cost_per_merged_change", "Cost a merged change", "usd",
         quotient(cost_microusd_, cost_microusd_ > 0 ? merges * 1'000'000 : 0),
         "cost of all runs, failed ones too, over " + to_string(merges) + " merged tasks",
         merges > 0 ? "no cost was recorded" : "nothing was merged");
  figure("time_to_merge", "Time to merge", "seconds", percentile_seconds(work_.merge_ms, 50),
         "from when a task could run until it was on the run's branch, median of " + to_string(merges),
         "nothing was merged");
  figure("human_minutes", "Human minutes asked for", "minutes",
         quotient(waits_.ms, watched_ > 0 ? 60'000 : 0),
         "how long " + to_string(waits_.count) + " questions waited for a person (not their effort), in " +
             to_string(watched_) + " runs watched throughout",
         "no run was watched throughout");
  return Value::Map{{"from", format_time(from_ms_)},
                    {"to", format_time(to_ms_)},
                    {"runs", runs_},
                    {"figures", std::move(figures)},
                    {"left_out", std::move(left_out)}};
}

}  // namespace ez::observability
