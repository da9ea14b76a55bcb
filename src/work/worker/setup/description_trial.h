// Whether a project's description works: on clean checkouts, as the checks of a later job would run.
//
// Threads: any number at once.
#pragma once

#include "orchestration/file/environment.h"
#include "workplace/job/job.h"

namespace ez::agents {

struct DescriptionTrial {
  struct Problem {
    std::string what;
    std::string output = "";
  };
  std::vector<Problem> problems;   // none: it has passed
  std::vector<std::string> shown;  // for people, like the next
  std::vector<std::string> gaps;   // what stays unchecked
  std::string guessed_setup;       // in one line; empty: the description has its own, or needs none
  bool builds = false;             // its setup ends, and its services start
};

// The item of checks in a job that begins at that commit: without the agent's network.
[[nodiscard]] protocol::WorkItem trial_item(const protocol::WorkItem& item, const std::string& commit);

// `job`: of a trial_item(), whose commit has that description. Errors are not the description's fault.
[[nodiscard]] Result<DescriptionTrial> try_description(const Job& job, const Git& git,
                                                       const orchestration::Environment& description);

}  // namespace ez::agents
