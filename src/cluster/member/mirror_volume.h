// The volume that all members have at mirrors/: it holds the only copy of commits that are not pushed yet.
// It carries a random mark, of which every data directory gets a copy as a shared file.
#pragma once

#include <atomic>
#include <string>
#include <thread>

#include "base/cancellation.h"
#include "base/result.h"

namespace ez::cluster {

// Before a leader uses a mirror; the first use marks the volume. Nothing on a single server. Any thread.
// Errors: REPOSITORY_INVALID, IO_FAILED, OUTCOME_UNKNOWN.
[[nodiscard]] Status claim_mirror_volume(const std::string& data);

// Looks on a thread of its own, because a volume that hangs must not hold up an election.
class MirrorVolumeWatch {
 public:
  explicit MirrorVolumeWatch(const std::string& data);
  ~MirrorVolumeWatch() { stop_.cancel(); }

  // The cluster has a volume, and it is not here.
  [[nodiscard]] bool missing() const { return missing_; }

 private:
  std::atomic<bool> missing_{false};
  Cancellation stop_;
  std::jthread thread_;
};

}  // namespace ez::cluster
