// How the time of an attempt is divided between its agent and its checks
// (docs/workflows/verdict.md#time).
//
// Threads: of the Workplace.
#pragma once

#include "workplace/workplace.h"

namespace ez::agents::checks {

// `environment.agent_time`; nullopt: the agent and its checks share the attempt's time.
[[nodiscard]] std::optional<std::int64_t> agent_time_ms(const protocol::WorkItem& item);
// Of one run of a check; 0: what is left of the job.
[[nodiscard]] std::chrono::milliseconds check_timeout(const Workplace& place);

// A clock that runs only while the agent works.
class AgentClock {
 public:
  explicit AgentClock(const protocol::WorkItem& item);
  // Calls `work` while the place has no more time than the agent has left.
  [[nodiscard]] Status run(Workplace& place, const std::function<Status()>& work);

 private:
  std::optional<std::chrono::milliseconds> left_;  // nullopt: it shares the attempt's time with the checks
};

}  // namespace ez::agents::checks
