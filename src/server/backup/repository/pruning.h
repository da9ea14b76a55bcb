// Removing old backups, and the markers that keep it from removing a chunk that a running backup counts on.
#pragma once

#include <mutex>
#include <thread>

#include "backup/repository/repository.h"
#include "base/cancellation.h"

namespace ez::backup {

// The object busy/ACTIVITY-ID. Each side writes its marker and then looks for the other's, so at least one
// yields. The marker of a process that died expires after ten minutes.
class BusyMarker {
 public:
  static constexpr char kWriting[] = "busy/writing-", kPruning[] = "busy/pruning-";

  BusyMarker(const Repository& repository, const char* activity)
      : objects_(*repository.location().objects), name_(activity + new_backup_id()) {}
  ~BusyMarker();
  BusyMarker(const BusyMarker&) = delete;
  BusyMarker& operator=(const BusyMarker&) = delete;

  // BACKUP_FAILED when another process has a marker of that activity. From then on a thread renews it,
  // because one step of the work may take longer than a marker lives.
  [[nodiscard]] Status set_unless(const char* activity);
  // Cheap; call it often. BACKUP_FAILED when the marker may have expired.
  [[nodiscard]] Status renew();

 private:
  storage::ObjectStore& objects_;
  const std::string name_;
  std::mutex mutex_;  // guards written_ms_ while the thread runs
  std::int64_t written_ms_ = 0;
  Cancellation done_;
  std::jthread renewer_;
};

// Keeps the newest `keep` backups with the source, key and reason of `taken`, and the chunks that any backup
// names.
[[nodiscard]] Status prune_backups(const Repository& repository, const Manifest& taken, std::int64_t keep,
                                   const Pace& pace);

}  // namespace ez::backup
