// Where the work of a run or a task is in its repository.
#pragma once

#include <string>

#include "core/run.h"
#include "git/workspace/changes.h"

namespace ez::api {

struct Services;

struct CommitRange {
  std::string from, to;  // commits; empty: nothing was changed
  bool merged = false;
  Value::List includes = {};       // as the review of the API has them
  std::string conflict_base = "";  // likewise
};

// What an apply brings. Of a job or a goal, that has the work of its earlier runs too.
[[nodiscard]] Result<CommitRange> range_of_run(const Services& services, const agents::Git& git,
                                               const core::Run& run);
// From before its first merge to after its last one.
[[nodiscard]] Result<CommitRange> range_of_merges(const agents::Git& git, const core::Run& run);
[[nodiscard]] Result<CommitRange> range_of_task(const agents::Git& git, const core::Run& run,
                                                const core::Task& task, std::uint32_t attempt);
[[nodiscard]] Value changed_file_view(const agents::FileChange& file);

// The run's repository, or the server's mirror of it.
[[nodiscard]] Result<agents::Git> open_repository_of(const Services& services, const core::Run& run);

// The commit that its last attempt has left; empty: none. Reads the repository.
[[nodiscard]] Result<std::string> unmerged_commit(const Services& services, const core::Run& run,
                                                  const core::Task& task);

}  // namespace ez::api
