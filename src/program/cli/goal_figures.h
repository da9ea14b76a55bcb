// The figures of a goal in words: requirements, cost, what is to go, and waits. Pure.
#pragma once

#include <string>
#include <vector>

#include "base/value.h"

namespace ez::cli {

// Text of a person or a model as one printable line.
[[nodiscard]] std::string on_line(std::string_view text, std::size_t width);

// Of the view of a run: "3 of 5 requirements hold", "$1.20 of $20.00".
[[nodiscard]] std::string holding_text(const Value& run);
[[nodiscard]] std::string spent_text(const Value& run);
// What has ended the goal from outside, which its shortfall does not say. May be empty.
[[nodiscard]] std::string interruption_text(const Value& run);
// Of the view of a goal: ", after $20.00 in earlier runs". May be empty.
[[nodiscard]] std::string earlier_cost_text(const Value& view);

// Of an estimate. The short form is "about $3.10 and 1h20m" where finished tasks back that, otherwise the
// number of open tasks; empty when there is none.
[[nodiscard]] std::string to_go_text(const Value& estimate, const Value::List& waiting_for);
[[nodiscard]] std::string estimate_text(const Value& estimate, const Value::List& waiting_for);

// Of an open outage: "for the model provider until 03:20:00 UTC (in 9m10s)", and then why.
[[nodiscard]] std::string present_wait_text(const Value& outage, std::int64_t now_ms);
[[nodiscard]] std::string wait_reason_text(const Value& outage);
// One line for each cause for which the run has waited: "2h10m for the network until 05:20:00 UTC: …".
[[nodiscard]] std::vector<std::string> past_wait_lines(const Value& run);

}  // namespace ez::cli
