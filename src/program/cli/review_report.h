// The files in which CI systems take the findings of a review (docs/start/review.md#in-ci).
#pragma once

#include "base/result.h"
#include "cli/review_content.h"

namespace ez::cli {

// Workflow commands of GitHub Actions, one for each place.
[[nodiscard]] std::string github_annotations(const ReviewContent& review);
// GitLab's Code Quality report.
[[nodiscard]] Value code_quality_report(const ReviewContent& review);
// Both, and `markdown` as the summary, into a folder that exists.
[[nodiscard]] Status write_review_report(const std::string& folder, const ReviewContent& review,
                                         std::string_view markdown);

}  // namespace ez::cli
