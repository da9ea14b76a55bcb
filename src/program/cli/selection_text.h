// Choices, scores and forecasts of the API as text for people. Pure.
#pragma once

#include <string>
#include <string_view>

#include "base/value.h"

namespace ez::cli {

// The list of that name; an empty one when there is none.
[[nodiscard]] std::string decimal_text(double number, int decimals);

// Of `selection` of a task: a table for each choice.
[[nodiscard]] std::string choices_text(const Value& selection);
[[nodiscard]] std::string scores_text(const Value& scores);
[[nodiscard]] std::string voters_text(const Value& voters);

// The limits that a run would pass, in the worst of ten cases.
struct Dangers {
  bool budget = false;
  bool deadline = false;
};
[[nodiscard]] Dangers dangers_of(const Value& forecast);
// The figures, and what to do when a limit is in danger.
[[nodiscard]] std::string forecast_text(const Value& forecast);
[[nodiscard]] std::string forecast_basis_text(const Value& forecast);

}  // namespace ez::cli
