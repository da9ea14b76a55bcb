// Alerting rules in the file format of Prometheus.
#pragma once

#include <optional>
#include "observability/alerts/query.h"

namespace ez::observability {

struct Rule {
  std::string name;
  Query query;
  std::int64_t for_ms = 0;
  Labels labels;
  Labels annotations;  // templates
};

// Errors name file, line and column.
[[nodiscard]] Result<std::vector<Rule>> parse_rules(std::string_view text, const std::string& path);

// Fills in {{ $labels.NAME }}, {{ $value }} and {{ $value | humanize }}; nothing when it has anything else.
[[nodiscard]] std::optional<std::string> fill_template(std::string_view text, const Labels& labels,
                                                       double value);
// "12", "0.25", "1234".
[[nodiscard]] std::string short_number(double value);

}  // namespace ez::observability
