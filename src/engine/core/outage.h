// Tasks that wait for trouble outside their work, and the run's history of that
// (ADR 256). A task waits with its lease (ReportOutage) or is put off
// (delay.h). Tasks that wait for the same cause share one entry.
#pragma once

#include "core/progress.h"

namespace ez::core {

namespace pb {
class NoteSleep;
class Outage;
}  // namespace pb

inline constexpr int kMaxOutages = 50;                        // in the history of a run
inline constexpr std::int64_t kMaxOutageMs = 24 * 3'600'000;  // in a run without a deadline
inline constexpr std::int64_t kMaxOutagePauseMs = 300'000;    // between two tries, unless the end is known
// A cause that returns within this time continues its entry.
inline constexpr std::int64_t kSameOutageMs = 600'000;

// How long the run has waited for the present outage of that cause.
[[nodiscard]] std::int64_t outage_waited_ms(const Run& run, const std::string& cause, std::int64_t now_ms);
[[nodiscard]] bool has_waited_too_long(const Run& run, const pb::Outage& outage, std::int64_t now_ms);
// A key that has never worked is a mistake in the setup. For the task's `own_agent`, any answer to the run
// shows that it once had keys; a reviewer's model must have answered itself.
[[nodiscard]] bool has_never_worked(const Run& run, const pb::Outage& outage, bool own_agent);
// Until the next try of a task that has waited `waited_ms`.
[[nodiscard]] std::int64_t outage_pause_ms(const Context& context, const pb::Outage& outage,
                                           std::int64_t waited_ms);

void begin_outage_wait(Context& context, Run& run, std::uint32_t index, const pb::Outage& outage,
                       std::int64_t until_ms);
void end_outage_wait(Context& context, Run& run, std::uint32_t index);
// Fails a goal that may not wait, because no other attempt or plan would help.
void give_up_goal(Context& context, Run& run, const pb::Outage& outage, const std::string& code);
// Adds a sleep of the machine to the history of the runs with a task at work.
void record_sleep(Context& context, const pb::NoteSleep& sleep);
// A copy for views and notices in which every task at work waits for the disk, since a full log cannot say
// so. The run itself if `since_ms` is 0.
[[nodiscard]] Cow<Run> with_full_disk(const Cow<Run>& run, std::int64_t since_ms);

}  // namespace ez::core
