// An attempt steps back for another task of its run that changes the same lines: it is put off (delay.h) for
// as long as that one works or is merged.
#pragma once

#include "core/progress.h"

namespace ez::core {

namespace pb {
class Command;
}

// The result that the server reports in the place of the attempt's worker.
[[nodiscard]] pb::Command step_back(const Lease& lease, const std::string& for_task,
                                    const std::string& files);
// The timer of a task that was put off has fired. True: it is set again.
[[nodiscard]] bool stays_back(Context& context, Run& run, std::uint32_t index);

}  // namespace ez::core
