// status, wait, reply and cancel.
#include <algorithm>
#include <set>

#include "base/display_text.h"
#include "base/job_record.h"
#include "base/split.h"
#include "base/value_members.h"
#include "mcp/run_report.h"
#include "mcp/tools.h"

namespace ez::mcp {
namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

constexpr std::int64_t kMaxWaitSeconds = 600;
constexpr milliseconds kFirstPoll{25};
constexpr milliseconds kSlowestPoll{500};
constexpr milliseconds kProgressEvery{10'000};
constexpr milliseconds kLongestOutage{20'000};  // a wait outlasts a restart of the server
constexpr std::size_t kMaxReplyBytes = 64 * 1024;
constexpr std::size_t kMaxToldTasks = 50;

// It counts notifications, not tasks: the number has to rise, and clients restart their timeouts on each.
class Progress {
 public:
  Progress(const Exchange& exchange, const Value& token) : exchange_(exchange), token_(token) {}

  void report(const std::string& message) {
    if (!exchange_.notify || !(token_.is_string() || token_.is_int())) return;
    if (message == last_ && steady_clock::now() < due_) return;
    last_ = message;
    due_ = steady_clock::now() + kProgressEvery;
    exchange_.notify(Value::Map{
        {"jsonrpc", "2.0"},
        {"method", "notifications/progress"},
        {"params", Value::Map{{"progressToken", token_}, {"progress", ++sent_}, {"message", message}}}});
  }

 private:
  const Exchange& exchange_;
  const Value& token_;
  std::string last_;
  steady_clock::time_point due_;
  int sent_ = 0;
};

Result<std::string> status_text(const Exchange& exchange, const std::string& run) {
  EZ_ASSIGN(const Report report, report_run(exchange, run));
  return report.text();
}

Result<std::string> recent_runs(Backend& backend) {
  EZ_ASSIGN(const Value page, backend.get("/v1/runs?limit=10"));
  const Result<Value> jobs = backend.get("/v1/jobs?limit=20");  // an older server has none
  std::set<std::string> of_jobs;
  std::string data;
  for (const Value& job : jobs.ok() ? list_at(*jobs, "items") : Value::List()) {
    for (const char* key : {"runs", "checks"}) {
      for (std::string& run : texts_at(job, key)) of_jobs.insert(std::move(run));
    }
    data += printable(job.string_or("run", "")) + " " + job_status_text(job) + ": " +
            printable(job.string_or("title", job.string_or("kind", ""))) + "\n";
  }
  for (const Value& run : list_at(page, "items")) {
    if (of_jobs.contains(std::string(run.string_or("id", "")))) continue;
    data += printable(run.string_or("id", "")) + " " + printable(run.string_or("state", "")) +
            (run.int_or("waiting_for_person", 0) > 0 ? ", needs attention: " : ": ") +
            printable(run.string_or("title", run.string_or("workflow", ""))) + "\n";
  }
  if (data.empty()) return std::string("There are no runs yet.\nNext: Call start.");
  return "The newest runs:\n" + as_data(data, "runs") + "Next: Call status with a run for its details.";
}

// Returns how many of the tasks have an agent that can still hear it.
Result<int> tell_tasks(Backend& backend, const std::string& run, const Value::List& tasks,
                       const std::string& text) {
  int told = 0;
  for (const Value& task : tasks) {
    const auto answer = backend.post(task_path(run, task, "/tell"), Value::Map{{"text", text}});
    if (!answer.ok() && answer.error().code() != Code::WrongState) return answer.error();
    if (answer.ok()) ++told;
  }
  return told;
}

// Whether no agent of a job would hear a message without a new run.
bool needs_follow_up(const Value& run) {
  if (!job_of_run(run).is_change()) return false;
  return has_ended(run) || std::ranges::all_of(list_at(run, "tasks"), [](const Value& task) {
           const std::string_view state = task.string_or("state", "");
           return has_ended(task) || state == "paused" || state == "conflict" || state == "waiting";
         });
}

Result<std::string> start_follow_up(const Exchange& exchange, const Value& run, const std::string& task,
                                    const std::string& text) {
  const std::string earlier(run.string_or("id", ""));
  Value body = Value::Map{{"text", text}, {"task", task}};
  if (run.int_or("budget_microusd", INT64_MAX) > exchange.budget_microusd)
    body.set("cost_budget", static_cast<double>(exchange.budget_microusd) / 1e6);
  EZ_ASSIGN(const Value answer, exchange.backend->post(run_path(earlier, "/follow-ups"), body));
  const std::string started = printable(answer.string_or("run", ""));
  return "Run " + started + " continues the work and the session of " + earlier +
         "; its branch will have the whole change. It approves nothing.\n" +
         as_data(join_texts(texts_at(answer, "notes"), "\n"), "notes") + "Next: Call wait with run " +
         started + ".";
}

}  // namespace

Result<std::string> status_tool(const ToolCall& call) {
  const bool lists = call.arguments.line("run", kMaxNameBytes).empty();
  const std::string run = lists ? "" : read_run(call.arguments);
  EZ_TRY(call.arguments.done());
  return lists ? recent_runs(*call.exchange.backend) : status_text(call.exchange, run);
}

Status wait_for_run(const Exchange& exchange, const std::string& run, std::chrono::seconds most,
                    const Value& progress_token) {
  const auto until = steady_clock::now() + most;
  Progress progress(exchange, progress_token);
  EZ_TRY(exchange.backend->get(run_path(run, "?tasks=false")));  // it may start the server
  auto answered = steady_clock::now();
  for (milliseconds poll = kFirstPoll;; poll = std::min(2 * poll, kSlowestPoll)) {
    const Result<Value> view = poll_run(*exchange.backend, run);
    const auto now = steady_clock::now();
    if (view.ok()) {
      if (needs_attention(*view) || now >= until) return {};
      answered = now;
      progress.report(run_headline(*view));
    } else if (!view.error().retry() || now >= until || now - answered >= kLongestOutage) {
      return view.error();
    }
    if (!exchange.pause(poll)) return wait_interrupted();
  }
}

Result<std::string> wait_tool(const ToolCall& call) {
  const std::string run = read_run(call.arguments);
  const std::int64_t seconds = call.arguments.integer("seconds", 0, INT32_MAX).value_or(kUsualWait.count());
  EZ_TRY(call.arguments.done());
  EZ_TRY(wait_for_run(call.exchange, run, std::chrono::seconds(std::min(seconds, kMaxWaitSeconds)),
                      call.progress_token));
  return status_text(call.exchange, run);
}

Result<std::string> reply_tool(const ToolCall& call) {
  Backend& backend = *call.exchange.backend;
  const std::string run = read_run(call.arguments);
  const std::string text = call.arguments.text("text", kMaxReplyBytes);
  const std::string named = call.arguments.line("task", kMaxNameBytes);
  if (text.empty()) call.arguments.fail("text", "is required");
  EZ_TRY(call.arguments.done());
  EZ_ASSIGN(const Value view, backend.get(run_path(run)));
  Value::List tasks = list_at(view, "tasks");
  std::erase_if(tasks, [&named](const Value& task) {
    return has_ended(task) || task.string_or("agent_type", "exec") == "exec" ||
           (!named.empty() && task.string_or("id", "") != named);
  });
  if (tasks.size() > kMaxToldTasks)
    return Error(Code::RequestInvalid, "task: name one; the run has too many to tell all");
  Value asker, number;
  for (const Value& task : tasks) {
    EZ_ASSIGN(const Value question, open_question(backend, run, task));
    if (question.is_null()) continue;
    if (!asker.is_null()) return Error(Code::RequestInvalid, "task: name one; several have a question");
    asker = task;
    number = member_at(question, "number");
  }
  const std::string next = "\nNext: Call wait with run " + run + ".";
  if (!asker.is_null()) {
    EZ_TRY(backend.post(task_path(run, asker, "/answer"), Value::Map{{"text", text}, {"question", number}}));
    return "The question is answered." + next;
  }
  if (needs_follow_up(view)) return start_follow_up(call.exchange, view, named, text);
  EZ_ASSIGN(const int told, tell_tasks(backend, run, tasks, text));
  if (told > 0)
    return "The message was sent to " + std::to_string(told) + " task(s). It approves nothing." + next;
  return Error(Code::WrongState,
               "no agent of " + run + (named.empty() ? "" : " with the task " + named) +
                   " is working or has a question",
               "Call status to see what the run needs. Only the user can approve.");
}

Result<std::string> cancel_tool(const ToolCall& call) {
  const std::string run = read_run(call.arguments);
  EZ_TRY(call.arguments.done());
  const auto answer = call.exchange.backend->post(run_path(run, "/cancel"), Value::Map{});
  if (!answer.ok() && answer.error().code() != Code::WrongState) return answer.error();
  return status_text(call.exchange, run);
}

}  // namespace ez::mcp
