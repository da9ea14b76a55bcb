#include "cli/review_places.h"

#include <algorithm>
#include <tuple>

#include "cli/review_lines.h"

namespace ez::cli {
namespace {

std::vector<std::int64_t> added_lines_of(const ReviewFile* file) {
  std::vector<std::int64_t> added;
  for (const PatchLine& line : patch_lines(file == nullptr ? "" : file->patch.value_or(""))) {
    if (line.sign == '+') added.push_back(line.line);
  }
  return added;
}

}  // namespace

std::vector<verdict::Location> shown_places(const ReviewContent& review, const verdict::Finding& finding) {
  std::vector<verdict::Location> shown;
  for (const verdict::Location& place : finding.locations) {
    const auto is_within = [&](std::int64_t line) { return line >= place.line && line <= place.end_line; };
    if (std::ranges::any_of(added_lines_of(review.find(place.file, finding.task)), is_within))
      shown.push_back(place);
  }
  if (!shown.empty() || finding.severity == verdict::Severity::kNote)
    return shown.empty() ? finding.locations : shown;
  if (finding.locations.empty() && finding.severity != verdict::Severity::kReview) return {};
  // The files come with the code first.
  const verdict::Location own = finding.place();
  const bool is_failure = finding.kind.ends_with("_failed");
  std::optional<std::tuple<bool, std::size_t, std::int64_t>> best;
  for (std::size_t i = 0; i < review.files.size(); ++i) {
    const ReviewFile& file = review.files[i];
    const bool is_own = file.path == own.file && !is_failure;
    for (const std::int64_t line : added_lines_of(&file)) {
      const std::tuple rank(!is_own, i, is_own ? std::abs(line - own.line) : 0);
      if (best && *best <= rank) continue;
      best = rank;
      shown = {{file.path, line, line}};
    }
  }
  return best ? shown : finding.locations;
}

}  // namespace ez::cli
