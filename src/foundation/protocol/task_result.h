// TaskResult: what comes back for a WorkItem, from an agent or from a consumer of a topic.
// docs/reference/worker-api.md describes the fields; names here are the JSON names unless a comment says
// otherwise. task_result.cc declares how they stand in the JSON, and their bounds: texts that people read are
// cut, not refused, so that no failure is lost for its length.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.h"
#include "base/outage.h"
#include "base/remark.h"
#include "base/result.h"
#include "base/value.h"
#include "protocol/work_item.h"

namespace ez::protocol {

inline constexpr std::size_t kMaxInlineOutputBytes = 16 * 1024;
inline constexpr std::size_t kMaxOutputBytes = 1024 * 1024;  // of $EZ_OUTPUT
inline constexpr std::size_t kMaxErrorBytes = 4 * 1024;      // of an error's message
inline constexpr std::size_t kMaxFindings = 8 * 1024;
inline constexpr std::size_t kMaxConflictBytes = 16 * 1024;
inline constexpr std::size_t kMaxKnowledgeBytes = 8 * 1024;  // as compact JSON
inline constexpr std::size_t kMaxEvidenceBytes = 16 * 1024;  // as compact JSON
inline constexpr std::size_t kMaxRemarks = 16;
inline constexpr std::size_t kMaxRemarkBytes = 1'000;
inline constexpr std::size_t kMaxRemarkFiles = 20;  // that are kept
inline constexpr std::size_t kMaxResolverTries = 10;
inline constexpr std::size_t kMaxCandidateChanges = 256;
inline constexpr int kMaxResultSpans = 1'000;  // that are kept

enum class Outcome { kSucceeded, kFailed, kCancelled, kConflict };
inline constexpr std::pair<Outcome, std::string_view> kOutcomes[] = {{Outcome::kSucceeded, "succeeded"},
                                                                     {Outcome::kFailed, "failed"},
                                                                     {Outcome::kCancelled, "cancelled"},
                                                                     {Outcome::kConflict, "conflict"}};
[[nodiscard]] std::string_view to_text(Outcome outcome);

struct ResolverTry {
  std::string error_code;  // error.code; empty: it settled the merge
  std::string error_message;
};

// What became of one change of a candidate.
struct ChangeResult {
  std::string run;
  std::string task;
  std::uint64_t attempt = 0;
  std::string head = "";  // its merge commit, when it has landed
  Value evidence = {};
  std::vector<Remark> remarks = {};
};

// What an agent wants to know of a person.
struct Question {
  std::string text;
  std::vector<std::string> choices;
  std::string default_answer;  // JSON "default"; empty: none
};

struct TaskResult {
  std::string run;
  std::string task;
  std::uint64_t attempt = 0;
  Fence fence;
  WorkKind kind = WorkKind::kExecute;
  Outcome outcome = Outcome::kFailed;
  Value output;                           // null: none, or in output_blob
  std::string output_blob;                // sha256 of the output when it is over kMaxInlineOutputBytes
  std::string error_code;                 // error.code, of the catalogue; empty when it succeeded
  std::string error_message;              // error.message
  std::optional<std::int64_t> exit_code;  // of the command, when it ran to an end
  std::vector<ArtifactRef> artifacts;
  std::string branch;  // execute: the attempt's branch, when it holds a commit
  std::string commit;
  std::string base;    // the commit that the attempt began with; merge: the run branch before
  std::string head;    // merge: and after
  std::string into;    // merge: the branch, when another run had the name merge.into
  bool final = false;  // a failure that no retry can mend
  // Of a failure: no sooner than this could the attempt be made, so that it counts as none (0: it could), and
  // whether this agent can do nothing else before that either. JSON "not_before", RFC 3339, and
  // "agent_rests".
  std::int64_t not_before_ms = 0;
  bool agent_rests = false;
  Outage outage;           // that has caused the failure: the task waits, and the attempt counts as none
  std::string findings;    // of a failure: what the next attempt has to know; at most kMaxFindings are kept
  Question question;       // of a failure, with a text: the task waits for the answer
  std::int64_t heard = 0;  // number of the last message that reached the agent
  std::int64_t changed_files = 0;
  std::int64_t cost_microusd = 0;
  std::int64_t used_memory_mb = 0;   // used.memory_mb: the most that one of its commands had; 0: not measured
  std::int64_t used_millicores = 0;  // used.millicores: CPU time over the whole attempt
  std::string conflict;
  std::string resolver_type;  // merge: resolver.agent_type, of the one that was asked; empty: none
  std::vector<ResolverTry> resolver_tries;
  std::vector<Remark> remarks;
  Value evidence;             // what its checks said (docs/formats/proof.md); null: nothing
  std::int64_t check_ms = 0;  // what its checks take, also when their verdicts were known; 0: not measured
  bool candidate = false;     // it answers an item with merge.changes
  // Of a candidate: each of its own changes; after a conflict, the one that does not merge.
  std::vector<ChangeResult> changes;
  Value spans;  // its steps, for the trace; null: none
  // For the knowledge graph (docs/formats/knowledge.md); null: nothing.
  Value knowledge;

  // For those who run the work; not in the JSON.
  bool merged = false;  // false: the work was on the branch already
  std::int64_t duration_ms = 0;
};

// The declaration, for messages that hold results; made for JsonReader and JsonWriter.
template <typename Io, Is<TaskResult> Message>
void describe(Io& io, Message& result);

// Errors: JSON_INVALID, REQUEST_INVALID with the field, PAYLOAD_TOO_LARGE.
[[nodiscard]] Result<TaskResult> parse_task_result(std::string_view json);
void append_json(std::string& out, const TaskResult& result);
[[nodiscard]] std::string to_json(const TaskResult& result);

// A result of this item that says how it went wrong.
[[nodiscard]] TaskResult failure_of(const WorkItem& item, Outcome outcome, const Error& error);

}  // namespace ez::protocol
