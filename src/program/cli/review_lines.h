// The lines of a patch, and those that a finding is about. Pure.
#pragma once

#include "verdict/verdict.h"

namespace ez::cli {

struct PatchLine {
  char sign = ' ';        // '+', '-', ' '; '@' for the head of a hunk, '\' for git's remark
  std::int64_t line = 0;  // in the work; of a removed line, the one that follows
  std::int64_t old_line = 0;
  std::string text;
};

[[nodiscard]] std::vector<PatchLine> patch_lines(std::string_view patch);

// Their indexes, rising; none when the patch does not reach the location.
[[nodiscard]] std::vector<std::size_t> lines_of_finding(const std::vector<PatchLine>& lines,
                                                        const verdict::Finding& finding,
                                                        const verdict::Location& location);

}  // namespace ez::cli
