// Examples in documentation that run as tests: those of Python (also in text files), Elixir and Rust. Pure.
#pragma once

#include <string_view>
#include <vector>

#include "checks/reading/test_outline.h"

namespace ez::agents::checks {

// They are named after what they document. No check runs with their earlier text put back, so in one that
// expects anything, each statement counts as an assertion. `prompts`: the project runs examples at a prompt.
[[nodiscard]] std::vector<TestCase> doctests_of(std::string_view path, std::string_view text, bool prompts);

}  // namespace ez::agents::checks
