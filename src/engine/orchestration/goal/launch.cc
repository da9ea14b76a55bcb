#include "orchestration/goal/launch.h"

#include <algorithm>
#include <set>

#include "base/split.h"
#include "base/value_members.h"
#include "orchestration/goal/bookkeeping.h"
#include "orchestration/goal/design.h"
#include "orchestration/goal/launch_catalogue.h"
#include "orchestration/goal/starter.h"
#include "prompts/prompts.h"

namespace ez::orchestration::goals {
namespace {

constexpr std::string_view kMigrationsId = "launch-migrations";
constexpr std::string_view kStruckReason = "struck out at the approval";

std::string launch_id(const LaunchItem& item) { return std::string(kLaunchPrefix).append(item.name); }

// The check of the migrations has held, so it knows nothing of the version that was built since.
bool has_unrecorded_release(const Goal& goal) {
  const Index index = goal.find_requirement(kMigrationsId);
  if (index == kNone) return false;
  const Requirement& migrations = goal.requirements[index];
  return is_proposed_by_ez(migrations) && migrations.has_held && is_in_force(migrations) &&
         migrations.state != Standing::kBroken;
}

bool begins_release(const Wish& wish) {
  return wish.first && (wish.state == WishState::kPending || wish.state == WishState::kProposed);
}

Result<std::string> take_launch_item(Goal& goal, const Value& taken, const Editor& editor) {
  const auto items = launch_catalogue();
  const auto item = std::ranges::find(items, taken.string_or("item", ""), &LaunchItem::name);
  if (item == items.end()) return refused_edit("there is no such item of a launch");
  const std::string id = launch_id(*item), more(taken.string_or("how", ""));
  const bool again = id == kMigrationsId && has_unrecorded_release(goal);
  const bool renews_unasked = again && editor.authority == Authority::kPlanner;
  if (renews_unasked && std::ranges::none_of(goal.wishes, begins_release))
    return refused_edit(id + " has held; if its check is wrong, use rewrite_check");
  if (renews_unasked && !more.empty())
    return refused_edit("only a person changes how " + id + " is checked; leave `how` out");
  Value edit = Value::Map{{"edit", again ? "change_requirement" : "add_requirement"},
                          {"id", id},
                          {"text", item->text},
                          {"how", std::string(item->how) + (more.empty() ? "" : " " + more)},
                          {"already_holds", again}};
  if (renews_unasked) edit.set("how", goal.requirements[goal.find_requirement(id)].how);
  for (const char* key : {"test", "milestone"}) {
    if (!again && !taken.string_or(key, "").empty()) edit.set(key, member_at(taken, key));
  }
  EZ_TRY(apply_edit(goal, edit, {Authority::kWish, editor.name, editor.head}));
  // Only now, so that its check is written with those of its task, when there is more to look at.
  goal.requirements[goal.find_requirement(id)].guard = item->may_hold;
  return again ? id + " (with the data of the present version)" : id;
}

bool sets_design(const Value& edit) { return edit.string_or("edit", "") == "set_design"; }

}  // namespace

bool is_proposed_by_ez(const Requirement& requirement) {
  return std::ranges::any_of(launch_catalogue(), [&](const LaunchItem& item) {
    return requirement.text == item.text && requirement.id == launch_id(item);
  });
}

Result<std::string> plan_launch(const PlanEdit& edit) {
  if (!edit.goal.products) return refused_edit("this goal was started before there was plan_launch");
  Goal planned = edit.goal;
  std::vector<std::string> taken, left;
  for (const Value& name : edit.names("leave_out")) left.push_back(name.as_string());
  if (left.empty() ? edit.names("take").empty() : edit.text("reason").empty())
    return refused_edit("plan_launch needs `take`, or `leave_out` with a `reason`");
  for (const Value& one : edit.names("take")) {
    const std::string name(one.string_or("item", ""));
    if (std::ranges::count(left, name) + std::ranges::count(left, "all") != 0)
      return refused_edit(name + " is both taken and left out");
    EZ_ASSIGN(std::string id, take_launch_item(planned, one, edit.editor));
    taken.push_back(std::move(id));
  }
  edit.goal = std::move(planned);
  return "+ launch, proposed by ez: " + (taken.empty() ? "nothing" : join_texts(taken, ", ")) +
         (left.empty() ? ""
                       : "; left out: " + join_texts(left, ", ") + " (" + excerpt(edit.text("reason")) + ")");
}

Result<std::string> strike_requirement(const PlanEdit& edit) {
  const auto wish = std::ranges::find(edit.goal.wishes, WishState::kProposed, &Wish::state);
  if (!edit.goal.products || wish == edit.goal.wishes.end() || !wish->edits.is_list())
    return refused_edit("no plan waits for approval; use `ez goal waive` or `ez goal change`");
  Goal planned = edit.goal;
  const Editor planner{Authority::kWish, "", edit.editor.head};
  EZ_TRY(apply_edits(planned, wish->edits, planner));
  const Index index = planned.find_requirement(edit.id);
  if (index == kNone || index < edit.goal.requirements.size() ||
      !is_proposed_by_ez(planned.requirements[index]))
    return refused_edit("this plan adds no requirement " + excerpt(edit.id) + " that ez has proposed");
  if (!is_in_force(planned.requirements[index])) return "= requirement " + edit.id + " is struck out";
  Value::List edits = wish->edits.as_list();
  edits.push_back(Value::Map{{"edit", "drop_requirement"}, {"id", edit.id}, {"reason", kStruckReason}});
  EZ_ASSIGN(std::string line, apply_edit(planned, edits.back(), planner));
  wish->edits = std::move(edits);
  wish->lines.push_back(line);
  return line;
}

std::string launch_gap(const Goal& goal, const Value::List& edits, Index planner) {
  const Wish* wish = goal.wish_of(planner);
  if (!goal.products || wish == nullptr) return "";
  if (wish->first && has_unrecorded_release(goal))
    return "the data of the present version has to survive; take `migrations` again with plan_launch";
  if (has_starter(goal) || !goal.design.is_server || !awaits_skeleton(goal) ||
      std::ranges::none_of(edits, sets_design))
    return "";
  std::set<std::string_view> left;
  for (const Value& edit : edits) {
    for (const Value& name : list_at(edit, "leave_out")) left.insert(name.as_string());
  }
  std::vector<std::string> open;
  for (const LaunchItem& item : launch_catalogue()) {
    if (!left.contains("all") && !left.contains(item.name) && goal.find_requirement(launch_id(item)) == kNone)
      open.emplace_back(item.name);
  }
  return open.empty() ? "" : "take or leave out with plan_launch: " + join_texts(open, ", ");
}

std::string struck_text(const Wish& wish) {
  if (!wish.edits.is_list()) return "";
  std::vector<std::string> ids;
  for (const Value& edit : wish.edits.as_list()) {
    if (edit.string_or("reason", "") == kStruckReason) ids.emplace_back(edit.string_or("id", ""));
  }
  return ids.empty() ? "" : "\n\nLeave out what the person has struck out: " + join_texts(ids, ", ");
}

std::string launch_brief(const Goal& goal, Index step) {
  const Wish* wish = goal.wish_of(step);
  if (!goal.products || wish == nullptr || !wish->first) return "";
  if (has_unrecorded_release(goal)) return "\n\n" + prompts::text("goal/launch-again");
  if (!goal.design.stack.empty()) return "";
  std::string items;
  for (const LaunchItem& item : launch_catalogue())
    items.append("\n- ").append(item.name).append(": ").append(item.text);
  return "\n\n" + prompts::text("goal/launch-planner", {{"items", items}});
}

}  // namespace ez::orchestration::goals
