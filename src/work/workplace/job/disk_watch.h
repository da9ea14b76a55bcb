// A full disk is no fault of the work: a job waits for room, and repeats what has failed without it
// (ADR 258). The file system says whether it is full, never a
// command's output.
#pragma once

#include <atomic>
#include <functional>
#include <optional>
#include <string>

#include "workplace/job/job.h"

namespace ez::agents {

// DISK_FULL when the workspaces, the repository (may be empty) or /tmp have no room.
[[nodiscard]] Status check_disks(const WorkspaceManager& workspaces, const std::string& repository);

// Shared by all jobs of one lease.
class DiskWatch {
  friend class DiskPeriod;
  std::atomic<std::uint64_t> times_full_{0};
};

// The time since its construction. Threads: any.
class DiskPeriod {
 public:
  explicit DiskPeriod(const Job& job);
  // Looks now. DISK_FULL also when any look of this lease has found a disk full during the period.
  [[nodiscard]] Status look() const;

 private:
  const Job job_;
  const std::uint64_t times_before_;
};

// Returns when there is room, or when the job is cancelled or may not wait any longer.
void wait_for_disk(const Job& job);

// Runs `step`, and again after a wait if it fails for a full disk. Its last status, or DISK_FULL.
[[nodiscard]] Status retry_on_full_disk(const Job& job, const std::function<Status()>& step);

template <typename T>
[[nodiscard]] Result<T> retry_on_full_disk(const Job& job, const std::function<Result<T>()>& step) {
  std::optional<T> value;
  const Status status = retry_on_full_disk(job, [&]() -> Status {
    Result<T> made = step();
    if (!made.ok()) return made.error();
    value.emplace(std::move(made).value());
    return {};
  });
  if (!status.ok()) return status.error();
  return std::move(*value);
}

// For a step that cannot be repeated: DISK_FULL in place of its failure, if a disk is full now.
[[nodiscard]] Status blame_full_disk(const Job& job, Status status);

}  // namespace ez::agents
