#include "messaging/messages.h"

#include "base/sha256.h"
#include "core/command.pb.h"
#include "core/run.h"
#include "engine/work_item.h"
#include "protocol/task_reply.h"
#include "protocol/worker_calls.h"

namespace ez::messaging {
namespace {

queue::Priority priority_of(const core::Run& run, const core::Task& task) {
  // The two have the same five, in the same order.
  return static_cast<queue::Priority>(run.definition_of(task).priority.value_or(run.priority));
}

std::string message_id(std::string_view what, const core::Lease& lease) {
  std::string id = std::string(what) + "/" + to_text(lease.run) + "/" + lease.task_key + "/" +
                   std::to_string(lease.attempt) + "/" + std::to_string(lease.fence.value);
  return id.size() <= queue::kMaxIdBytes ? id : std::string(what) + "/" + sha256_hex(id);
}

queue::Headers headers_of(const core::Lease& lease, const queue::DispatchConfig& config) {
  return {{"run", to_text(lease.run)},
          {"task", lease.task_key},
          {"attempt", std::to_string(lease.attempt)},
          {"fence", std::to_string(lease.fence.value)},
          {"kind", lease.merge ? "merge" : "execute"},
          {"agent-type", config.agent_type}};
}

}  // namespace

Result<queue::Message> task_message(const engine::WorkTask& task, const queue::DispatchConfig& config) {
  queue::Message out;
  out.id = message_id("task", task.lease);
  out.topic = config.topic;
  protocol::WorkItem item;
  EZ_TRY(engine::fill_work_item(item, *task.run, task.lease, nullptr, task.ancestors));
  item.reply_topic = config.replies;
  out.payload = to_json(item);
  out.headers = headers_of(task.lease, config);
  out.headers.emplace_back("traceparent", item.traceparent);
  out.priority = priority_of(*task.run, task.run->tasks[task.lease.task]);
  return out;
}

queue::Message cancel_message(const core::Lease& lease, const std::string& reason,
                              const queue::DispatchConfig& config) {
  queue::Message out;
  out.id = message_id("cancel", lease);
  out.topic = config.cancels;
  out.headers = headers_of(lease, config);
  out.payload =
      to_json(protocol::Cancel{lease.fence, reason, to_text(lease.run), lease.task_key, lease.attempt});
  return out;
}

Result<Reply> read_reply(std::string_view payload, const storage::BlobStore& blobs) {
  EZ_ASSIGN(protocol::TaskReply read, protocol::parse_task_reply(payload));
  Reply out;
  out.attempt = {*parse_run_id(read.run), std::move(read.task), static_cast<std::uint32_t>(read.attempt)};
  out.fence = read.fence;
  out.progress = read.progress;
  out.log = std::move(read.log);
  out.refused = std::move(read.refused);
  if (!read.result) return out;
  const Status taken = engine::take_result(out.result.emplace(), std::move(*read.result), "reply", blobs);
  if (taken.ok()) return out;
  if (taken.error().code() != Code::BlobNotFound) return taken.error();
  out.result.reset();
  out.refused = taken.error();
  return out;
}

core::pb::Command refused_result(const Reply& reply) {
  core::pb::Command command;
  core::pb::ReportResult& result = *command.mutable_report_result();
  result.set_fence(reply.fence.value);
  result.set_run(reply.attempt.run.value);
  result.set_outcome(core::pb::ReportResult::FAILED);
  result.set_error_code(std::string(reply.refused->name()));
  result.set_error_message(reply.refused->message());
  return command;
}

}  // namespace ez::messaging
