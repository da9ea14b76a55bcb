#include "checks/plan/check_time.h"

#include "config/text.h"
#include "workplace/environment/described.h"

namespace ez::agents::checks {
namespace {

constexpr std::int64_t kUsualCheckTimeoutMs = 3'600'000;

}  // namespace

std::optional<std::int64_t> agent_time_ms(const protocol::WorkItem& item) {
  return config::parse_duration_ms(item.environment.string_or("agent_time", ""));
}

std::chrono::milliseconds check_timeout(const Workplace& place) {
  std::int64_t limit = 0;
  if (const Git* git = place.workspace().git()) {
    if (const auto described = described_for(place.item(), *git); described.ok())
      limit = described->limits.check_timeout_ms;
  }
  if (limit == 0 && agent_time_ms(place.item())) limit = kUsualCheckTimeoutMs;
  return std::chrono::milliseconds(limit);
}

AgentClock::AgentClock(const protocol::WorkItem& item) {
  const std::optional<std::int64_t> given = agent_time_ms(item);
  if (given && !item.is<protocol::BaselineTask>()) left_.emplace(*given);
}

Status AgentClock::run(Workplace& place, const std::function<Status()>& work) {
  const auto of_attempt = place.job().time_left();
  if (!left_ || !of_attempt || *of_attempt <= *left_) return work();
  const std::chrono::milliseconds of_checks = *of_attempt - *left_;
  place.reserve_time(of_checks);
  Status status = work();
  left_ = place.job().time_left();
  place.reserve_time(-of_checks);
  if (status.ok() || status.error().message() != place.job().timed_out().message()) return status;
  return Error(Code::CommandTimeout, "the agent was not done within `environment.agent_time` of " +
                                         config::format_duration_ms(agent_time_ms(place.item()).value_or(0)));
}

}  // namespace ez::agents::checks
