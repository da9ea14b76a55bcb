// The reports that a check leaves as files. No link is followed.
//
// Threads: any.
#pragma once

#include <set>
#include "base/result.h"
#include "checks/results/test_results.h"

namespace ez::agents::checks {

// Paths below `tree` that may be reports: those that `commands` name, and those in the usual places.
[[nodiscard]] std::vector<std::string> report_candidates(const std::string& tree, std::string_view commands);

// When the file was last changed, which no command can set; -1: it is not there.
[[nodiscard]] std::int64_t changed_at_ns(const std::string& path);

// JUnit XML, TAP or Go's events. Any other file adds nothing. An error says why a report is to be ignored: it
// is not newer than `since_ns`, too large or malformed.
[[nodiscard]] Status read_report(const std::string& folder, const std::string& name, std::int64_t since_ns,
                                 const TestCollector::Mask& mask, TestCollector& out);

struct HookReport {
  std::set<std::string> hooks;  // that have reported
  std::size_t open = 0;         // runners that began and did not end
  std::size_t went_on = 0;      // runners whose status was dropped without a look at their tests
};
// What the files of hooks/ have written: a JSON list on each line.
[[nodiscard]] Result<HookReport> read_hook_report(const std::string& folder, const std::string& name,
                                                  TestCollector& out);

}  // namespace ez::agents::checks
