// Step: the files that an attempt reports besides its commit.
#pragma once

#include "workplace/workplace.h"

namespace ez::agents {

struct ArtifactsRequest {
  const Workplace& place;                        // stopped
  std::vector<protocol::ArtifactRef> of_runner;  // such as the transcript
  bool only_looks;                               // at another's commit: what it writes is not wanted
};

struct ArtifactsResponse {
  std::vector<protocol::ArtifactRef> artifacts;
  std::vector<Remark> remarks;
};

// After a check that passed: $EZ_ARTIFACTS, and what the task's patterns name.
[[nodiscard]] Status take_task_artifacts(const Workplace& place, ArtifactsResponse& response);
// However it ended: the runner's, and what an agent wrote where no commit keeps it.
void add_other_artifacts(ArtifactsRequest request, ArtifactsResponse& response);
// The next attempt believes the artifact that holds the session, so a task's own of that name is renamed.
void free_session_name(std::vector<protocol::ArtifactRef>& artifacts);

}  // namespace ez::agents
