// What running attempts have changed so far. In memory only: their workers say it again every few seconds.
//
// Threads: the engine's loop.
#pragma once

#include "core/state.h"
#include "orchestration/collaboration/overlap.h"

namespace ez::api {

class OverlapBoard {
 public:
  struct Overlap {
    const core::Lease* other;
    orchestration::overlap::Meeting meeting;
  };

  void post(const core::State& state, Fence fence, orchestration::overlap::Footprint footprint);
  // With attempts in the same namespace and repository, the oldest first.
  [[nodiscard]] std::vector<Overlap> overlaps_of(const core::State& state, const core::Lease& lease) const;
  // True once for a pair, and for a few others only.
  [[nodiscard]] bool take_warning(Fence fence, Fence of_other);

 private:
  struct Entry {
    orchestration::overlap::Footprint footprint;
    std::set<Fence> warned_of;
  };
  std::map<Fence, Entry> entries_;
};

// Null when it has ended or was cancelled.
[[nodiscard]] const core::Lease* working_lease(const core::State& state, Fence fence);

}  // namespace ez::api
