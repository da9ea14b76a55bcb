// The first steps of every work item: its log, its trace and its secrets.
#pragma once

#include <functional>

#include "workplace/job/job.h"

namespace ez::agents {

inline constexpr std::chrono::seconds kLogWait{30};  // for the rest of the log after the work is done

struct JobRequest {
  Host host;
  ArtifactPort& artifacts;
  const protocol::WorkItem& item;
  LogPort& log;
  const Cancellation& cancel;
  SecretSources secrets = {};
  LeaseWaits* waits = nullptr;
};

// Blocks; any number of threads at once. Always gives a result of this item; what went wrong is in its error.
[[nodiscard]] protocol::TaskResult run_job(const JobRequest& request, const AttemptSecrets::Work& work);

}  // namespace ez::agents
