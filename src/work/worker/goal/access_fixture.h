// The access test in the hands of a test writer (orchestration/goal/access.h). Threads: of the Workplace.
#pragma once

#include "worker/goal/test_trials.h"

namespace ez::agents {

// Writes driver and rules into the tree, if the writer is asked for the fixture. `base`: the tree that it
// began with. Errors: CHECK_REFUSED, GIT_FAILED, IO_FAILED.
[[nodiscard]] Status write_access_files(const Workplace& place, const std::string& base);
// Gives the fixture its verdict, from what can be tried before its routes exist.
[[nodiscard]] Status try_access_fixture(const Workplace& place, const std::string& commit,
                                        WrittenTest& fixture);

}  // namespace ez::agents
