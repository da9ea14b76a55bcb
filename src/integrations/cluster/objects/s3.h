// Objects in a bucket of any S3 store: s3://[KEY_ID[:SECRET]@]BUCKET[/PREFIX][?endpoint=URL&region=NAME].
#pragma once

#include <chrono>
#include <functional>
#include <memory>

#include "cluster/store/address.h"
#include "storage/object_store.h"

namespace ez::cluster {

struct S3Options {
  // For how long a call is repeated beyond its three tries, once the store has answered at all.
  std::chrono::milliseconds patience{0};
  std::function<bool()> stopping{};  // ends that patience; called from any thread
  // False when the caller verifies the contents: a copy by another tool lacks ez's metadata.
  bool needs_stored_hash = true;
};

// Calls nothing yet. The account is that of s3_account.h. INVALID_ARGUMENT, IO_FAILED.
[[nodiscard]] Result<std::unique_ptr<storage::ObjectStore>> open_s3(Address address, S3Options options = {});

}  // namespace ez::cluster
