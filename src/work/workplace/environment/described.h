// The description of a work item's project (project/description.h) at the commit where its run began, so that
// no task of the run can weaken it. Only an environment with `from: repository` learns anything.
//
// Threads: any. The last descriptions are cached.
#pragma once

#include "git/workspace/git.h"
#include "orchestration/file/environment.h"
#include "project/ci_needs.h"
#include "protocol/work_item.h"

namespace ez::agents {

[[nodiscard]] bool learns_from_repository(const protocol::WorkItem& item);

// REQUEST_INVALID, GIT_FAILED.
[[nodiscard]] Result<orchestration::Environment> described_at_base(const protocol::WorkItem& item);
// The same; a task of a goal also gets the parts and kinds of steps that the goal has added so far.
[[nodiscard]] Result<orchestration::Environment> described_for(const protocol::WorkItem& item,
                                                               const Git& git);

// For a workspace on a later commit, of an item that learns: that commit's file may change the setup and add
// services. A project that began without tests has no check to weaken, and is described anew, except in `ez
// do`.
[[nodiscard]] Result<orchestration::Environment> environment_at(const protocol::WorkItem& item,
                                                                const Git& git, const std::string& commit);

// From the commit that has that description.
[[nodiscard]] Result<project::CiNeeds> ci_needs_for(const protocol::WorkItem& item, const Git& git,
                                                    const std::string& commit);

// Adds those of `later` that are new. A server that the project had keeps its place.
void gain_services(std::vector<orchestration::Service>& services,
                   const std::vector<orchestration::Service>& later);

// From which the `files` of that environment are copied.
[[nodiscard]] Result<std::string> commit_of_examples(const protocol::WorkItem& item, const Git& git,
                                                     const std::string& commit);

// The command of that tree's own tests, for a goal, whose tests change as it goes. Empty: it has none.
[[nodiscard]] std::string tests_of_tree(const protocol::WorkItem& item, const project::FileTree& tree);

}  // namespace ez::agents
