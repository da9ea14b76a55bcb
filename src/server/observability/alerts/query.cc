#include "observability/alerts/query.h"

#include <algorithm>
#include <numeric>
#include <optional>

namespace ez::observability {
namespace {

constexpr std::size_t kMaxSeriesPoints = 512;

// A comparison gives `kept` when it holds, and nothing otherwise.
std::optional<double> apply_operator(std::string_view name, double a, double b, double kept) {
  if (name == "+") return a + b;
  if (name == "-") return a - b;
  if (name == "*") return a * b;
  if (name == "/") return a / b;
  const bool holds =
      name == "!=" ? a != b
                   : (name[0] == '<' && a < b) || (name[0] == '>' && a > b) || (name.back() == '=' && a == b);
  return holds ? std::optional(kept) : std::nullopt;
}

Readings combine_readings(const Query& query, Readings left, Readings right) {
  if (query.name == "or") {
    left.merge(right);
    return left;
  }
  if (query.name == "and" || query.name == "unless") {
    std::erase_if(left, [&](const auto& one) { return right.contains(one.first) != (query.name == "and"); });
    return left;
  }
  const bool left_number = query.operands[0].is_scalar();
  const bool right_number = query.operands[1].is_scalar();
  Readings out;
  for (const auto& [labels, value] : left_number ? right : left) {
    const auto other = right_number ? right.begin() : right.find(labels);
    if (other == right.end()) continue;
    const double first = left_number ? left.begin()->second : value;
    if (const auto result = apply_operator(query.name, first, other->second, value)) out[labels] = *result;
  }
  return out;
}

Readings aggregate_readings(const Query& query, const Readings& readings) {
  std::map<Labels, std::vector<double>> groups;
  for (const auto& [labels, value] : readings) {
    Labels key = labels;
    std::erase_if(key, [&](const auto& label) { return std::ranges::count(query.by, label.first) == 0; });
    groups[key].push_back(value);
  }
  Readings out;
  for (const auto& [labels, values] : groups) {
    double& result = out[labels] = std::accumulate(values.begin(), values.end(), 0.0);
    if (query.name == "avg") result /= static_cast<double>(values.size());
    if (query.name == "count") result = static_cast<double>(values.size());
    if (query.name == "min") result = std::ranges::min(values);
    if (query.name == "max") result = std::ranges::max(values);
  }
  return out;
}

bool matches_all(const std::vector<Query::Matcher>& matchers, const Labels& labels) {
  return std::ranges::all_of(matchers, [&](const Query::Matcher& matcher) {
    const auto found = labels.find(matcher.label);
    return (found == labels.end() ? matcher.value.empty() : found->second == matcher.value) == matcher.equal;
  });
}

}  // namespace

void MetricHistory::watch(const Query& query) {
  for (const Query& operand : query.operands) watch(operand);
  if (query.kind != Query::Kind::kMetric) return;
  std::int64_t& range_ms = watched_[query.name].range_ms;
  range_ms = std::max(range_ms, query.range_ms);
}

void MetricHistory::add(const std::string& name, const Labels& labels, double value, bool counter) {
  const auto watched = watched_.find(name);
  if (watched == watched_.end()) return;
  Points& points = watched->second.series[labels];
  if (points.empty() && counter && before_ms_ > 0) points.emplace_back(before_ms_, 0);  // it is new
  points.emplace_back(now_ms_, value);
  while (points.size() > 1 && points[1].first <= now_ms_ - watched->second.range_ms) points.pop_front();
  if (points.size() <= kMaxSeriesPoints) return;
  // Of the older half, the point whose neighbours are closest says least.
  const auto gap = [](Points::iterator at) { return at[1].first - at[-1].first; };
  auto least = points.begin() + 1;
  for (auto at = least; at != points.begin() + kMaxSeriesPoints / 2; ++at) {
    if (gap(at) < gap(least)) least = at;
  }
  points.erase(least);
}

void MetricHistory::record(std::span<const telemetry::FamilySnapshot> families, std::int64_t now_ms) {
  before_ms_ = std::exchange(now_ms_, now_ms);
  for (const telemetry::FamilySnapshot& family : families) {
    for (const telemetry::SeriesSnapshot& series : family.series) {
      if (family.type == "histogram") {
        add(family.name + "_sum", series.labels, series.value, true);
        add(family.name + "_count", series.labels,
            std::accumulate(series.buckets.begin(), series.buckets.end(), 0.0), true);
      } else {
        add(family.name, series.labels, series.value, family.type == "counter");
      }
    }
  }
  for (auto& [name, watched] : watched_)
    std::erase_if(watched.series, [&](const auto& series) { return series.second.back().first != now_ms; });
}

Readings MetricHistory::select(const Query& metric, std::string_view function) const {
  Readings out;
  for (const auto& [labels, points] : watched_.at(metric.name).series) {
    if (!matches_all(metric.matchers, labels)) continue;
    double& value = out[labels] = points.back().second;
    if (function.empty()) continue;
    // Counters of this process never begin anew: what counts is the value at the range's begin.
    const std::int64_t from_ms = now_ms_ - metric.range_ms;
    const auto after = std::ranges::upper_bound(points, from_ms, {}, &Points::value_type::first);
    value -= after->second;
    if (after != points.begin()) {
      value += (after->second - after[-1].second) * static_cast<double>(after->first - from_ms) /
               static_cast<double>(after->first - after[-1].first);
    }
    if (function == "rate") value /= static_cast<double>(metric.range_ms) / 1000;
  }
  return out;
}

Readings MetricHistory::evaluate(const Query& query) const {
  switch (query.kind) {
    case Query::Kind::kNumber:
      return {{Labels(), query.number}};
    case Query::Kind::kMetric:
      return select(query, "");
    case Query::Kind::kFunction:
      return select(query.operands[0], query.name);
    case Query::Kind::kAggregate:
      return aggregate_readings(query, evaluate(query.operands[0]));
    default:
      return combine_readings(query, evaluate(query.operands[0]), evaluate(query.operands[1]));
  }
}

}  // namespace ez::observability
