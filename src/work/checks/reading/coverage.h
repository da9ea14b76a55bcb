// How many of the changed lines a check has run, from the report that the project's own tool leaves. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "git/workspace/changes.h"

namespace ez::agents::checks {

inline constexpr std::size_t kMaxCoverageBytes = 32 << 20;
inline constexpr std::string_view kCoverageReports[] = {"coverage/lcov.info", "lcov.info",    "coverage.lcov",
                                                        "coverage.info",      "coverage.out", "cover.out"};

struct Coverage {
  std::int64_t covered = 0;
  std::vector<std::string> missed;  // "path:line"
};

// `report`: an LCOV trace file or a cover profile of Go. Nullopt: it knows none of the lines.
[[nodiscard]] std::optional<Coverage> coverage_of(std::string_view report,
                                                  const std::vector<FileChange>& files);

}  // namespace ez::agents::checks
