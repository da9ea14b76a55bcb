// The body of POST /v1/work (protocol/worker_calls.h) for the engine. Internal to api/.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "engine/engine.h"
#include "fleet/agent_health.h"
#include "storage/attempt_logs.h"
#include "storage/blob_store.h"

namespace ez::api {

struct WorkBody {
  engine::WorkRequest request;
  std::int64_t wait_ms = 0;
  // For each result: its attempt, when that is over once the result is accepted (a merge may still follow
  // otherwise).
  struct Ending {
    Fence fence;
    storage::AttemptId attempt;
  };
  std::vector<Ending> endings;
  // Of results that have `spans`.
  struct Steps {
    storage::AttemptId attempt;
    bool merge;
    Value spans;
  };
  std::vector<Steps> steps;
  // Of merges that ran checks or met a conflict.
  struct Candidate {
    Fence fence;
    std::string_view result;  // as merge_candidates() takes it
  };
  std::vector<Candidate> candidates;
  std::vector<fleet::AttemptEnd> ends;  // what results tell of their agent
};

// Blobs that a result names must be stored. Errors: JSON_INVALID, REQUEST_INVALID with the field,
// PAYLOAD_TOO_LARGE, BLOB_NOT_FOUND.
[[nodiscard]] Result<WorkBody> read_work(std::string_view json, const storage::BlobStore& blobs);

}  // namespace ez::api
