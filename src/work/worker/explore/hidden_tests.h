// Keeps an author's tests of new requirements from their judge. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace ez::agents {

// The `diff` from `before` to `after`, without the added lines of tests that name one of the `requirements`
// of which `before` has no test. Other tests may replace earlier ones, which the judge has to see.
[[nodiscard]] std::string without_new_tests(std::string_view diff, const std::string& path,
                                            const std::string& before, const std::string& after,
                                            std::vector<std::string> requirements);

}  // namespace ez::agents
