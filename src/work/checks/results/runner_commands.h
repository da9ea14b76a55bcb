// Adds options to the commands of a check that start a known test runner. A command is changed only
// where nothing but ez reads its output, and a script that is not understood stays as it is. Pure.
#pragma once

#include "checks/reading/coverage.h"
#include "checks/results/output_reader.h"

namespace ez::agents::checks {

inline constexpr std::string_view kTestHooks = "/ez/hooks";  // in the sandbox

struct AskingScript {
  std::string text;
  RunnerEvents events = RunnerEvents::kAsTheyAre;
};
// `only`: the tests that are enough. `goes_on`: failed tests do not end the script. For the ecosystems of the
// `watched` files, runners write reports *.coverage into /ez/tests.
[[nodiscard]] AskingScript ask_runners(std::string_view script, const TestList& only, bool goes_on,
                                       const WatchedLines& watched = {});

// Puts wrappers on PATH that do the same for the runners in `called`, the recipes and scripts that it starts.
[[nodiscard]] AskingScript wrap_runners(AskingScript script, std::string_view called, const TestList& only,
                                        bool goes_on);

// Whether the commands say that they may run no test: they only list or build them, or handle that case.
[[nodiscard]] bool may_run_no_tests(std::string_view commands);

}  // namespace ez::agents::checks
