// The Store on PostgreSQL 12 and later, in a schema of its own, which the first write makes.
#pragma once

#include <memory>

#include "cluster/store/address.h"
#include "cluster/store/store.h"

namespace ez::cluster {

// Writes nothing. Refuses a server without fsync, unless require_fsync=0; adds to `warnings` when its
// failover could lose commits.
[[nodiscard]] Result<std::unique_ptr<Store>> open_postgres(Address address, std::chrono::milliseconds timeout,
                                                           std::vector<std::string>& warnings);

}  // namespace ez::cluster
