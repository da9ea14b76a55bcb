// Step: the work becomes a commit on the attempt's branch, and the workspace goes. Failed work is committed
// too; when it broke the limit of the disk, without the files that are large and new.
#pragma once

#include "workplace/job/job.h"

namespace ez::agents {

struct CommitRequest {
  Workspace workspace;  // in which nothing runs
  bool succeeded;
  bool over_disk;
  bool check_is_protected;
  std::string summary;  // the agent's own, for the message
};

struct CommitResponse {
  Status status;       // an error only for work that had succeeded, and would be lost or must not be merged
  bool final = false;  // no retry fixes that
  std::string branch;  // empty, like the next, when nothing has changed
  std::string commit;
  std::int64_t changed_files = 0;
  std::vector<Remark> remarks;
};

[[nodiscard]] CommitResponse commit_work(const Job& job, CommitRequest request);

}  // namespace ez::agents
