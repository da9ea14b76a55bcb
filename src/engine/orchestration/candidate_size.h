// How many changes of a merge queue the next candidate takes (docs/workflows/merge-queue.md). Pure.
//
// The free slots share the window evenly. With one slot that is one batch, which is halved when it fails;
// with a slot for each change, each is checked on top of those ahead of it.
#pragma once

#include <cstddef>
#include <cstdint>

namespace ez::orchestration {

// Changes further back in a queue wait until they are among the first so many.
inline constexpr std::size_t kMaxQueueWindow = 256;

struct QueueSight {
  std::size_t ahead = 0;     // changes before the candidate: they are being checked, or have passed
  std::size_t open = 1;      // changes that it may take
  bool has_culprit = false;  // a check failed with all of `open`
  std::size_t slots = 1;     // that are free, its own included
  std::uint64_t landed = 0;  // changes lately, like the next
  std::uint64_t refused = 0;
};

// About one bad change is expected among so many.
[[nodiscard]] std::size_t queue_window(std::uint64_t landed, std::uint64_t refused);
// From 1 to `open`.
[[nodiscard]] std::size_t candidate_size(const QueueSight& sight);

// Whether to check a candidate before those ahead of it have landed. A check that takes less than its
// workspace is cheaper in the next batch. `check_ms` 0: not known yet.
[[nodiscard]] bool is_worth_speculating(std::int64_t check_ms, std::int64_t overhead_ms);

}  // namespace ez::orchestration
