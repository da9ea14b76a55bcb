#include <algorithm>

#include "base/value_members.h"
#include "orchestration/goal/bookkeeping.h"
#include "orchestration/goal/course.h"
#include "orchestration/goal/edits.h"

namespace ez::orchestration::goals {
namespace {

std::string agent_name(const AgentNeed& need) {
  return need.model.empty() ? need.type : need.type + "/" + need.model;
}

}  // namespace

Result<Goal> start_goal(const Workflow& workflow, const Value& earlier, const Moment& moment) {
  const Value& rules = workflow.goal;
  const Value& given = earlier.is_null() ? rules : earlier;
  Goal goal;
  goal.due = true;
  goal.samples = moment.long_goal;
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
  const bool complete = given.bool_or("complete", false) && !lines.empty();
  if (!lines.empty())
    add_change(goal, {moment.now_ms, "", "the goal was started with these", "", std::move(lines)});
  if (const Value* edits = earlier.find("edits")) {
    EZ_TRY(edit_by_hand(goal, *edits, std::string(earlier.string_or("by", "")),
                        std::string(earlier.string_or("reason", "")), moment));
  }
  Wish wish;
  wish.first = true;
  wish.agreed = !rules.bool_or("approve", false);
  if (!complete) goal.wishes.push_back(wish);
  const Value& wishes = member_at(earlier, "wishes");
  for (std::size_t i = 0; wishes.is_list() && i < wishes.as_list().size(); ++i) {
    wish.text = wishes.as_list()[i].string_or("text", "");
    wish.by = wishes.as_list()[i].string_or("by", "");
    wish.agreed = wishes.as_list()[i].bool_or("agreed", false);
    goal.wishes.push_back(wish);
  }
  return goal;
}

Value continuation(const Goal& goal, const Wish& wish) {
  const auto is_unplanned_description = [](const Wish& one) {
    return one.text.empty() && one.state != WishState::kAccepted;
  };
  Value::List wishes;
  const auto carry = [&wishes](const Wish& one) {
    if (!one.text.empty())
      wishes.push_back(Value::Map{{"text", one.text}, {"by", one.by}, {"agreed", one.agreed}});
  };
  for (const Wish& one : goal.wishes) {
    const bool retried = one.first && one.state == WishState::kFailed && wish.text.empty();
    const bool open = one.state == WishState::kPending || one.state == WishState::kProposed;
    if ((open || retried) && wishes.size() + 2 < kMaxWishes) carry(one);
  }
  carry(wish);
  return Value::Map{{"plan", requirement_edits(goal)},
                    {"complete", std::ranges::none_of(goal.wishes, is_unplanned_description)},
                    {"wishes", std::move(wishes)}};
}

}  // namespace ez::orchestration::goals
