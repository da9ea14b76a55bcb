// What a project's format, lint, hook, type and build steps said of the final tree. Pure.
#pragma once

#include "verdict/facts.h"

namespace ez::verdict {

struct ProjectSteps {
  std::vector<Step> steps;
  std::vector<Finding> findings;
  std::string shortfall;  // the first reason why the work is not wholly checked; empty: there is none
  std::vector<std::string> passed;  // names of steps of touched parts, without hooks and formatters
  bool has_old_failures = false;
  bool has_untried = false;  // among the steps that do not decide
};

[[nodiscard]] ProjectSteps project_steps_of(const RunFacts& run);
// Of work that is merged.
[[nodiscard]] bool has_remark(const RunFacts& run, std::string_view kind);

}  // namespace ez::verdict
