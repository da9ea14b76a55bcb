// The task of `ez do` that runs the check on the untouched tree, as its worker recognises it.
#pragma once

#include <string_view>

namespace ez::orchestration {

// The first line of its script, which runs the variable CHECK.
inline constexpr std::string_view kBaselineMark = "# ez reads the test results of $CHECK.";

}  // namespace ez::orchestration
