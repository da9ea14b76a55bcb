// What is looked at before a run is started: its inputs, and whether its repositories can be worked with.
// What would fail at each task is refused once, before a run exists.
#pragma once

#include <string>

#include "base/result.h"
#include "base/value.h"
#include "core/run.h"
#include "git/mirror/mirrors.h"

namespace ez::api {

// Whether check_start() has anything to look for on the disk.
[[nodiscard]] bool names_repositories(const core::WorkflowVersion& workflow);

struct StartPoint {
  std::string commit;         // with which the run begins; empty: it has no repository
  bool with_changes = false;  // it holds what was in no commit
  std::string base;           // of a goal: the name that it follows; empty: none
  // In place of these: what Mirrors::prepare() has to fetch first.
  std::optional<agents::RunRepository> to_fetch;
};

// Binds `given` to the declared inputs, checks those of type git and the repository that the workflow names
// with them (agents/workspace/git_start.h). `with_changes`: what is changed in its working tree and not
// committed becomes part of the run. Errors: INPUT_INVALID, REPOSITORY_INVALID, BRANCH_CHECKED_OUT,
// INVALID_ARGUMENT, GIT_FAILED, EXPRESSION_FAILED, EXPRESSION_COST. Reads the file system and starts short
// gits. `roots`: security/confinement.h.
[[nodiscard]] Result<StartPoint> check_start(const std::shared_ptr<const core::WorkflowVersion>& workflow,
                                             const Value& given, bool with_changes,
                                             const std::vector<std::string>& roots);

}  // namespace ez::api
