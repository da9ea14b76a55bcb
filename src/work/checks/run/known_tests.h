// The tests of the trees on which a check has passed in this run, so that no comparison has to repeat it.
//
// Threads: any number at once.
#pragma once

#include "checks/run/run_check.h"

namespace ez::agents::checks {

void remember_tests(const Job& job, const Git& git, const std::string& commit, std::string_view script,
                    const CheckRun& run);
// Null: they are not known.
[[nodiscard]] std::shared_ptr<const TestResults> remembered_tests(const Job& job, const Git& git,
                                                                  const std::string& commit,
                                                                  std::string_view script);

}  // namespace ez::agents::checks
