#include "checks/check_time.h"

#include "config/text.h"
#include "orchestration/baseline.h"
#include "workplace/environment/described.h"

namespace ez::agents::checks {
namespace {

// The lease of a merge is longer than that of an attempt.
bool has_time_of_job(const protocol::WorkItem& item) {
  return learns_from_repository(item) && item.start_to_close_ms >= orchestration::kJobAttemptMs;
}

}  // namespace

std::chrono::milliseconds check_timeout(const Workplace& place) {
  std::int64_t limit = 0;
  if (const Git* git = place.workspace().git()) {
    if (const auto described = described_for(place.item(), *git); described.ok())
      limit = described->limits.check_timeout_ms;
  }
  if (limit == 0 && has_time_of_job(place.item())) limit = orchestration::kJobCheckMs;
  return std::chrono::milliseconds(limit);
}

AgentClock::AgentClock(const protocol::WorkItem& item) {
  const auto baseline = item.dependencies.find(std::string(orchestration::kBaselineTask));
  if (item.start_to_close_ms == orchestration::kJobAttemptMs && !item.prompt.empty() &&
      baseline != item.dependencies.end() && has_time_of_job(item))
    left_.emplace(orchestration::kJobAgentMs);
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
  return Error(Code::CommandTimeout,
               "the agent was not done within " + config::format_duration_ms(orchestration::kJobAgentMs));
}

}  // namespace ez::agents::checks
