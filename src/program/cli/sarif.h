// A verdict as SARIF 2.1.0, which code scanning and editors read. Pure.
#pragma once

#include "cli/review_content.h"

namespace ez::cli {

// Findings without a file are notifications, since GitHub refuses results without a location.
[[nodiscard]] Value sarif_log(const ReviewContent& review, const std::string& version, bool has_result);

}  // namespace ez::cli
