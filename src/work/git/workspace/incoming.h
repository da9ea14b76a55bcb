// Finds the commits of people that a goal lacks (orchestration/goal/sync.h).
//
// Threads: plain functions. Errors: GIT_FAILED, REPOSITORY_BUSY.
#pragma once

#include <functional>

#include "base/value.h"
#include "git/workspace/git_run_branch.h"

namespace ez::agents {

struct SourceTip {
  std::string name;     // empty: the base is no branch
  std::string commit;   // empty: there is no such branch
  bool is_new = false;  // the goal's head lacks it
};

[[nodiscard]] Result<SourceTip> source_tip(const Git& git, std::string name, std::string commit,
                                           const std::string& head);
// A branch or remote-tracking branch of that repository. A tag or a commit does not move.
[[nodiscard]] Result<SourceTip> local_base(const Git& git, const std::string& name, const std::string& head);

using FindBase = std::function<Result<SourceTip>(const std::string& name, const std::string& head)>;
// The output of a sync step for its `sources`. An error of `find_base` becomes a part of it.
[[nodiscard]] Result<Value> find_incoming(const Git& git, const RunOrigin& origin, const Value::List& sources,
                                          const FindBase& find_base);

}  // namespace ez::agents
