// What a project's format, lint, hook, type and build steps said of the final tree. Pure.
#pragma once

#include "verdict/facts.h"

namespace ez::verdict {

struct ProjectSteps {
  std::vector<Step> steps;
  std::string shortfall;  // why the work is not wholly checked; empty: nothing is missing
  // Names of steps:
  std::vector<std::string> passed;  // of touched parts, without hooks and formatters
  std::vector<std::string> red_before;
  std::vector<std::string> not_checked;  // that do not decide
};

[[nodiscard]] ProjectSteps project_steps_of(const RunFacts& run);

}  // namespace ez::verdict
