// Where backups are kept: a folder, or a prefix in an S3 bucket.
#pragma once

#include <functional>
#include <memory>

#include "storage/object_store.h"

namespace ez::backup {

struct Location {
  // An absolute path or s3://…; touches nothing yet. INVALID_ARGUMENT.
  // `stopping` ends the wait for a bucket that throttles; any thread may call it.
  [[nodiscard]] static Result<Location> open(const std::string& text, std::function<bool()> stopping);

  std::string shown;  // without credentials
  // Shared between a server's jobs: the environment has the bucket's key only at the start.
  std::shared_ptr<storage::ObjectStore> objects;
};

[[nodiscard]] Status each_object(storage::ObjectStore& objects, const std::string& prefix,
                                 const std::function<Status(const storage::ObjectInfo&)>& visit);

}  // namespace ez::backup
