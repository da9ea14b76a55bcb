#include "base/ascii.h"
#include "base/value_members.h"
#include "models/cassette/codec.h"

namespace ez::models {
namespace {

// What follows the task and its data in a prompt.
constexpr std::string_view kEarlierHeading = "\n\n## Place\n\n";
constexpr std::string_view kCurrentHeading = "\n\n## Workspace\n\n";
constexpr std::string_view kRewordedParts[] = {
    "\n\n## Earlier tasks\n\n", "\n\n## Before you\n\n", "\n\n## Earlier attempt\n\n",
    "\n\nBegin your final summary with", "\n\nThe check fails before your change"};
// In the briefs of a goal.
constexpr std::string_view kGoalHeading = "## The goal\n\n";
constexpr std::string_view kTaskHeading = "\n\n## Your task\n\n";
constexpr std::string_view kEarlierCheckRule = " at every later merge";
constexpr std::string_view kGoalRules[] = {"\n\nDo only your part of that goal", "\n\n## Writing checks\n\n"};

// The depth of a canonical request is bounded.
std::optional<std::string> text_before(const Value& value, std::string_view heading) {
  if (value.is_string()) {
    const std::string_view text = value.as_string();
    if (const std::size_t at = text.rfind(heading); at != text.npos) return std::string(text.substr(0, at));
  } else if (value.is_list()) {
    std::string_view previous;  // the text that a goal's tasks share may be a block of its own
    for (const Value& each : value.as_list()) {
      if (const auto found = text_before(each, heading))
        return std::string(found->starts_with(kTaskHeading) ? previous : "") + *found;
      previous = each.string_or("text", "");
    }
  } else if (value.is_map()) {
    for (const auto& member : value.as_map()) {
      if (auto found = text_before(member.second, heading)) return found;
    }
  }
  return std::nullopt;
}

// The task, then its goal if it has one, without the instructions that ez adds.
Value task_and_goal(std::string_view prompt) {
  for (const std::string_view part : kRewordedParts) prompt = prompt.substr(0, prompt.find(part));
  const std::size_t goal_at = prompt.find(kGoalHeading);
  if (goal_at == prompt.npos) return Value(strip(prompt));
  std::string task(prompt.substr(0, goal_at));
  std::string_view goal = prompt.substr(goal_at);
  for (const std::string_view rules : kGoalRules) {
    const std::size_t rules_at = goal.rfind(rules);
    if (rules_at == goal.npos) continue;
    // Earlier releases put the task before the goal.
    if (const std::size_t at = goal.find(kTaskHeading, rules_at); at != goal.npos)
      task += goal.substr(at + kTaskHeading.size());
    goal = goal.substr(0, rules_at);
    break;
  }
  // Earlier releases tell the planner otherwise when checks run.
  if (const std::size_t at = task.find("- A requirement that holds is checked "); at != task.npos)
    task.erase(at, task.find('\n', at) - at);
  const std::size_t from = task.find("Write the check of requirement ");
  if (const std::size_t to = task.find("\n\n## The requirement\n\n", from); to != task.npos)
    task.erase(from, to - from);
  return Value::List{strip(task), strip(goal)};
}

}  // namespace

std::string plan_key(std::string_view path, const Value& body, PromptWording wording) {
  constexpr std::string_view kTemplate = "\n\nThe product is software as a service. Beyond";
  const Value::List& messages = list_at(body, "messages");
  const bool is_earlier = wording == PromptWording::kEarlier;
  if (messages.empty() || (!is_earlier && messages.size() > 1)) return "";
  const std::string_view heading = is_earlier ? "# Description\n\n" : kGoalHeading;
  const auto text = text_before(
      messages[0], is_earlier ? "\n\n# Agent types\n\n- exec: " : "\n\n## This plan\n\nThe plan is saved");
  if (!text || text->find(heading) == std::string::npos) return "";
  const std::string description = text->substr(text->find(heading) + heading.size());
  return request_hash(
      "plan", path,
      Value::List{member_at(body, "model"), description.substr(0, description.find(kTemplate)),
                  text_before(messages[0], kTemplate).has_value()});
}

std::string turn_key(std::string_view path, const Value& body, PromptWording wording) {
  for (const std::string_view name : {"messages", "input", "contents"}) {
    auto task = text_before(member_at(body, name),
                            wording == PromptWording::kEarlier ? kEarlierHeading : kCurrentHeading);
    if (!task && wording == PromptWording::kEarlier) {
      task = text_before(member_at(body, name), kCurrentHeading);
      if (task && task->find(kEarlierCheckRule) == std::string::npos) continue;
    }
    if (!task) continue;
    const std::int64_t turn = std::ssize(list_at(body, name));
    return request_hash(
        "turn", path,
        Value::List{member_at(body, "model"), member_at(body, "stream"), task_and_goal(*task), turn});
  }
  return "";
}

}  // namespace ez::models
