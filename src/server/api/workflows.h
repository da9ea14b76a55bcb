// What the routes that register a workflow share.
#pragma once

#include "api/context.h"

namespace ez::api {

// `files`: [{path, sha256, mode}], whose bytes are stored already. Blocks. REQUEST_INVALID, BLOB_NOT_FOUND.
[[nodiscard]] Status add_shipped_files(const storage::BlobStore& blobs, const Value::List& files,
                                       core::pb::RegisterWorkflow& command);

}  // namespace ez::api
