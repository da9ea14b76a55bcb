// Commands whose failure does not end a script that runs with `set -e`. Pure.
#pragma once

#include <string>
#include <string_view>

namespace ez::languages::shell {

// The first `! command` or `a && b` that is written as an assertion and whose status nothing reads, without
// its quotes; empty: there is none.
[[nodiscard]] std::string ignored_failure(std::string_view script);

// Whether it may demand that a command fails: `! pytest`, `pytest && exit 1`, or a look at `$?`.
[[nodiscard]] bool expects_failure(std::string_view script);

}  // namespace ez::languages::shell
