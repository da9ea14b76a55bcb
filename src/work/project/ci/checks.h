// The checks that were chosen for a project, and those that are only named.
#pragma once

#include <map>

#include "orchestration/file/environment.h"
#include "project/ci/jobs.h"
#include "project/ci/trace.h"

namespace ez::project {

// Ends the reason of a command that is not run.
inline constexpr std::string_view kGuessRuns = ", so the usual command runs instead";

struct ChosenChecks {
  TracedCalls taken;
  std::vector<orchestration::SkippedStep> not_run;
  std::map<std::string, std::set<std::string>> jobs_of_skipped;  // by command
  std::set<const languages::Ecosystem*> used;                    // of which any tool was seen
  bool uses_containers = false;
  bool has_tests = false;   // that run as the CI has them
  std::string preparation;  // as in CiNeeds

  void take(TracedCall step);
  // Guesses from the calls of one task: each check once, after what prepares it.
  void add(const TracedCalls& calls);
  void skip(const TracedCall& call, std::string reason, bool decides = false, const std::string& job = "");
  // A skipped command that reads like one that runs gets its job in front. So a verdict tells them apart, and
  // leaving the first to CI keeps the second.
  void tell_skipped_from_taken();
};

// Its command, for a shell in that folder.
[[nodiscard]] std::string command_from(const std::string& folder, const TracedCall& call);

}  // namespace ez::project
