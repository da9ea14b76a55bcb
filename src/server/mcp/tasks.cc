#include "mcp/tasks.h"

#include <charconv>
#include <random>

#include "base/clock.h"
#include "base/ids.h"
#include "base/split.h"
#include "mcp/run_report.h"
#include "mcp/task_store.h"
#include "mcp/tools.h"

namespace ez::mcp {
namespace {

constexpr int kTaskPollMs = 1'000;
constexpr std::size_t kMaxTaskIdBytes = 80;
constexpr std::size_t kMaxTimeDigits = 13;

// Its id is RUN-CREATED-RANDOM.
struct WaitTask {
  std::string id;
  std::int64_t created_ms = 0;
  Value run;
  std::optional<TaskEnd> end;
};

Result<WaitTask> read_task(const Exchange& exchange, const std::string& id) {
  const Error unknown(Code::RequestInvalid, "taskId: there is no such task");
  if (id.size() > kMaxTaskIdBytes) return unknown;
  const std::vector<std::string> parts = split_between(id, '-');
  WaitTask task;
  if (parts.size() != 3 || !parse_run_id(parts[0]) || parts[1].size() > kMaxTimeDigits ||
      std::from_chars(parts[1].data(), parts[1].data() + parts[1].size(), task.created_ms).ec != std::errc())
    return unknown;
  task.id = id;
  EZ_ASSIGN(task.run, poll_run(*exchange.backend, parts[0]));
  task.end = exchange.tasks->find(id);
  return task;
}

Result<WaitTask> poll_task(const Exchange& exchange, const std::string& id) {
  EZ_ASSIGN(WaitTask task, read_task(exchange, id));
  if (task.end || !needs_attention(task.run)) return task;
  EZ_ASSIGN(const Report report, report_run(exchange, task.run.string_or("id", "")));
  task.end = exchange.tasks->record({id, tool_result(report.text()), system_clock().now_ms()});
  return task;
}

Value task_view(const WaitTask& task, TaskDialect dialect) {
  const bool extension = dialect == TaskDialect::kExtension;
  const bool completed = task.end && !task.end->result.is_null();
  Value view =
      Value::Map{{"taskId", task.id},
                 {"status", completed  ? "completed"
                            : task.end ? "cancelled"
                                       : "working"},
                 {"statusMessage", run_headline(task.run)},
                 {"createdAt", format_time(task.created_ms)},
                 {"lastUpdatedAt", format_time(task.end ? task.end->at_ms : system_clock().now_ms())},
                 {extension ? "ttlMs" : "ttl", Value()},
                 {extension ? "pollIntervalMs" : "pollInterval", kTaskPollMs}};
  if (extension && completed) view.set("result", task.end->result);
  return view;
}

}  // namespace

Result<Value> create_task(const Exchange& exchange, TaskDialect dialect, const Value& arguments) {
  Fields fields(arguments, "", /*strict=*/false);
  const std::string run = read_run(fields);
  EZ_TRY(fields.done());
  EZ_TRY(exchange.backend->get(run_path(run, "?tasks=false")));  // it may start the server
  std::random_device random;
  const std::uint64_t nonce = std::uniform_int_distribution<std::uint64_t>()(random);
  EZ_ASSIGN(const WaitTask task, read_task(exchange, run + "-" + std::to_string(system_clock().now_ms()) +
                                                         "-" + std::to_string(nonce)));
  Value view = task_view(task, dialect);
  if (dialect == TaskDialect::kBuiltIn) return Value(Value::Map{{"task", std::move(view)}});
  view.set("resultType", "task");
  return view;
}

Result<Value> get_task(const Exchange& exchange, TaskDialect dialect, const std::string& id) {
  EZ_ASSIGN(const WaitTask task, poll_task(exchange, id));
  return task_view(task, dialect);
}

Result<Value> cancel_task(const Exchange& exchange, TaskDialect dialect, const std::string& id) {
  EZ_ASSIGN(WaitTask task, read_task(exchange, id));
  if (task.end && dialect == TaskDialect::kBuiltIn)
    return Error(Code::WrongState, "the task has ended already");
  task.end = exchange.tasks->record({id, Value(), system_clock().now_ms()});
  return dialect == TaskDialect::kBuiltIn ? task_view(task, dialect) : Value(Value::Map{});
}

Result<Value> task_result(const Exchange& exchange, const std::string& id) {
  do {
    EZ_ASSIGN(const WaitTask task, poll_task(exchange, id));
    if (!task.end) continue;
    Value result = task.end->result;
    if (result.is_null()) return Error(Code::WrongState, "the task was cancelled; its run was not");
    result.set("_meta", Value::Map{{"io.modelcontextprotocol/related-task", Value::Map{{"taskId", id}}}});
    return result;
  } while (exchange.pause(std::chrono::milliseconds(kTaskPollMs)));
  return wait_interrupted();
}

}  // namespace ez::mcp
