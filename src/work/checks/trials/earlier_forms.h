// What the edited and deleted tests do on the new code, as they were. That decides how much an edit matters
// (docs/workflows/checks.md#changes-to-tests).
#pragma once

#include "checks/trials/edited_tests.h"

namespace ez::agents::checks {

struct EarlierForms {
  std::set<std::string> harmless;  // titles: they still pass, and their new forms have lost no assertion
  // One for each that fails: `behaviour_changed`, or `protected_changed` if it failed before the change too.
  std::vector<Finding> failing;
  std::map<std::string, std::string> lost_assertions;  // by title, as in TestEdit
  bool only_tests_matter = false;  // no other protected file can be why the check needs the change's own
};

// `earlier`: the run of the work with those of its files as they were that are `reverted`.
[[nodiscard]] std::set<std::string> harmless_edits(const EditedTests& edited, const CheckRun& earlier,
                                                   const std::vector<std::string>& reverted);
// `before`: the run on the base; null: there is none.
[[nodiscard]] std::vector<Finding> failing_earlier_forms(const EditedTests& edited, const CheckRun& earlier,
                                                         const CheckRun* before, const CheckRun& work);

}  // namespace ez::agents::checks
