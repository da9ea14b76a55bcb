// One more mount in a place that exists already (place.h). It ends with that place.
#pragma once

#include "environments/place.h"

namespace ez::environments {

struct AddedMount {
  std::shared_ptr<FuseOverlay> server;  // null: the kernel's overlay
  UniqueFd folder;

  // As Place::seen().
  [[nodiscard]] std::string seen() const { return "/proc/self/fd/" + std::to_string(folder.get()) + "/."; }
};

// SANDBOX_UNAVAILABLE, INVALID_ARGUMENT.
[[nodiscard]] Result<AddedMount> mount_in(const PlaceDoor& door, const PlaceMount& mount, Cloning by);

}  // namespace ez::environments
