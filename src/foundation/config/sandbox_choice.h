// Which sandbox the person has chosen with EZ_SANDBOX. ez never falls back to the weaker one by itself.
#pragma once

#include <string_view>

#include "base/result.h"

namespace ez::config {

inline constexpr std::string_view kLandlock = "landlock";
inline constexpr std::string_view kLandlockNotice =
    "Landlock (EZ_SANDBOX), which is weaker than namespaces: a task can learn names and sizes of other files "
    "and list this machine's connections, other programs can reach its servers, and its network limits do "
    "not hold against a cooperating machine nearby";

[[nodiscard]] bool uses_landlock();
// INVALID_ARGUMENT when EZ_SANDBOX has an unknown value.
[[nodiscard]] Status check_sandbox_choice();

}  // namespace ez::config
