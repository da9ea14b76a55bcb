#include "jobs/planned_job.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/headline.h"
#include "base/value_members.h"
#include "config/usual_budget.h"
#include "jobs/workflow_text.h"
#include "orchestration/file/parse.h"
#include "orchestration/goal/course.h"
#include "orchestration/goal/expansion.h"
#include "prompts/prompts.h"

namespace ez::jobs {
namespace {

namespace goals = orchestration::goals;

constexpr std::size_t kMaxPlanName = 40;
constexpr std::ptrdiff_t kWordsOfPlanName = 4;

std::string plan_name(const std::string& description) {
  std::string name;
  for (const char c : lower(headline_of(description))) {
    if (name.size() == kMaxPlanName || std::ranges::count(name, '-') == kWordsOfPlanName) break;
    const bool fits = (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9');
    if (fits || (!name.empty() && name.back() != '-')) name += fits ? c : '-';
  }
  return name.empty() ? "plan" : std::string(strip(name, "-"));
}

Goal goal_to_plan(const planning::PlanRequest& wanted) {
  Goal goal;
  goal.description = wanted.description;
  for (const auto& type : wanted.types) goal.agents.push_back(type.name);
  return goal;
}

// Sets the source, and what a server makes of it.
Status write_planned(const Request& request, const Repository& repository, Code if_invalid,
                     PlannedJob& planned) {
  EZ_ASSIGN(const Job job, make_job(request, repository));
  planned.source = workflow_text(job.workflow);
  const orchestration::ParsedWorkflow parsed = orchestration::parse_workflow(planned.source);
  if (!parsed.ok()) return Error(if_invalid, parsed.diagnostics.front().message);
  EZ_ASSIGN(planned.goal, goals::start_goal(*parsed.workflow, {}, {}));
  EZ_ASSIGN(planned.workflow, goals::expand(*parsed.workflow, planned.goal));
  return {};
}

}  // namespace

Result<PlannedJob> plan_job(planning::PlanRequest wanted, const std::vector<std::string>& inputs,
                            const Repository& repository, const Planner& planner,
                            const models::PriceTable& prices) {
  Request request;
  Goal& goal = request.work.emplace<Goal>(goal_to_plan(wanted));
  goal.workflow = plan_name(wanted.description);
  goal.inputs = inputs;
  goal.yes = true;
  request.agent = goal.agents.front();
  request.review = wanted.review;
  PlannedJob job;
  EZ_TRY(write_planned(request, repository, Code::InvalidArgument, job));
  wanted.taken_ids.emplace(goals::kSuiteId);
  for (const auto& requirement : job.goal.requirements) wanted.taken_ids.insert(requirement.id);
  for (const auto& milestone : job.goal.milestones) wanted.taken_ids.insert(milestone.id);

  job.planner = wanted.model;
  EZ_ASSIGN(job.plan, planner(wanted));
  if (const std::optional<planning::RecordedPlan>& recorded = job.plan.recorded) {
    return PlannedJob{job.planner,      job.plan, planning::estimate_plan(*recorded, wanted.types, prices),
                      recorded->source, {},       *recorded->workflow};
  }
  goal.plan = job.plan.edits;
  EZ_TRY(write_planned(request, repository, Code::PlanInvalid, job));
  job.estimate = planning::estimate_plan(job.goal, wanted.types, prices, wanted.review);
  request.budget_microusd =
      std::max(config::kUsualBudgetMicrousd, planning::cost_range(job.estimate.cost_microusd).second);
  EZ_TRY(write_planned(request, repository, Code::PlanInvalid, job));
  return job;
}

Result<Job> planning_job(const planning::PlanRequest& wanted, const std::string& agent,
                         const std::string& mistakes) {
  Request request;
  Goal& goal = request.work.emplace<Goal>(goal_to_plan(wanted));
  goal.description += "\n\n" + planning::planning_terms(wanted);
  if (!mistakes.empty()) goal.description += "\n\n" + prompts::text("new/again", {{"mistakes", mistakes}});
  request.agent = agent;
  request.review = false;
  request.budget_microusd = wanted.limit_microusd;
  EZ_ASSIGN(Job job, make_job(request, {}));
  Value task = list_at(job.workflow, "tasks").front();
  task.set("environment", "none");
  task.set("knowledge", "off");
  task.set("conversation", Value::Map{{"wait", "1s"}});
  task.set("retry", Value::Map{{"max_attempts", 1}});
  task.set("timeout", Value::Map{{"schedule_to_start", "5m"}});
  job.workflow.set("tasks", Value::List{task});
  return job;
}

Value plan_view(const PlannedJob& job) {
  Value::List tasks;
  for (const planning::TaskEstimate& task : job.estimate.tasks) {
    tasks.emplace_back(Value::Map{{"task", task.task},
                                  {"agent", task.agent},
                                  {"size", task.size.empty() ? Value() : Value(task.size)},
                                  {"tokens", task.tokens},
                                  {"cost_microusd", task.priced ? Value(task.cost_microusd) : Value()},
                                  {"minutes", task.minutes}});
  }
  const auto [low, high] = planning::cost_range(job.estimate.cost_microusd);
  return Value::Map{{"name", job.workflow.name},
                    {"summary", job.plan.summary},
                    {"planner", job.planner},
                    {"answers", std::int64_t{job.plan.answers}},
                    {"planning_cost_microusd", job.plan.spent_microusd},
                    {"estimate", Value::Map{{"cost_microusd", job.estimate.cost_microusd},
                                            {"cost_low_microusd", low},
                                            {"cost_high_microusd", high},
                                            {"minutes", job.estimate.minutes},
                                            {"minutes_alone", job.estimate.minutes_alone},
                                            {"unplanned", job.estimate.unplanned},
                                            {"tasks", std::move(tasks)}}}};
}

}  // namespace ez::jobs
