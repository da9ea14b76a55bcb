// The answer of GET /v1/outcomes for people. Pure.
#pragma once

#include <string>

#include "base/value.h"

namespace ez::cli {

// A table for each repository; empty when there is none.
[[nodiscard]] std::string outcome_report_text(const Value::List& repositories);

}  // namespace ez::cli
