// JUnit XML, read as a stream. Pure.
#pragma once

#include "base/result.h"
#include "checks/results/test_results.h"

namespace ez::agents::checks {

// `next` gives the text piece by piece, and then an empty one. INVALID_ARGUMENT: it is malformed, nested too
// deeply, or declares entities; `out` then has a part of it.
[[nodiscard]] Status read_junit(const std::function<std::string_view()>& next, TestCollector& out);

}  // namespace ez::agents::checks
