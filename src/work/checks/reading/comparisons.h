// What the assertions of a test compare, however a framework spells that: `assertLessEqual(a, b)` and
// `assert a <= b` are the same, and `assertTrue(a)` compares nothing (ADR 334). Pure.
#pragma once

#include "checks/reading/test_outline.h"

namespace ez::agents::checks {

// Whether a comparison of `was` has neither an equal nor a stricter one in `now`, or `now` has gained an
// alternative, as in `or True`. Operands are not compared.
[[nodiscard]] bool loses_comparison(const std::vector<Statement>& was, const std::vector<Statement>& now);

}  // namespace ez::agents::checks
