// Runs the job of `ez review` for a change in the repository here.
#pragma once

#include <functional>

#include "cli/session.h"

namespace ez::cli {

// `sum_up` is called while the server is there, and gives the exit status; an empty change has no run, and no
// such call. An interrupted review is cancelled.
using SumUpReview = std::function<Result<int>(Api& api, const std::string& run)>;
[[nodiscard]] Result<int> review_change(Session& session, const Arguments& given, const SumUpReview& sum_up);

}  // namespace ez::cli
