#include "workplace/job/disk_watch.h"

#include <sys/statvfs.h>

#include <algorithm>

#include "workplace/job/outage_wait.h"

namespace ez::agents {
namespace {

constexpr std::uint64_t kLeastFreeBytes = 16 << 20;
constexpr std::uint64_t kLeastFreeInodes = 64;
constexpr int kMaxDiskFillings = 10;  // of one step, which may be what fills the disk

Status check_disk_of(const std::string& folder, std::uint64_t reserve_bytes) {
  struct statvfs disk {};
  // Some file systems have no size, or no limit on inodes.
  if (::statvfs(folder.c_str(), &disk) != 0 || disk.f_blocks == 0 || (disk.f_flag & ST_RDONLY) != 0)
    return {};
  const std::uint64_t block = disk.f_frsize;
  const std::uint64_t least =
      std::max(reserve_bytes, std::min<std::uint64_t>(kLeastFreeBytes, disk.f_blocks * block / 16));
  if (disk.f_bavail * block < least) {
    return Error(Code::DiskFull, "the disk of " + folder + " has less than " +
                                     std::to_string(std::max<std::uint64_t>(least >> 20, 1)) + " MiB free");
  }
  if (disk.f_files != 0 && disk.f_favail < kLeastFreeInodes)
    return Error(Code::DiskFull, "the disk of " + folder + " has no inodes left");
  return {};
}

Status check_disks_of(const Job& job) {
  return check_disks(job.host.workspaces, job.item.workspace.repository);
}

// Those who could do its work instead have the same disk.
Job patient_job(Job job) {
  job.may_wait = true;
  return job;
}

bool pause_while_full(const Job& job, OutageWait& wait, Status room) {
  for (; !room.ok(); room = check_disks_of(job)) {
    if (!wait.pause({OutageCause::kDisk, room.error().message()})) return false;
  }
  return true;
}

bool may_be_of_disk(const Status& status) {
  constexpr Code kDecided[] = {Code::TaskCancelled,  Code::AgentAsked, Code::AgentBlocked,
                               Code::BudgetExceeded, Code::DiskLimit,  Code::SecretInWork};
  return !status.ok() && std::ranges::count(kDecided, status.error().code()) == 0;
}

}  // namespace

Status check_disks(const WorkspaceManager& workspaces, const std::string& repository) {
  EZ_TRY(check_disk_of(workspaces.options().root, workspaces.options().reserve_bytes));
  if (!repository.empty()) EZ_TRY(check_disk_of(repository, 0));
  return check_disk_of("/tmp", 0);
}

DiskPeriod::DiskPeriod(const Job& job)
    : job_(job), times_before_(job.host.disk == nullptr ? 0 : job.host.disk->times_full_.load()) {}

Status DiskPeriod::look() const {
  Status room = check_disks_of(job_);
  DiskWatch* watch = job_.host.disk;
  if (watch == nullptr) return room;
  if (!room.ok()) ++watch->times_full_;
  if (!room.ok() || watch->times_full_ == times_before_) return room;
  return Error(Code::DiskFull, "the disk was full while a command ran");
}

void wait_for_disk(const Job& job) {
  OutageWait wait(patient_job(job));
  pause_while_full(job, wait, check_disks_of(job));
}

Status retry_on_full_disk(const Job& job, const std::function<Status()>& step) {
  OutageWait wait(patient_job(job));
  for (int fillings = 0;;) {
    const DiskPeriod period(job);
    Status status = step();
    if (!may_be_of_disk(status)) return status;
    const Status room = period.look();
    if (!room.ok()) status = room;
    const Code code = status.error().code();
    if ((code != Code::DiskFull && code != Code::LogDiskFull) || fillings == kMaxDiskFillings) return status;
    if (!pause_while_full(job, wait, status))
      return job.cancel.cancelled() ? Status(Error(Code::TaskCancelled, "cancelled while the disk was full"))
                                    : status;
    // Of a quota, or of the server's disk, only the next try tells whether the wait is over.
    if (room.ok()) continue;
    ++fillings;
    wait.over();
  }
}

Status blame_full_disk(const Job& job, Status status) {
  if (may_be_of_disk(status)) EZ_TRY(DiskPeriod(job).look());
  return status;
}

}  // namespace ez::agents
