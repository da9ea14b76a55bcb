// Objects in a bucket of any S3 store: s3://[KEY_ID[:SECRET]@]BUCKET[/PREFIX][?endpoint=URL&region=NAME].
#pragma once

#include <memory>

#include "cluster/store/address.h"
#include "storage/object_store.h"

namespace ez::cluster {

// Calls nothing yet. The account is that of s3_account.h. INVALID_ARGUMENT, IO_FAILED.
[[nodiscard]] Result<std::unique_ptr<storage::ObjectStore>> open_s3(Address address);

}  // namespace ez::cluster
