// How long an attempt waits for its workspace, its sandbox and its merge, in a repository made for it.
#pragma once

#include "base/result.h"
#include "base/value.h"

namespace ez::loadgen {

struct WorkspacePlan {
  std::int64_t files = 0, workers = 0, rounds = 0;
};

[[nodiscard]] Result<Value> bench_workspace(const WorkspacePlan& plan);
// The same on an environment whose setup has made `prepared` files, with its cost on the disk.
[[nodiscard]] Result<Value> bench_environment(std::int64_t files, std::int64_t prepared, std::int64_t rounds);

}  // namespace ez::loadgen
