// The behaviours under a heading of a person's description, in their words. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace ez::orchestration::goals {

// Each item of a list with what is nested in it, and each paragraph, also under lower headings.
// PLAN_INVALID unless exactly one heading has that title, and some text.
[[nodiscard]] Result<std::vector<std::string>> behaviours_under(std::string_view description,
                                                                std::string_view heading);

}  // namespace ez::orchestration::goals
