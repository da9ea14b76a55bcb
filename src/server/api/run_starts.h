// What starting one run and starting many have in common.
#pragma once

#include <functional>
#include <string>

#include "api/context.h"
#include "orchestration/labels.h"

namespace ez::api {

// Called at most once, on any thread; not at all when the engine stops.
using StartOutcome = std::function<void(const Result<core::Reply>&)>;

// Starts the run that `body` describes. `answer` is only asked for permissions. With an error, `outcome` is
// not called. `own_labels`: those that only the server may give.
[[nodiscard]] Status begin_start(Context& context, const Request& request, const Value& body,
                                 const DeferredPtr& answer, const StartOutcome& outcome,
                                 const orchestration::Labels& own_labels = {});

// {"created":true,"run":"r12"}
[[nodiscard]] std::string started_json(const core::Reply& reply);

}  // namespace ez::api
