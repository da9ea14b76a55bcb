// An attempt that its agent could not make now: the account that it works with has reached a limit, a service
// is closed until the morning. The task is put off until the time that the result names, and no attempt of
// retry.max_attempts is used up.
#pragma once

#include <cstdint>

#include "core/progress.h"

namespace ez::core {

namespace pb {
class ReportResult;
}

inline constexpr std::uint32_t kMaxDelays = 50;  // of one task in a row; then it is a failure
inline constexpr std::int64_t kMaxDelayMs = 8LL * 24 * 3'600'000;  // of one: limits by the week exist

// False: the result names neither a time nor an outage, or the task has waited too often or too long
// (outage.h). It is an ordinary failure then.
//
// An agent that rests gets nothing before that time. The task goes to another one that may do it, at once, or
// waits for the first of them. Never sooner again than retry.backoff says. A time that lies behind the task's
// schedule_to_close ends the task. The lease must be ended before.
[[nodiscard]] bool put_off(Context& context, Run& run, std::uint32_t index, const Lease& lease,
                           const pb::ReportResult& command, const TaskError& error);

}  // namespace ez::core
