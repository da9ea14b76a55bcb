// A verdict in a few plain sentences, each fact once, for the screens of a job (ADR 311). Its steps remain
// the evidence. Pure.
#pragma once

#include "verdict/verdict.h"

namespace ez::verdict {

// "1 bug", "2 bugs"
[[nodiscard]] std::string count_of(std::int64_t count, std::string_view noun);

// Without the empty ones.
[[nodiscard]] std::string join_present(std::vector<std::string> parts, std::string_view separator);

// ez has seen it fail, so it is no matter of opinion.
[[nodiscard]] bool is_bug(const Finding& finding);
// It needs a decision, or is an example that fails without stopping the change.
[[nodiscard]] bool wants_look(const Finding& finding);

struct FindingTally {
  std::int64_t bugs = 0, others = 0, fixed = 0, dismissed = 0;

  [[nodiscard]] bool has_open() const { return bugs + others > 0; }
  // "1 bug, 1 dismissed"; empty without any.
  [[nodiscard]] std::string text() const;
};

// What passes, what fails and what did not run. Findings are not among them.
[[nodiscard]] std::vector<std::string> brief_of(const Verdict& verdict, std::int64_t new_tests);

}  // namespace ez::verdict
