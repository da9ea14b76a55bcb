// What the review of one run keeps of its whole job: name, request, messages, summaries and caught bugs
// (ADR 311).
#pragma once

#include "api/context.h"

namespace ez::api {

// `review`: of `run`, with its dismissals. It gains `heading` and `brief` in any case. Waits for the engine.
[[nodiscard]] Status add_job_story(Context& context, const Deferred& caller, const core::Run& run,
                                   Value& review);

}  // namespace ez::api
