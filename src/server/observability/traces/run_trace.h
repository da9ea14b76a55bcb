// The trace of a run, made of its changes of state. What was not seen (before a restart, beyond a bound) is
// filled in from the run's record, which knows when attempts began and ended but not what they did. Pure.
#pragma once

#include <map>
#include <set>
#include "core/effects.h"
#include "observability/traces/reported.h"

namespace ez::observability {

inline constexpr std::size_t kMaxTraceSpans = 50'000;

struct Timeline {
  std::vector<core::RunEvent> events;  // in the order of the log
  std::vector<Reported> reports;
  std::vector<Span> others;  // of runs that its tasks started, and its own that belong to no task
  bool child_is_kept = false;
  bool lost_events = false;
  std::size_t bytes = 0;
  std::int64_t due_ms = INT64_MAX;  // from then on there may be something to send

  [[nodiscard]] bool is_whole(const core::Run& run) const {
    return !lost_events && !events.empty() && events[0].at_ms == run.created_ms;
  }
};

using AgentNames = std::map<AgentId, std::string>;

// A number for each end of a task; the same after a restart of the server or a move to another version.
using TaskEnds = std::set<std::uint64_t>;

// What is not over ends at `now_ms`. The spans of tasks in `sent` are marked as that.
[[nodiscard]] Trace run_trace(const core::Run& run, const Timeline& timeline, const AgentNames& agents,
                              std::int64_t now_ms, const TaskEnds& sent = {});
// Only the tasks that are over and not in `sent`; their ends are added to `added`.
[[nodiscard]] Trace ended_tasks(const core::Run& run, const Timeline& timeline, const AgentNames& agents,
                                std::int64_t now_ms, const TaskEnds& sent, TaskEnds& added);

struct HumanWaits {
  static constexpr std::int64_t kUnknown = -1;  // as the count
  std::int64_t count = 0;
  std::int64_t ms = 0;
};
// Approvals, conflicts and paused tasks that have been decided.
[[nodiscard]] HumanWaits human_waits(const Timeline& timeline);

}  // namespace ez::observability
