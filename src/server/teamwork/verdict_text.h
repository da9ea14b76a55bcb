// A verdict at a forge: its headline, each finding with a link to its lines, and then its steps. What agents,
// probes and commits say stands in code, where it can mention nobody and link nothing.
#pragma once

#include <functional>

#include "forge/project.h"
#include "git/mirror/mirrors.h"
#include "verdict/verdict.h"

namespace ez::teamwork {

// The commit status of a watched pull request. Names with "ez/" are the checks of tasks.
inline constexpr std::string_view kReviewStatus = "ez-review";

// The address of those lines; empty: they have none.
using LineLinks = std::function<std::string(const verdict::Location&)>;

// To files of `part.head`, or of `part.start` if they were deleted. It runs git; the project outlives it.
[[nodiscard]] LineLinks line_links(const forge::Project& project, const agents::RepositoryPart& part);

[[nodiscard]] std::string finding_text(const verdict::Finding& finding, const LineLinks& links);
// About `bytes` at most. Findings lose their details before any is left out.
[[nodiscard]] std::string verdict_text(const verdict::Verdict& verdict, const LineLinks& links,
                                       std::size_t bytes);

}  // namespace ez::teamwork
