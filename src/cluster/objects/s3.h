// Objects in a bucket of any S3 store: s3://[KEY_ID[:SECRET]@]BUCKET[/PREFIX][?endpoint=URL&region=NAME].
#pragma once

#include <memory>

#include "cluster/store/address.h"
#include "storage/object_store.h"

namespace ez::cluster {

// Calls nothing yet. What the address leaves out comes from Amazon's usual variables. INVALID_ARGUMENT.
[[nodiscard]] Result<std::unique_ptr<storage::ObjectStore>> open_s3(Address address);

}  // namespace ez::cluster
