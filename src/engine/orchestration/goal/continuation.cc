#include "base/value_members.h"
#include "orchestration/goal/asked_words.h"
#include "orchestration/goal/bookkeeping.h"
#include "orchestration/goal/course.h"
#include "orchestration/goal/edits.h"
#include "orchestration/goal/exploration.h"
#include "orchestration/goal/jobs.h"
#include "orchestration/goal/plan_steps.h"
#include "orchestration/goal/reopening.h"

namespace ez::orchestration::goals {
namespace {

std::string agent_name(const AgentNeed& need) {
  return need.model.empty() ? need.type : need.type + "/" + need.model;
}

Value wish_value(const Wish& wish) {
  return Value::Map{{"text", wish.text}, {"by", wish.by}, {"agreed", wish.agreed}};
}

// One run then gives the verdicts of the suite and of all requirements.
void verify_suite_with_the_rest(Goal& goal) {
  const auto suite = std::ranges::find_if(goal.requirements, &Requirement::is_optional);
  if (suite == goal.requirements.end()) return;
  drop_step(goal, suite->check_step, "the requirements' verification runs it");
  goal.steps[suite->check_step].verify = suite->check;
  suite->accepted = suite->awaits_verdict = true;
  suite->probe =
      Value::Map{{"task", goal.steps[suite->check_step].id}, {"commit", suite->base}, {"untried", true}};
}

Result<Goal> goal_of_plan(const Workflow& workflow, const Value& earlier, const Moment& moment) {
  const Value& rules = workflow.goal;
  const Value& given = earlier.is_null() ? rules : earlier;
  Goal goal;
  goal.products = moment.products;
  goal.knows_jobs = moment.jobs;
  if (goal.products) goal.earlier_wishes = texts_at(earlier, "asked");
  goal.planner = agent_name(workflow.tasks[0].agent);
  goal.publishes = !workflow.publish.is_null();
  if (const Value& agents = member_at(rules, "agents"); agents.is_list()) {
    for (const Value& agent : agents.as_list()) {
      if (agent.is_string()) goal.agents.push_back(agent.as_string());
    }
  }
  if (goal.agents.empty()) goal.agents.push_back(goal.planner);
  if (const std::string suite(rules.string_or("suite", "")); !suite.empty())
    add_suite(goal, suite, moment.head);
  EZ_ASSIGN(auto lines, apply_edits(goal, member_at(given, "plan"), {Authority::kPerson, "", moment.head}));
  if (goal.products) {
    EZ_ASSIGN(goal.explored, explored_of(member_at(earlier, "explored")));
  }
  if (has_jobs(goal)) verify_suite_with_the_rest(goal);
  const bool complete = given.bool_or("complete", false) && !lines.empty();
  if (!lines.empty())
    add_change(goal, {moment.now_ms, "", "the goal was started with these", "", std::move(lines)});
  if (complete) return goal;
  Wish& description = goal.wishes.emplace_back();
  description.first = true;
  description.agreed = !rules.bool_or("approve", false);
  return goal;
}

}  // namespace

Result<Goal> start_goal(const Workflow& workflow, const Value& earlier, const Moment& moment) {
  const Value* whole = moment.long_goal ? earlier.find("goal") : nullptr;
  EZ_ASSIGN(Goal goal, whole != nullptr ? goal_of(*whole) : goal_of_plan(workflow, earlier, moment));
  goal.due = true;
  goal.products = moment.products;
  goal.knows_jobs = moment.jobs;
  goal.samples = moment.long_goal;
  if (const Value* edits = earlier.find("edits")) {
    EZ_TRY(edit_by_hand(goal, *edits, std::string(earlier.string_or("by", "")),
                        std::string(earlier.string_or("reason", "")), moment));
  }
  for (const Value& given : list_at(earlier, "wishes")) {
    Wish& wish = goal.wishes.emplace_back();
    wish.first = true;
    wish.text = given.string_or("text", "");
    wish.by = given.string_or("by", "");
    wish.agreed = given.bool_or("agreed", false);
  }
  return goal;
}

Value continuation(const Goal& goal, const Wish& wish) {
  Value::List wishes;
  bool complete = true;
  for (const Wish& one : goal.wishes) {
    if (!is_left_to_plan(one, !wish.text.empty())) continue;
    complete = complete && !one.text.empty();
    if (!one.text.empty() && wishes.size() + 2 < kMaxWishes) wishes.push_back(wish_value(one));
  }
  if (!wish.text.empty()) wishes.push_back(wish_value(wish));
  Value earlier =
      Value::Map{{"plan", requirement_edits(goal)}, {"complete", complete}, {"wishes", std::move(wishes)}};
  if (goal.products) earlier.set("explored", to_value(lasting_findings(goal)));
  if (const std::vector<std::string> asked = accepted_wishes(goal); !asked.empty())
    earlier.set("asked", Value::List(asked.begin(), asked.end()));
  return earlier;
}

Value whole_continuation(const Goal& reopened, const Wish& wish) {
  Value earlier = Value::Map{{"goal", to_value(reopened)}};
  if (!wish.text.empty()) earlier.set("wishes", Value::List{wish_value(wish)});
  return earlier;
}

}  // namespace ez::orchestration::goals
