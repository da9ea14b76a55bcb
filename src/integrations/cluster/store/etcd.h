// The Store on etcd 3.4 and later, over its JSON gateway. All keys lie below /ez/NAME/.
#pragma once

#include <memory>

#include "cluster/store/address.h"
#include "cluster/store/store.h"

namespace ez::cluster {

// Asks every member, and writes nothing. `timeout`: of a small call to one member. Errors besides the
// store's: INVALID_ARGUMENT, CLUSTER_MISMATCH (members of several etcd clusters).
[[nodiscard]] Result<std::unique_ptr<Store>> open_etcd(Address address, std::chrono::milliseconds timeout);

}  // namespace ez::cluster
