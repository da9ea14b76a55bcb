// The merge queue in the views of runs, and the count of what its checks say.
#pragma once

#include <string_view>

#include "api/context.h"
#include "core/view_queue.h"

namespace ez::api {

// The caller of that request, now. It must not outlive `answer`.
[[nodiscard]] core::QueueReader queue_reader(Context& context, const Deferred& answer);

// Goes on with the run and its `merge_queue` as of one moment. Call it on the render thread, where `go_on`
// runs too.
void with_merge_queue(Context& context, const DeferredPtr& answer, const Cow<core::Run>& run,
                      std::function<void(const Cow<core::Run>&, Value)> go_on);

// `result`: passed, failed or conflict.
[[nodiscard]] telemetry::Counter& merge_candidates(Context& context, std::string_view result);

}  // namespace ez::api
