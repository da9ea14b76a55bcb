// Commands whose failure does not end a script that runs with `set -e`. Pure.
#pragma once

#include <string>
#include <string_view>

namespace ez::planning {

// The first `! command` or `a && b` that is written as an assertion and whose status nothing reads, without
// its quotes; empty: there is none.
[[nodiscard]] std::string ignored_failure(std::string_view script);

}  // namespace ez::planning
