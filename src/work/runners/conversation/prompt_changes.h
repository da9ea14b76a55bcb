// What a session is told of a prompt that has changed since it was read. Pure.
#pragma once

#include "base/value.h"

namespace ez::agents {

// Hashes of the heading and of the whole text of each section.
[[nodiscard]] Value::List prompt_fingerprint(std::string_view prompt);
// Only the changed sections, if `earlier` has the same headings; otherwise the whole prompt.
[[nodiscard]] std::string changed_prompt_text(const Value::List& earlier, std::string_view prompt);

}  // namespace ez::agents
