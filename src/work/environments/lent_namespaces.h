// Namespaces for a place, where only the system's bubblewrap may make them (Ubuntu since 25.04). Their owner
// may enter them, and has every right inside.
//
// Threads: any.
#pragma once

#include <optional>

#include "base/unique_fd.h"

namespace ez::environments {

struct LentNamespaces {
  UniqueFd user, mounts, network;
};

// They show the machine's files, and have a loopback. Nullopt: bubblewrap is absent, or refused too.
[[nodiscard]] std::optional<LentNamespaces> namespaces_of_bubblewrap();

}  // namespace ez::environments
