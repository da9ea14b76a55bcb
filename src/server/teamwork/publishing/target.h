// Target: where the work in one repository of a run is pushed and proposed, under the names that the forge
// has for them now. Blocks.
#pragma once

#include "teamwork/ports.h"
#include "teamwork/publishing/commits.h"

namespace ez::teamwork {

struct Target {
  std::size_t index = 0;  // among Mirrors::parts()
  agents::RepositoryPart part;
  Value::List recorded;                     // its pull requests, as the run last recorded them
  std::unique_ptr<forge::Project> project;  // has the pull requests and their base
  std::unique_ptr<forge::Project> fork;     // has their branches; null: `project` has them
  bool reports_to_fork = false;             // the token cannot set statuses in `project`
  bool is_public = false;                   // `project` is
  config::RepositorySource upstream;        // of `project`
  config::RepositorySource remote;          // of the branches
  std::string default_branch;               // of `remote`
  agents::RemoteHead base;
  PublishedCommits commits;

  [[nodiscard]] forge::Project& status_project() const { return reports_to_fork ? *fork : *project; }
  [[nodiscard]] std::string fork_name() const { return fork ? fork->name() : ""; }
};

// `rules`: as Workflow::publish; `record`: last_record(). Errors: those of forges and mirrors.
[[nodiscard]] Result<Target> find_target(const Ports& ports, const core::Run& run, const Value& rules,
                                         const Value& record, std::size_t index,
                                         const agents::RepositoryPart& part);

// The forge of the run's first repository; makes no call.
[[nodiscard]] Result<std::unique_ptr<forge::Project>> first_project(const Ports& ports, const core::Run& run);

}  // namespace ez::teamwork
