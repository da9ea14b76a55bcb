// What a run of the tests adds to evidence and remarks (docs/formats/proof.md). Pure.
#pragma once

#include "base/remark.h"
#include "checks/compare/check_run.h"
#include "checks/results/test_comparison.h"
#include "verdict/evidence.h"

namespace ez::agents::checks {

[[nodiscard]] verdict::Counts counts_of(const TestResults& tests);
// Without its commit. `more`: suites that only the change's own settings have.
[[nodiscard]] verdict::CheckRecord check_record(const CheckRun& run, const std::vector<CheckRun>& more = {});
// Of an attempt; its `terms` are handed on to later checks. `run` has tests. `changed`: old failures that
// were let fail in another way.
[[nodiscard]] verdict::TestsEvidence test_evidence(const CheckRun& run, const TestList& red_before,
                                                   const LostTests& lost, const TestList& changed);

// For people: tests that failed before their own assertions; there is at least one.
[[nodiscard]] Remark setup_remark(const TestList& tests);
// For people: what was excused or left out, and which reports were ignored.
[[nodiscard]] std::vector<Remark> test_remarks(const CheckRun& run);
[[nodiscard]] Remark broken_suite_remark(const CheckRun& suite);
// The end of an output, for a finding.
[[nodiscard]] std::string last_words_of(std::string_view output);

}  // namespace ez::agents::checks
