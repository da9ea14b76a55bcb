// The expressions of GitHub Actions. What the contexts do not have is kCiUnknown, and so is what depends on
// it.
#pragma once

#include "base/value.h"

namespace ez::project {

// With each `${{ }}` in its texts replaced. A text that is one expression gets the type of its value.
[[nodiscard]] Value resolve_expressions(const Value& value, const Value& contexts);
// False only if an `if:` is known not to hold.
[[nodiscard]] bool condition_may_hold(const Value& condition, const Value& contexts);

}  // namespace ez::project
