// The result of a work item (protocol/task_result.h), as the log keeps it: what an agent reports at the API
// and what a consumer sends to a topic of replies.
#pragma once

#include <cstddef>
#include <string>

#include "base/result.h"
#include "engine/kernel.h"
#include "protocol/task_result.h"
#include "storage/attempt_logs.h"
#include "storage/blob_store.h"

namespace ez::engine {

inline constexpr std::uint64_t kMaxWholeBytes =
    32 * 1024 * 1024;  // of all large outputs that expressions of a run see

struct WorkResult {
  core::pb::ReportResult report;
  storage::AttemptId attempt;
  bool merge = false;
  bool ends = true;  // once it is accepted the attempt is over; a merge may still follow otherwise
  std::vector<storage::AttemptId> landed;  // of a candidate: the attempts that are over then
};

// Fills `out`, which is new. Blobs that it names must be stored. `where` stands before the names of fields in
// errors: "results[2]". Errors: BLOB_NOT_FOUND.
[[nodiscard]] Status take_result(WorkResult& out, protocol::TaskResult&& result, const std::string& where,
                                 const storage::BlobStore& blobs);

[[nodiscard]] core::pb::Outage logged_outage(const Outage& outage);

// A large output stays whole only for a task whose output expressions of its workflow ask for. When those of
// a run would have more than kMaxWholeBytes together, the attempt has failed. For the thread that owns the
// state.
void fit_whole_output(const core::State& state, core::pb::ReportResult& result);

// The result of a lease whose item cannot be made (a template that cannot be rendered, say): the attempt has
// failed, and no other one would do better.
[[nodiscard]] core::pb::Command unmakeable_item(const core::Lease& lease, const Error& error);
// A lease whose item is not handed over after all: the task is ready again, and no attempt was made.
[[nodiscard]] core::pb::Command give_back(const core::Lease& lease);

}  // namespace ez::engine
