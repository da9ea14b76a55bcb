// The figures of GET /v1/report for people. Pure.
#pragma once

#include <string>
#include "base/value.h"

namespace ez::cli {

[[nodiscard]] std::string period_report_text(const Value& report);
// One page that needs nothing else. `appendix`: plain text that stands below the figures.
[[nodiscard]] std::string period_report_html(const Value& report, std::string_view appendix);

}  // namespace ez::cli
