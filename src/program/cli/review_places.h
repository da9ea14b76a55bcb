// Where a forge can show a finding: in a pull request, only on a line that the change adds or edits. Pure.
#pragma once

#include "cli/review_content.h"

namespace ez::cli {

// Its locations on such lines. If it has none and is more than a note, the added line that is nearest to it,
// or the first one of the changed code. Its own locations where the change adds no line.
[[nodiscard]] std::vector<verdict::Location> shown_places(const ReviewContent& review,
                                                          const verdict::Finding& finding);

}  // namespace ez::cli
