// What an agent and the server say to each other while there is work: POST /v1/work and the heartbeat, each
// request with its answer. docs/reference/worker-api.md is for those who write agents.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/ids.h"
#include "base/result.h"
#include "protocol/task_result.h"

namespace ez::protocol {

inline constexpr std::int64_t kMaxWant = 1'024;
inline constexpr std::int64_t kMaxWaitMs = 60'000;
inline constexpr std::size_t kMaxResults = 256;   // of one POST /v1/work
inline constexpr std::size_t kMaxFences = 4'096;  // of one heartbeat

struct WorkRequest {
  std::string agent;
  std::int64_t want = 0;
  std::int64_t wait_ms = 0;
  std::vector<TaskResult> results;
  bool leaving = false;  // the agent's other calls that wait for work are answered now
};

enum class Acceptance { kAccepted, kDuplicate, kStale };

// Work that should stop.
struct Cancel {
  Fence fence;
  std::string reason;
  std::string run = {};
  std::string task = {};
  std::uint64_t attempt = 0;
};

struct WorkReply {
  std::vector<std::pair<Fence, Acceptance>> accepted;
  std::vector<std::string> tasks;  // the JSON of a WorkItem each: one that cannot be read spoils no other
  std::vector<Cancel> cancel;
};

struct HeartbeatRequest {
  std::vector<Fence> leases;  // of everything that the agent holds
  std::int64_t wait_ms = 0;
};

struct HeartbeatReply {
  std::vector<Cancel> cancel;
  std::vector<Fence> unknown;  // leases that the agent does not hold (any more): drop that work
};

// Requests are read where they come in, answers by agents. Errors: JSON_INVALID, REQUEST_INVALID with the
// field, PAYLOAD_TOO_LARGE.
[[nodiscard]] Result<WorkRequest> parse_work_request(std::string_view json);
[[nodiscard]] std::string to_json(const WorkRequest& request);
[[nodiscard]] Result<WorkReply> parse_work_reply(std::string_view json);
[[nodiscard]] std::string to_json(const WorkReply& reply);
[[nodiscard]] Result<HeartbeatRequest> parse_heartbeat_request(std::string_view json);
[[nodiscard]] std::string to_json(const HeartbeatRequest& request);
[[nodiscard]] Result<HeartbeatReply> parse_heartbeat_reply(std::string_view json);
[[nodiscard]] std::string to_json(const HeartbeatReply& reply);
[[nodiscard]] std::string to_json(const Cancel& cancel);

}  // namespace ez::protocol
