// Precision and recall of the anomaly detector on the Numenta Anomaly Benchmark, beside plain thresholds.
//
//   anomaly_bench FOLDER     a checkout of github.com/numenta/NAB; only data/ and labels/ are read
//
// The first 15 % of a series are for learning, as in NAB. Marked points that are at most an hour apart are
// one alarm, as a person would get it. An alarm is right when it begins in a labelled window, and has found
// that.
#include <algorithm>
#include <cmath>
#include <cstdio>
#include <fstream>
#include <iterator>
#include <set>
#include <span>
#include "base/json.h"
#include "base/rfc3339.h"
#include "observability/alerts/detector.h"

namespace {

constexpr std::int64_t kOneAlarmMs = 3'600'000;

struct Point {
  std::int64_t at_ms;
  double value;
};

// "2014-04-10 07:15:00…"
std::int64_t time_of(const std::string& text) {
  return ez::parse_rfc3339(text.substr(0, 10) + "T" + text.substr(11, 8) + "Z").value_or(0);
}

std::vector<Point> read_series(const std::string& path) {
  std::ifstream file(path);
  std::vector<Point> points;
  std::string line;
  std::getline(file, line);
  while (std::getline(file, line))
    points.push_back({time_of(line), std::stod(line.substr(line.find(',') + 1))});
  return points;
}

struct Score {
  const char* name;
  double alarms = 0, right = 0, windows = 0, found = 0;

  template <typename Marks>
  void add(std::span<const Point> points, const ez::Value::List& labelled, Marks marks) {
    std::set<const ez::Value*> hit;
    std::int64_t marked_ms = 0;
    for (const Point& point : points) {
      if (!marks(point) || point.at_ms - std::exchange(marked_ms, point.at_ms) <= kOneAlarmMs) continue;
      ++alarms;
      for (const ez::Value& window : labelled) {
        if (point.at_ms < time_of(window.as_list()[0].as_string()) ||
            point.at_ms > time_of(window.as_list()[1].as_string()))
          continue;
        ++right;
        hit.insert(&window);
      }
    }
    windows += static_cast<double>(labelled.size());
    found += static_cast<double>(hit.size());
  }
};

}  // namespace

int main(int argc, char** argv) {
  const std::string folder = argc == 2 ? argv[1] : "";
  std::ifstream file(folder + "/labels/combined_windows.json");
  const auto labels = ez::parse_json(std::string(std::istreambuf_iterator<char>(file), {}));
  if (!labels.ok()) {
    std::fputs("usage: anomaly_bench FOLDER-OF-NAB\n", stderr);
    return 2;
  }
  Score detected{"ez"}, deviations{"mean +- 3 deviations"}, range{"beyond the learned range"};
  for (const auto& [name, windows] : labels->as_map()) {
    const std::vector<Point> points = read_series(folder + "/data/" + name);
    const auto learned = std::span(points).first(points.size() * 15 / 100);
    const auto judged = std::span(points).subspan(learned.size());
    ez::observability::Detector detector;
    double mean = 0, variance = 0, least = HUGE_VAL, most = -HUGE_VAL;
    for (const Point& point : learned) mean += point.value / static_cast<double>(learned.size());
    for (const Point& point : learned) {
      detector.take(point.at_ms, point.value);
      variance += std::pow(point.value - mean, 2) / static_cast<double>(learned.size());
      least = std::min(least, point.value);
      most = std::max(most, point.value);
    }
    detected.add(judged, windows.as_list(),
                 [&](Point point) { return detector.take(point.at_ms, point.value).unusual; });
    deviations.add(judged, windows.as_list(),
                   [&](Point point) { return std::abs(point.value - mean) > 3 * std::sqrt(variance); });
    range.add(judged, windows.as_list(),
              [&](Point point) { return point.value < least || point.value > most; });
  }
  std::printf("%zu series, %.0f windows\n", labels->as_map().size(), detected.windows);
  for (const Score& score : {detected, deviations, range}) {
    std::printf("%-26s alarms %5.0f  precision %.2f  recall %.2f\n", score.name, score.alarms,
                score.right / score.alarms, score.found / score.windows);
  }
}
