// Applying a job to a checkout, and taking that back (ADR 307).
#pragma once

#include "api/context.h"
#include "git/workspace/git.h"

namespace ez::api {

void add_apply_routes(Router& router, Context& context);

// The branch to which the server may apply the run for this caller; empty: none. The checkout has to be
// plainly the caller's: they hold the token file of a single server, call from its machine and started the
// run.
[[nodiscard]] std::string callers_branch(const Services& services, const Deferred& caller,
                                         const core::Run& run, const agents::Git& git);

}  // namespace ez::api
