#include "engine/older_goal.h"

#include "base/json.h"
#include "base/value_members.h"
#include "core/command.pb.h"
#include "orchestration/goal/course.h"

namespace ez::engine {

void reduce_take_over(core::pb::StartRun& command) {
  const Value whole = parsed_or_null(command.goal());
  if (whole.find("goal") == nullptr) return;
  const auto goal = orchestration::goals::goal_of(member_at(whole, "goal"));
  EZ_CHECK(goal.ok(), "a goal that was just encoded cannot be read");
  Value reduced = orchestration::goals::continuation(*goal, {});
  Value::List wishes = list_at(reduced, "wishes");
  for (const Value& wish : list_at(whole, "wishes")) wishes.push_back(wish);
  reduced.set("wishes", std::move(wishes));
  for (const char* key : {"edits", "by", "reason"}) {
    if (const Value* member = whole.find(key)) reduced.set(key, *member);
  }
  command.set_goal(to_json(reduced));
  command.clear_seeds();
}

}  // namespace ez::engine
