// Without a network namespace, a sandbox's loopback is one address of 127.0.0.0/8 that no other sandbox has.
// The descriptor that reserves it stands in for the namespace in PlaceDoor::network. Thread-safe.
#pragma once

#include <netinet/in.h>

#include <optional>

#include "base/place_door.h"
#include "base/result.h"
#include "base/unique_fd.h"

namespace ez::environments {

// Until the last copy of the descriptor is closed. SANDBOX_UNAVAILABLE.
[[nodiscard]] Result<UniqueFd> reserve_loopback();
// In network byte order. nullopt: the network is a namespace, or there is none.
[[nodiscard]] std::optional<in_addr_t> loopback_of(const PlaceDoor& door);

}  // namespace ez::environments
