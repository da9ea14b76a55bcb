// Stores an agent's files as the person's `git add` would, through their clean filters.
#pragma once

#include "jobs/checkout_update.h"

namespace ez::jobs {

// Rewrites the trees of the update. REPOSITORY_INVALID: it would bring commits with such a file in plain form
// onto their branch. GIT_FAILED, also when a filter fails.
[[nodiscard]] Status pass_filters(const agents::Git& git, CheckoutUpdate& update);

}  // namespace ez::jobs
