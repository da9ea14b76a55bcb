// The network of a running sandbox, held by descriptors: sockets can be made in it (environments/place.h).
#pragma once

#include <sys/types.h>

#include "base/place_door.h"
#include "base/result.h"
#include "base/unique_fd.h"

namespace ez::agents {

class ProcessNetwork {
 public:
  // SANDBOX_UNAVAILABLE: the process is gone.
  [[nodiscard]] static Result<ProcessNetwork> of(pid_t process);
  [[nodiscard]] PlaceDoor door() const { return {user_.get(), -1, network_.get()}; }

 private:
  UniqueFd user_;  // that owns it; none where that is ours, as of a place that root has made
  UniqueFd network_;
};

}  // namespace ez::agents
