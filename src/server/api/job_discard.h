// Discarding finished work, and taking that back. These wait for the engine and git, and answer
// `DecidedWork`.
#pragma once

#include "api/context.h"
#include "git/workspace/git.h"

namespace ez::api {

// A branch that the workflow names may have other work, and a mirror's goes with its run.
[[nodiscard]] bool has_disposable_branch(const core::Run& run);

[[nodiscard]] Result<Value> discard_run_branch(const Services& services, const core::Run& run,
                                               const agents::Git& git);

// All runs of its job that are not applied, or only those of a review's fix. With `restores` they come back.
[[nodiscard]] Result<Value> discard_job(Context& context, const Deferred& caller, const core::Run& run,
                                        const agents::Git& git, bool restores);

}  // namespace ez::api
