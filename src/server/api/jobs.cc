// POST /v1/jobs and POST /v1/goals: two forms of a request for work without a workflow file.
#include "api/job_runs.h"
#include "base/ascii.h"
#include "base/fields.h"
#include "base/json.h"
#include "base/sha256.h"
#include "base/value_members.h"
#include "config/text.h"
#include "config/usual_budget.h"
#include "engine/selection/scorebook.h"
#include "orchestration/baseline.h"

namespace ez::api {
namespace {

constexpr std::size_t kMaxJobNameBytes = 200;
constexpr std::size_t kMaxJobPathBytes = 4'096;
constexpr std::size_t kMaxJobCheckBytes = 16'384;
constexpr std::uint64_t kMaxJobBody = 1 << 20;

// The members that both routes have. `check`: empty when none is named.
JobOrder read_job_order(Fields& fields, std::string_view check) {
  JobOrder order;
  order.repository = fields.need_line("repository", kMaxJobPathBytes);
  order.wanted.agent = fields.line("agent", kMaxJobNameBytes);
  order.wanted.review = fields.flag("review", true);
  order.wanted.reviewer = fields.line("reviewer", kMaxJobNameBytes);
  if (!strip(check).empty()) order.wanted.verify = check;
  const double usd = fields.real("cost_budget").value_or(engine::to_usd(config::kUsualBudgetMicrousd));
  if (usd <= engine::to_usd(config::kMaxMoneyMicrousd))
    order.wanted.budget_microusd = engine::to_microusd(usd);
  if (order.wanted.budget_microusd <= 0)
    fields.fail("cost_budget", "must be a number of dollars above zero, a billion at most");
  return order;
}

Status read_job_tasks(const Value::List& tasks, jobs::Changes& changes) {
  for (const Value& task : tasks) {
    const std::string where = "tasks[" + std::to_string(changes.size()) + "]";
    if (!task.is_map()) return Error(Code::RequestInvalid, where + ": must be an object with a prompt");
    Fields fields(task, where);
    jobs::Change& read = changes.emplace_back();
    read.sentence = strip(fields.text("prompt", kMaxJobBody));
    if (read.sentence.empty()) fields.fail("prompt", "is empty");
    read.id = fields.line("id", kMaxJobNameBytes);
    if (read.id == orchestration::kBaselineTask) fields.fail("id", "is reserved");
    read.after = fields.lines("after", jobs::kMaxChanges, kMaxJobNameBytes);
    read.verify = strip(fields.text("verify", kMaxJobCheckBytes));
    EZ_TRY(fields.done());
  }
  return jobs::check_size(changes);
}

Status read_job_change(const Value& change, JobOrder& order) {
  Fields fields(change, "change");
  order.target = fields.line("target", kMaxJobPathBytes);
  order.wanted.work.emplace<jobs::Review>().asked = strip(fields.text("request", kMaxJobBody));
  return fields.done();
}

Status create_job(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(Value body, request.json_object());
  Fields fields(body);
  jobs::Changes changes;
  EZ_TRY(read_job_tasks(fields.list("tasks", jobs::kMaxChanges), changes));
  const std::string goal(strip(fields.text("goal", jobs::kMaxGoalDescription)));
  const Value change = fields.map("change");
  const bool reviews = member_at(body, "change").is_map();
  if (reviews && !(changes.empty() && goal.empty()))
    fields.fail("change", "goes with neither tasks nor a goal");
  const std::string fixes = fields.line("fixes", kMaxJobNameBytes);
  if (!fixes.empty() && (reviews || !changes.empty() || !goal.empty()))
    fields.fail("fixes", "goes with neither tasks, a goal nor a change");
  if (!reviews && fixes.empty() && changes.empty() == goal.empty())
    fields.fail("tasks", "give either these or a goal");
  JobOrder order = read_job_order(fields, fields.text("verify", kMaxJobCheckBytes));
  const std::string each = fields.text("each", kMaxJobCheckBytes);
  if (!each.empty() && changes.size() != 1) fields.fail("each", "goes with exactly one task");
  order.wanted.work = changes;
  if (!each.empty() && !changes.empty()) order.wanted.work = jobs::Each{changes[0].sentence, each};
  if (!goal.empty()) order.wanted.work.emplace<jobs::Goal>().description = goal;
  if (reviews) EZ_TRY(read_job_change(change, order));
  order.fixes = fixes;
  order.tells_terms = true;
  order.again = fields.flag("again", false);
  order.dry_run = fields.flag("dry_run", false);
  order.with_changes = fields.flag("with_changes", false);
  if (reviews && order.with_changes) fields.fail("with_changes", "does not go with a change to review");
  EZ_TRY(fields.done());
  body.set("again", false);
  order.key = "job-" + sha256_hex(answer->principal() + "\n" + to_json(body)) + "-";
  return start_job(context, request, answer, std::move(order));
}

Status create_goal(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  JobOrder order = read_job_order(fields, fields.text("suite", kSmallBody));
  jobs::Goal& goal = order.wanted.work.emplace<jobs::Goal>();
  goal.description = fields.text("description", jobs::kMaxGoalDescription);
  const Value files = fields.map("files");
  if (files.as_map().size() > planning::kMaxSpecFiles) fields.fail("files", "has more than 200 files");
  for (const auto& [path, text] : files.as_map()) {
    if (!text.is_string()) fields.fail("files", "must map paths to texts");
    if (text.is_string()) goal.files[path] = text.as_string();
  }
  goal.agents = fields.lines("agents", 16, kMaxJobNameBytes);
  goal.deadline = fields.line("deadline", 63);
  goal.yes = fields.flag("yes", false);
  order.wanted.pull_request = fields.flag("pull_request", false);
  EZ_TRY(fields.done());
  return start_job(context, request, answer, std::move(order));
}

}  // namespace

void add_job_routes(Router& router, Context& context) {
  add_route(router, context,
            {Method::kPost, "/v1/goals", security::Permission::kWorkflowWrite, "Start a goal", create_goal,
             2 * planning::kMaxSpecBytes, BodyMode::kMemory, /*asks_again=*/true});
  add_route(router, context,
            {Method::kPost, "/v1/jobs", security::Permission::kWorkflowWrite,
             "Start tasks or a goal without a workflow", create_job, kMaxJobBody, BodyMode::kMemory,
             /*asks_again=*/true});
}

}  // namespace ez::api
