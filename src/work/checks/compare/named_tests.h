// The tests of a goal's requirement are those with its id in their names. Pure.
#pragma once

#include "checks/compare/check_run.h"

namespace ez::agents::checks {

// By whole words, in any case and with any separators: "TestR1Empty" names R1, and "R10" does not.
[[nodiscard]] bool names_requirement(std::string_view name, std::string_view id);
// `asked`: {requirement, path}.
[[nodiscard]] TestList tests_of_requirement(const CheckRun& run, const Value& asked);
// Nullopt: the run lists none of them.
[[nodiscard]] std::optional<bool> do_tests_pass(const CheckRun& run, const Value& asked);
// Whether the run has that test with other parameters.
[[nodiscard]] bool has_other_row(const CheckRun& run, const TestResult& test);
// Makes a run fail that has passed without those tests. `asked` may be null; its `count` says how many there
// are at least, and is 0 if no runner has listed them yet.
void demand_named_tests(CheckRun& run, const Value& asked);

}  // namespace ez::agents::checks
