#include "observability/alerts/anomalies.h"

#include <cmath>
#include "base/clock.h"
#include "observability/alerts/rules.h"

namespace ez::observability {
namespace {

constexpr std::size_t kMaxWatchedSeries = 100;
constexpr std::int64_t kRememberedMs = 30 * 86'400'000LL;

struct AnomalyKind {
  const char* series;
  const char* query;  // [] stands for the step
  const char* title;
  const char* unit;
  double least_rise;  // what is less interests nobody, however unusual it is
};

constexpr AnomalyKind kAnomalyKinds[] = {
    {"queue_age", "ez_task_oldest_ready_seconds", "The longest wait for an agent", " s", 60},
    {"stuck_runs", "ez_runs_stuck", "The number of stuck runs", "", 1},
    {"failure_rate",
     "100 * sum(increase(ez_attempts_failed_total[])) / (sum(increase(ez_tasks_assigned_total[])) >= 5)",
     "The share of attempts that fail", " %", 20},
    {"cost", "3600 * sum by (namespace) (rate(ez_cost_usd_total[]))", "The cost", " USD an hour", 5},
    {"duration", "increase(ez_run_duration_seconds_sum[]) / increase(ez_run_duration_seconds_count[])",
     "The duration of a run", " s", 60}};

}  // namespace

Anomalies::Anomalies(std::int64_t step_ms, MetricHistory& history, Store& store, telemetry::Registry& metrics)
    : step_ms_(step_ms),
      history_(history),
      store_(store),
      gauges_(metrics.gauges("ez_anomaly", "1 while a series is unusually high for this time.",
                             {"series", "subject"})) {
  for (const AnomalyKind& kind : kAnomalyKinds) {
    std::string text;
    for (const char c : std::string_view(kind.query)) {
      text += c;
      if (c == '[') text += std::to_string(step_ms) + "ms";
    }
    history.watch(queries_.emplace_back(parse_query(text).value()));
  }
}

void Anomalies::look(std::int64_t now_ms) {
  if (looked_ms_ == 0 || now_ms < looked_ms_) looked_ms_ = now_ms;
  if (now_ms - looked_ms_ < step_ms_) return;
  looked_ms_ = now_ms - (now_ms - looked_ms_) % step_ms_;
  for (auto& [key, watched] : watched_) watched.sentence.clear();
  for (std::size_t kind = 0; kind < queries_.size(); ++kind) {
    for (const auto& [labels, value] : history_.evaluate(queries_[kind])) {
      if (std::isfinite(value)) judge(kind, labels, value, now_ms);
    }
  }
  for (const auto& [key, watched] : watched_)
    gauges_.with({key.first, key.second}).set(watched.sentence.empty() ? 0 : 1);
  store_.forget_points(now_ms - kRememberedMs);
}

void Anomalies::judge(std::size_t kind, const Labels& labels, double value, std::int64_t now_ms) {
  const AnomalyKind& of = kAnomalyKinds[kind];
  Key key{of.series, ""};
  for (const auto& [name, text] : labels) key.second.append(key.second.empty() ? "" : "/").append(text);
  const std::string stored = key.first + " " + key.second;
  const bool known = watched_.contains(key);
  if (!known && !labels.empty() && watched_.size() >= kMaxWatchedSeries) return;
  Watched& watched = watched_[key];
  if (!known) {
    for (const auto& [at_ms, earlier] : store_.points(stored)) watched.detector.take(at_ms, earlier);
  }
  store_.add_point(stored, now_ms, value);
  const Detector::Verdict verdict = watched.detector.take(now_ms, value);
  if (!verdict.unusual || value - verdict.usual < of.least_rise) return;
  watched.sentence = of.title + (labels.empty() ? "" : " in " + key.second) + " was " + short_number(value) +
                     of.unit + " at " + format_time(now_ms).substr(11, 5) + " UTC, against " +
                     short_number(verdict.usual) + of.unit + " " + std::string(verdict.against) + ".";
}

std::string Anomalies::sentence(const Labels& labels) const {
  if (!labels.contains("series") || !labels.contains("subject")) return "";
  const auto found = watched_.find({labels.at("series"), labels.at("subject")});
  return found == watched_.end() ? "" : found->second.sentence;
}

}  // namespace ez::observability
