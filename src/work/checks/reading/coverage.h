// Which of the changed lines a check has run, from the reports of its runners. Pure.
#pragma once

#include <map>
#include <optional>
#include <set>

#include "verdict/evidence.h"

namespace ez::agents::checks {

inline constexpr std::size_t kMaxCoverageBytes = 32 << 20;
inline constexpr std::string_view kCoverageReports[] = {"coverage/lcov.info", "lcov.info",    "coverage.lcov",
                                                        "coverage.info",      "coverage.out", "cover.out"};

using WatchedLines = std::map<std::string, std::set<std::int64_t>, std::less<>>;  // by path, from 1

struct Coverage {
  std::int64_t covered = 0;
  std::vector<verdict::Location> missed;  // single lines

  [[nodiscard]] verdict::CoverageEvidence evidence() const;
};

// `report`: LCOV trace files and cover profiles of Go, one after the other. Nothing is said of a file that no
// test has loaded, since it may run in another process, nor of one with the LCOV line `ez:incomplete`.
// Nullopt: it knows none of the lines.
[[nodiscard]] std::optional<Coverage> coverage_of(std::string_view report, const WatchedLines& lines);

}  // namespace ez::agents::checks
