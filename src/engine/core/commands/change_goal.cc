#include "base/json.h"
#include "core/commands/command.h"
#include "core/goal_run.h"

namespace ez::core {

Status apply_change_goal(Context& context, const pb::ChangeGoal& command) {
  EZ_ASSIGN(Run* const run, commanded_run(context, command.run()));
  if (!run->goal) return Error(Code::WrongState, to_text(run->id) + " is no goal");
  goals::Goal goal = *run->goal;
  if (command.edits().empty()) {
    goals::Wish wish;
    wish.text = command.text();
    wish.by = command.principal();
    wish.agreed = command.agreed();
    EZ_TRY(goals::add_wish(goal, std::move(wish)));
    context.effects.reply.said = static_cast<std::uint32_t>(goal.wishes.size());
  } else {
    EZ_ASSIGN(const Value edits, parse_json(command.edits()));
    const auto lines =
        goals::edit_by_hand(goal, edits, command.principal(), command.text(), moment_of(*run, context));
    if (!lines.ok()) return lines.error();
  }
  set_goal(context, *run, std::move(goal));
  announce(context, *run, RunNotice::kPlanChanged);
  settle(context, *run);
  return {};
}

}  // namespace ez::core
