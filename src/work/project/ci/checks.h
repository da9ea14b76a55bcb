// Chooses the checks among traced calls: each once, with what prepares it, and none that cannot run here.
#pragma once

#include "orchestration/file/environment.h"
#include "project/ci/jobs.h"
#include "project/ci/trace.h"

namespace ez::project {

struct ChosenChecks {
  TracedCalls taken;
  TracedCalls variants;  // of those, with other options
  std::vector<orchestration::SkippedStep> not_run;
  std::set<const languages::Ecosystem*> used;  // of which any tool was seen
  bool uses_containers = false;

  // The calls of one job, in their order.
  void add(const TracedCalls& calls);
  void skip(const TracedCall& call, std::string reason, bool decides = false);
};

[[nodiscard]] ChosenChecks checks_of_ci(const languages::FileTree& tree, const std::vector<CiJob>& jobs);
// Its command, for a shell in that folder.
[[nodiscard]] std::string command_from(const std::string& folder, const TracedCall& call);

}  // namespace ez::project
