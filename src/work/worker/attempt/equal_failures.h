// Stops paying for the items of a for_each once its first ones have all failed in the same way (ADR 277).
// Where the check prints the same for different items before any work, it may be mistyped, so three go first.
//
// Each worker decides by the attempts that it has seen. Bounds: kMaxWatchedGroups. Threads: any.
#pragma once

#include <condition_variable>
#include <deque>
#include <functional>
#include <mutex>

#include "workplace/job/job.h"

namespace ez::agents {

inline constexpr std::size_t kMaxWatchedGroups = 256;

// What a check has printed for one item.
struct ItemOutput {
  Value item;
  std::string text;
};

// The items of one for_each. Two failures are equal if they differ only where each names its own item.
class ItemGroup {
 public:
  // Returns when the item may begin, or why it must not. `try_check` gives what its check prints where it
  // fails on the untouched tree, and is called for the first two.
  [[nodiscard]] Status enter(const std::function<ItemOutput()>& try_check, const Cancellation& cancel);
  // Once for each that has begun. `failure`: none if it has succeeded; no text if it is like no other.
  // Returns whether the group is stopped.
  bool leave(const std::optional<ItemOutput>& failure, const std::string& reason);

 private:
  [[nodiscard]] bool may_begin() const;
  [[nodiscard]] bool is_stopped() const;

  std::mutex mutex_;
  std::condition_variable changed_;
  std::size_t entered_ = 0;
  std::vector<ItemOutput> untouched_;
  std::vector<ItemOutput> failures_;  // the first ones
  std::string reason_;
  bool is_open_ = false;  // one has succeeded, or two have failed in different ways
};

class EqualFailures {
 public:
  // Runs `attempt`, unless the job is a first attempt at an item whose group is stopped.
  [[nodiscard]] protocol::TaskResult guard(const Job& job,
                                           const std::function<protocol::TaskResult()>& attempt);

 private:
  [[nodiscard]] std::shared_ptr<ItemGroup> group_of(const protocol::WorkItem& item);

  std::mutex mutex_;
  std::deque<std::pair<std::string, std::shared_ptr<ItemGroup>>> groups_;  // the oldest first
};

}  // namespace ez::agents
