// What a job and its worker know of failures that may be excused (compare/old_and_flaky.h).
//
// Threads: any number at once.
#pragma once

#include "checks/compare/old_and_flaky.h"
#include "checks/compare/test_report.h"
#include "checks/run/run_check.h"

namespace ez::agents::checks {

// The tests that a large check is expected to fail in this run. Going on past them at once saves the second
// run.
[[nodiscard]] TestList foreseen_failures(const Job& job, std::string_view script);
void foresee_failures(const Job& job, std::string_view script, const CheckRun& before);

// Takes the shortfall from a run without tests, if none ran before the work either. For protected work under
// a gate, only where the runner has built the project: Go, cargo and Maven.
void allow_mere_build(const Workplace& place, CheckRun& run);

// What the task's attempt has settled, for the checks after it.
[[nodiscard]] verdict::TestTerms agreed_terms(const Job& job);
// Whether those terms name it as an old failure.
[[nodiscard]] bool is_agreed_failure(const Job& job, const TestResult& test);

[[nodiscard]] bool is_known_flaky(const Job& job, const TestResult& test);
void remember_flaky(const Job& job, const TestResult& test);

}  // namespace ez::agents::checks
