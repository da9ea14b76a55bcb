// Which tests of a goal's product a person wrote, by the history of their file. A job cannot edit those.
#pragma once

#include "checks/reading/work_changes.h"

namespace ez::agents::checks {

// Whether the work's change of that test file touches one. `edits`: all of the work's. Errors: GIT_FAILED.
[[nodiscard]] Result<bool> edits_owners_tests(const Git& git, const ProtectedPaths& paths,
                                              const std::string& base, const WorkFile& file,
                                              const std::vector<TestEdit>& edits);

}  // namespace ez::agents::checks
