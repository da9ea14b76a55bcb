// MirrorKeeper: bounds the folder of mirrors. A mirror goes whole or stays whole, because others borrow its
// objects.
//
// It stays while a run on it lives, a joint repository borrows from it, or it has work that was never seen at
// its host. The work of a run stops counting once it is old and the run has left the history.
// Threads: any.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "base/result.h"

namespace ez::agents {

struct MirrorLimits {
  std::chrono::milliseconds keep = std::chrono::hours(30 * 24);  // after the last use
  std::int64_t megabytes = 100 * 1024;                           // of all
};

struct MirrorUsers {
  std::set<std::string> live;                           // folders
  std::function<bool(const std::string& run)> is_kept;  // in the history
};

// When a keeper last removed the mirror at `folder`; 0: never. It tells a mirror that was let go from a lost
// one.
[[nodiscard]] std::int64_t mirror_removed_ms(const std::string& folder);

class MirrorKeeper {
 public:
  MirrorKeeper(std::string root, MirrorLimits limits) : root_(std::move(root)), limits_(limits) {}

  [[nodiscard]] const std::string& root() const { return root_; }
  [[nodiscard]] const MirrorLimits& limits() const { return limits_; }

  // These folders stay while the result lives, and count as used at its end.
  [[nodiscard]] std::shared_ptr<void> hold(const std::vector<std::string>& folders);
  // DISK_FULL when the last sweep left more than the limit.
  [[nodiscard]] Status check_room() const;
  // True once for each sweep that is due.
  [[nodiscard]] bool take_turn();
  // Gives the folders that it removed. Blocks.
  [[nodiscard]] std::vector<std::string> sweep(const MirrorUsers& users);

 private:
  [[nodiscard]] bool remove_if_idle(const std::string& folder, std::chrono::milliseconds idle);

  const std::string root_;
  const MirrorLimits limits_;
  std::atomic<bool> full_{false};
  std::mutex sweeping_;
  std::mutex mutex_;  // for what follows
  std::multiset<std::string> held_;
  std::chrono::steady_clock::time_point due_{};
};

}  // namespace ez::agents
