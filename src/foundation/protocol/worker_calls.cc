#include "protocol/worker_calls.h"

#include "protocol/json_reader.h"
#include "protocol/json_writer.h"
#include "protocol/limits.h"

namespace ez::protocol {
namespace {

constexpr std::pair<Acceptance, std::string_view> kAcceptances[] = {{Acceptance::kAccepted, "accepted"},
                                                                    {Acceptance::kDuplicate, "duplicate"},
                                                                    {Acceptance::kStale, "stale"}};

template <typename Io, typename Cancels>
void describe_cancels(Io& io, Cancels& cancels) {
  io.list("cancel", cancels, kMaxListed, [](auto& each, auto& cancel) { describe(each, cancel); });
}

template <typename Message>
Result<Message> parse(std::string_view json, const JsonLimits& limits = {}) {
  EZ_ASSIGN(const JsonDocument document, JsonDocument::read(json, limits));
  return read_message<Message>(document.root());
}

template <typename Message>
std::string text_of(const Message& message, std::size_t likely_bytes = 0) {
  std::string out;
  out.reserve(likely_bytes);
  append_message(out, message);
  return out;
}

}  // namespace

template <typename Io, Is<Cancel> Message>
void describe(Io& io, Message& cancel) {
  io.text("run", cancel.run);
  io.text("task", cancel.task);
  io.number("attempt", cancel.attempt, 0, kMaxAttempt, Unset::kLeftOut);
  io.need_number("fence", cancel.fence.value, 1, kMaxFence);
  io.text("reason", cancel.reason);
}

template <typename Io, Is<WorkRequest> Message>
void describe(Io& io, Message& request) {
  io.need_line("agent", request.agent, kMaxRunBytes);
  if constexpr (Io::kReads) {
    if (!parse_agent_id(request.agent)) io.fail("agent", "must be the id that registering gave, such as a7");
  }
  io.number("want", request.want, 0, kMaxWant);
  io.number("wait_ms", request.wait_ms, 0, kMaxWaitMs);
  io.list("results", request.results, kMaxResults, [](auto& each, auto& result) { describe(each, result); });
  io.flag("leaving", request.leaving, Unset::kLeftOut);
}

template <typename Io, Is<WorkReply> Message>
void describe(Io& io, Message& reply) {
  io.list("accepted", reply.accepted, kMaxResults, [](auto& each, auto& one) {
    each.need_number("fence", one.first.value, 1, kMaxFence);
    each.need_choice("status", one.second, kAcceptances);
  });
  io.json_list("tasks", reply.tasks, kMaxListed);
  describe_cancels(io, reply.cancel);
}

template <typename Io, Is<HeartbeatRequest> Message>
void describe(Io& io, Message& request) {
  io.fences("leases", request.leases, kMaxFences);
  io.number("wait_ms", request.wait_ms, 0, kMaxWaitMs);
}

template <typename Io, Is<HeartbeatReply> Message>
void describe(Io& io, Message& reply) {
  describe_cancels(io, reply.cancel);
  io.fences("unknown", reply.unknown, kMaxFences);
}

Result<WorkRequest> parse_work_request(std::string_view json) { return parse<WorkRequest>(json); }
std::string to_json(const WorkRequest& request) { return text_of(request); }
Result<WorkReply> parse_work_reply(std::string_view json) { return parse<WorkReply>(json, kAnswerLimits); }
std::string to_json(const WorkReply& reply) {
  std::size_t bytes = 64 * (1 + reply.accepted.size());
  for (const std::string& task : reply.tasks) bytes += task.size() + 1;
  return text_of(reply, bytes);
}
Result<HeartbeatRequest> parse_heartbeat_request(std::string_view json) {
  return parse<HeartbeatRequest>(json);
}
std::string to_json(const HeartbeatRequest& request) { return text_of(request); }
Result<HeartbeatReply> parse_heartbeat_reply(std::string_view json) {
  return parse<HeartbeatReply>(json, kAnswerLimits);
}
std::string to_json(const HeartbeatReply& reply) { return text_of(reply); }
std::string to_json(const Cancel& cancel) { return text_of(cancel); }

}  // namespace ez::protocol
