// What the text of a person's own change says about the other trees that could decide something (ADR 317).
//
// Errors: GIT_FAILED. Threads: of the Workplace.
#pragma once

#include "checks/compare/added_tests.h"
#include "checks/trials/edited_tests.h"

namespace ez::agents::checks {

// A review of commits that come neither from a fork nor from an agent of ez.
[[nodiscard]] bool is_own_change(const Workplace& place, const WorkChanges& changes);

// False: that file only gains test cases, or is new test data.
[[nodiscard]] Result<bool> may_affect_earlier_tests(const Git& git, const WorkChanges& changes,
                                                    const EditedTests& edited, const WorkFile& file);
// Whether it deletes or moves a file that no protected tree restores. Runners may have found tests by it.
[[nodiscard]] bool removes_sources(const WorkChanges& changes);
// Whether it changes such a file. Tests may be generated from it.
[[nodiscard]] bool edits_sources(const WorkChanges& changes);
[[nodiscard]] Result<FilesByName> files_with_names(const Git& git, const std::string& commit,
                                                   const std::set<std::string>& names);

}  // namespace ez::agents::checks
