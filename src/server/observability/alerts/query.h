// The part of PromQL that rules inside the server may use (docs/operate/telemetry.md), and the recent values
// of metrics that it is evaluated over. One thread at a time.
#pragma once

#include <deque>
#include <map>
#include <span>
#include <string>
#include <vector>
#include "base/result.h"
#include "telemetry/metrics.h"

namespace ez::observability {

using Labels = std::map<std::string, std::string>;
using Readings = std::map<Labels, double>;

struct Query {
  enum class Kind : std::uint8_t { kNumber, kMetric, kFunction, kAggregate, kOperator };
  struct Matcher {
    std::string label, value;
    bool equal = true;
  };
  Kind kind = Kind::kNumber;
  std::string name;  // of the metric, function, aggregate or operator
  double number = 0;
  std::vector<Matcher> matchers;
  std::int64_t range_ms = 0;
  std::vector<std::string> by;
  std::vector<Query> operands;

  [[nodiscard]] bool is_scalar() const;
};

// Errors: EXPRESSION_INVALID.
[[nodiscard]] Result<Query> parse_query(std::string_view text);

class MetricHistory {
 public:
  // Keeps what the query needs, from the next record() on.
  void watch(const Query& query);
  void record(std::span<const telemetry::FamilySnapshot> families, std::int64_t now_ms);
  // At the time of the last record().
  [[nodiscard]] Readings evaluate(const Query& query) const;

 private:
  using Points = std::deque<std::pair<std::int64_t, double>>;
  struct Watched {
    std::int64_t range_ms = 0;
    std::map<Labels, Points> series;
  };
  void add(const std::string& name, const Labels& labels, double value, bool counter);
  [[nodiscard]] Readings select(const Query& metric, std::string_view function) const;

  std::map<std::string, Watched> watched_;
  std::int64_t before_ms_ = 0, now_ms_ = 0;
};

}  // namespace ez::observability
