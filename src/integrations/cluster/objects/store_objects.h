// Objects as entries of the Store, in pieces: for PostgreSQL without a bucket.
#pragma once

#include <memory>

#include "base/clock.h"
#include "base/random.h"
#include "cluster/store/store.h"
#include "storage/object_store.h"

namespace ez::cluster {

// All three outlive it.
[[nodiscard]] std::unique_ptr<storage::ObjectStore> objects_in(Store& store, Clock& clock, Random& random);

}  // namespace ez::cluster
