#include "orchestration/goal/plan_edit.h"

#include <algorithm>

#include "base/field_rules.h"
#include "base/name_list.h"
#include "orchestration/goal/bookkeeping.h"

namespace ez::orchestration::goals {
namespace {

constexpr std::size_t kMaxQuotedBytes = 200;

}  // namespace

Error refused_edit(std::string message) {
  return Error(Code::PlanInvalid, std::move(message), "`ez goal show RUN` lists the requirements and tasks.");
}

std::string next_requirement_id(const Goal& goal, std::size_t& number) {
  std::string id;
  do id = "R" + std::to_string(++number);
  while (goal.find_requirement(id) != kNone);
  return id;
}

std::string excerpt(std::string_view text) {
  std::string line(utf8_prefix(text, kMaxQuotedBytes));
  std::ranges::replace_if(line, [](unsigned char c) { return c < ' ' || c == 0x7f; }, ' ');
  return line.size() < text.size() ? line + "…" : line;
}

std::string PlanEdit::text(std::string_view key) const { return std::string(given.string_or(key, "")); }

const Value::List& PlanEdit::names(std::string_view key) const {
  static const Value::List kNoNames;
  const Value* list = given.find(key);
  return list == nullptr ? kNoNames : list->as_list();
}

Result<Index> PlanEdit::milestone() const {
  const std::string name = text("milestone");
  const Index index = goal.find_milestone(name);
  if (!name.empty() && index == kNone) return refused_edit("there is no milestone " + excerpt(name));
  return index;
}

Result<std::string> PlanEdit::agent() const {
  const std::string name = text("agent");
  if (name.empty()) return goal.agents.front();
  if (std::ranges::count(goal.agents, name) != 0) return name;
  return refused_edit("the agent " + excerpt(name) + " is none of " + name_list(goal.agents));
}

Result<Index> PlanEdit::task_named(const std::string& name) const {
  const Index index = goal.find_step(name);
  if (index != kNone && goal.steps[index].role == Role::kWork) return index;
  return refused_edit("the plan has no task " + excerpt(name));
}

Result<Index> PlanEdit::requirement_named(const std::string& name) const {
  const Index index = goal.find_requirement(name);
  if (index == kNone) return refused_edit("there is no requirement " + excerpt(name));
  const Requirement& requirement = goal.requirements[index];
  if (is_in_force(requirement)) return index;
  return refused_edit("requirement " + name + " is " + std::string(to_text(requirement.state)));
}

}  // namespace ez::orchestration::goals
