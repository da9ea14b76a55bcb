// Lessons in an AGENTS.md. Pure.
#pragma once

#include <string>
#include <vector>

#include "base/result.h"

namespace ez::cli {

// Each item of a list and each paragraph, on one line; a block of code goes with what stands before it.
[[nodiscard]] std::vector<std::string> lessons_in_markdown(std::string_view markdown);

// The file with a marked section that has those lessons which the rest of it does not have. The rest keeps
// its bytes. Errors: INVALID_ARGUMENT.
[[nodiscard]] Result<std::string> with_lessons(std::string_view markdown,
                                               const std::vector<std::string>& lessons);

}  // namespace ez::cli
