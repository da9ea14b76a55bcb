// start and validate. The server writes the workflow (POST /v1/jobs), so no argument can name a secret or
// skip an approval.
#include "base/display_text.h"
#include "base/money_text.h"
#include "base/value_members.h"
#include "mcp/run_report.h"
#include "mcp/tools.h"

namespace ez::mcp {
namespace {

constexpr std::size_t kMaxJobTasks = 20;
constexpr std::size_t kMaxNamedFiles = 5;
constexpr int kMaxStartTries = 50;
constexpr std::chrono::milliseconds kStartRetry{200};

struct Job {
  Value body;
  std::vector<std::string> uncommitted;
};

Value::List read_job_tasks(Fields& arguments) {
  Value::List tasks = arguments.list("tasks", kMaxJobTasks);
  for (Value& task : tasks) {
    if (task.is_string()) task = Value::Map{{"prompt", task}};
  }
  return tasks;
}

Result<Job> read_job(const ToolCall& call) {
  Fields& arguments = call.arguments;
  const Exchange& exchange = call.exchange;
  const std::string prompt = arguments.text("prompt", kMaxArgumentBytes);
  const std::string goal = arguments.text("goal", kMaxArgumentBytes);
  Value::List tasks = read_job_tasks(arguments);
  const std::string agent = arguments.line("agent", kMaxNameBytes);
  const double limit = static_cast<double>(exchange.budget_microusd) / 1e6;
  const std::optional<double> named = arguments.real("budget_usd");
  const double budget = named.value_or(limit);
  if (budget <= 0) arguments.fail("budget_usd", "must be above zero");
  const std::string repository = arguments.line("repository", kMaxPathBytes);
  Value body = Value::Map{{"goal", goal},
                          {"verify", arguments.text("verify", kMaxArgumentBytes)},
                          {"agent", agent.empty() ? exchange.agent : agent},
                          {"with_changes", arguments.flag("with_changes", false)},
                          {"again", arguments.flag("again", false)}};
  if (named || exchange.is_budget_named) body.set("cost_budget", budget);
  if (!arguments.flag("review", true)) body.set("review", false);  // an older server has no such field
  if (const std::string each = arguments.text("each", kMaxArgumentBytes); !each.empty())
    body.set("each", each);
  EZ_TRY(arguments.done());
  if (int{!prompt.empty()} + int{!tasks.empty()} + int{!goal.empty()} != 1)
    return Error(Code::RequestInvalid, "give exactly one of prompt, tasks and goal");
  if (budget > limit) {
    return Error(Code::PermissionDenied,
                 "budget_usd: the limit for a run is " + money_text(exchange.budget_microusd),
                 "Leave budget_usd out. Only the user can raise the budget, once the run has started.");
  }
  EZ_ASSIGN(Checkout checkout, find_checkout(exchange, repository));
  if (!prompt.empty()) tasks.emplace_back(Value::Map{{"prompt", prompt}});
  body.set("tasks", std::move(tasks));
  body.set("repository", checkout.repository);
  return Job{std::move(body), std::move(checkout.uncommitted)};
}

std::string terms_text(const Job& job, const Value& answer) {
  std::string out = " Agent: " + printable(answer.string_or("agent", "")) +
                    ". Budget: " + money_text(answer.int_or("budget_microusd", 0)) + ".\n";
  std::string data = "repository: " + printable(job.body.string_or("repository", "")) + "\n";
  if (const std::string_view check = answer.string_or("verify", ""); !check.empty()) {
    data += "check: " + printable(check) + "\n";
  } else if (job.body.string_or("goal", "").empty()) {
    out += "No tests were found, so a task without verify is not checked.\n";
  }
  if (!job.uncommitted.empty()) {
    out += std::to_string(job.uncommitted.size()) + " uncommitted file(s) are " +
           (job.body.bool_or("with_changes", false) ? "included, as a commit on the run's branch.\n"
                                                    : "left out; with_changes includes them.\n");
  }
  for (std::size_t i = 0; i < std::min(job.uncommitted.size(), kMaxNamedFiles); ++i)
    data += "uncommitted: " + printable(job.uncommitted[i]) + "\n";
  for (const Value& note : list_at(answer, "notes"))
    data += note.is_string() ? "note: " + note.as_string() + "\n" : "";
  return out + as_data(data, "the repository");
}

Result<std::string> validate_workflow(const Exchange& exchange, const std::string& source) {
  EZ_ASSIGN(const Value answer,
            exchange.backend->post("/v1/workflows/validate", Value::Map{{"source", source}}));
  if (answer.bool_or("valid", false))
    return std::string("The workflow is valid.\nNext: The user can start it with `ez run FILE`.");
  std::string mistakes = "the workflow has mistakes";
  for (const Value& mistake : list_at(answer, "errors")) {
    mistakes += "\nline " + std::to_string(mistake.int_or("line", 0)) + ": " +
                printable(mistake.string_or("message", "")) + ". " + printable(mistake.string_or("hint", ""));
  }
  return Error(Code::WorkflowInvalid, mistakes, "Correct them and validate again.");
}

}  // namespace

Result<Checkout> find_checkout(const Exchange& exchange, const std::string& named) {
  Checkout checkout{named, {}};
  if (exchange.locate) {
    EZ_ASSIGN(checkout, exchange.locate(named));
  }
  if (checkout.repository.empty()) {
    return Error(Code::RequestInvalid, "repository: this server does not know your project",
                 "Give its git URL (`git remote get-url origin`), or its path on the server.");
  }
  return checkout;
}

// A repeated job is the same run, so trying again is safe.
Result<Value> post_job(const Exchange& exchange, const Value& body) {
  for (int tries = 1;; ++tries) {
    Result<Value> answer = exchange.backend->post("/v1/jobs", body);
    if (answer.ok() || answer.error().code() != Code::Overloaded || tries == kMaxStartTries ||
        !exchange.pause(kStartRetry))
      return answer;
  }
}

Result<std::string> start_tool(const ToolCall& call) {
  EZ_ASSIGN(const Job job, read_job(call));
  EZ_ASSIGN(const Value answer, post_job(call.exchange, job.body));
  const std::string run(answer.string_or("run", ""));
  const std::string next = "Next: Call wait with run " + run + ".";
  if (answer.bool_or("created", true)) return "Run " + run + " started." + terms_text(job, answer) + next;
  return "Run " + run +
         " started earlier with the same arguments, so nothing new was started. Once it has ended, "
         "again=true redoes the work.\n" +
         next;
}

Result<std::string> validate_tool(const ToolCall& call) {
  if (const std::string source = call.arguments.text("workflow", kMaxArgumentBytes); !source.empty())
    return validate_workflow(call.exchange, source);
  EZ_ASSIGN(Job job, read_job(call));
  job.body.set("dry_run", true);
  EZ_ASSIGN(const Value answer, post_job(call.exchange, job.body));
  return "The plan is valid." + terms_text(job, answer) + "Next: Call start with the same arguments.";
}

}  // namespace ez::mcp
