#include "protocol/task_reply.h"

#include "base/field_rules.h"
#include "protocol/json_reader.h"
#include "protocol/limits.h"

namespace ez::protocol {
namespace {

constexpr std::size_t kMaxKindBytes = 16;
constexpr std::size_t kMaxLogBytes = 1024 * 1024;  // as much as a message has

}  // namespace

void describe(JsonReader& io, TaskReply& reply) {
  io.need_number("fence", reply.fence.value, 1, kMaxFence);
  io.need_line("run", reply.run, kMaxRunBytes);
  if (!parse_run_id(reply.run)) io.fail("run", "must be the id of a run, such as r12");
  io.need_line("task", reply.task, kMaxTaskKeyBytes);
  io.need_number("attempt", reply.attempt, 1, kMaxAttempt);
  std::string kind;
  io.line("kind", kind, kMaxKindBytes);
  reply.progress = kind == "progress";
  if (!reply.progress) return;
  io.text("log", reply.log);
  if (const std::string problem = text_problem(reply.log, kMaxLogBytes); !problem.empty())
    io.fail("log", problem);
}

Result<TaskReply> parse_task_reply(std::string_view json) {
  EZ_ASSIGN(const JsonDocument document, JsonDocument::read(json));
  EZ_ASSIGN(TaskReply reply, read_message<TaskReply>(document.root(), "reply"));
  if (reply.progress) return reply;
  auto result = read_message<TaskResult>(document.root(), "reply");
  if (result.ok()) {
    reply.result = std::move(result).value();
  } else if (result.error().code() == Code::PayloadTooLarge) {
    reply.refused = result.error();
  } else {
    return result.error();
  }
  return reply;
}

}  // namespace ez::protocol
