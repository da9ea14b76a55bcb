// Carries out what a person has chosen on the review screen.
#pragma once

#include "cli/review_browser.h"
#include "cli/session.h"

namespace ez::cli {

// Starts a server if none runs. Comments that were sent leave `marks`. WRONG_STATE when the work is no longer
// that of `review`.
[[nodiscard]] Result<int> carry_out_review(Session& session, const Arguments& given,
                                           const ReviewContent& review, ReviewChoice choice,
                                           ReviewMarks& marks);

[[nodiscard]] Status demand_same_work(Api& api, const ReviewContent& seen);

// Has an agent fix it, as a job of `ez do` in the repository here.
[[nodiscard]] Result<int> fix_finding(Session& session, const Arguments& given, const ReviewContent& review,
                                      const verdict::Finding& finding);
// Or takes that back. Starts a server if none runs.
[[nodiscard]] Status dismiss_finding(Session& session, const Arguments& given, const ReviewContent& review,
                                     const verdict::Finding& finding, bool dismissed);

}  // namespace ez::cli
