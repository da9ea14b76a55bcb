// Recognises checks that pass whatever the work is: `true`, `echo ok`, `npm test || true`, `exit 0`. Pure.
#pragma once

#include <string_view>

namespace ez::languages::shell {

// Follows lists, pipelines, groups, conditions and loops as `bash -eo pipefail` runs them, without running
// anything. An unknown program may fail, and so may a script with other syntax, such as functions or `case`.
[[nodiscard]] bool cannot_fail(std::string_view script);

}  // namespace ez::languages::shell
