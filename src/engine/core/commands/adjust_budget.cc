#include "config/text.h"
#include "core/budget.h"
#include "core/commands/command.h"
#include "core/each_budget.h"

namespace ez::core {
namespace {

// A child stays within what its parent may spend and take.
Status check_parent(const State& state, const Run& run, const pb::AdjustBudget& command) {
  const Run* parent = run.lineage ? state.find_run(run.lineage->parent) : nullptr;
  if (parent == nullptr) return {};
  const std::string name = to_text(parent->id);
  const std::int64_t left = parent->budget_microusd - parent->cost_microusd - parent->reserved_microusd;
  if (command.add_microusd() > 0 && parent->budget_microusd != 0 && command.add_microusd() > left) {
    return Error(Code::BudgetExceeded,
                 name + ", which started it, has only " + dollars(left) + " left beside what is under way",
                 "Raise its budget first: `ez budget " + name + " --add USD`.");
  }
  if (command.extend_ms() > 0 && parent->deadline_ms != 0 &&
      run.deadline_ms + command.extend_ms() > parent->deadline_ms) {
    return Error(Code::WrongState, name + ", which started it, has to be over before",
                 "Extend that one first: `ez budget " + name + " --extend TIME`.");
  }
  return {};
}

// Children that had to be over with their parent get the same time.
void extend(Context& context, Run& first, std::int64_t extend_ms) {
  struct Step {
    RunId run;
    std::int64_t before;
    std::int64_t after;
  };
  std::vector<Step> steps{{first.id, first.deadline_ms, first.deadline_ms + extend_ms}};
  while (!steps.empty()) {
    const Step step = steps.back();
    steps.pop_back();
    Run* run = context.state.write_run(step.run);
    if (run == nullptr || run->deadline_ms != step.before) continue;
    context.state.set_timer(run->id, kRunTimer, run->deadline_ms, step.after);
    if (const std::int64_t warn = deadline_warning_ms(*run); warn > context.now_ms) {
      run->warned &= static_cast<std::uint8_t>(~kDeadlineWarned);
      context.state.set_timer(run->id, kRunWarnTimer, run->warn_ms, warn);
    }
    if (run->counts[static_cast<int>(TaskState::kChild)] == 0) continue;
    for (std::uint32_t i = 0; i < run->tasks.size(); ++i) {
      if (run->tasks[i].state == TaskState::kChild)
        steps.push_back({run->tasks[i].get().child, step.before, step.after});
    }
  }
}

Status check_adjust_budget(const Run& run, const pb::AdjustBudget& command) {
  if (command.add_microusd() < 0 || command.extend_ms() < 0 ||
      (command.add_microusd() == 0 && command.extend_ms() == 0)) {
    return Error(Code::InvalidArgument, "a budget can only be raised",
                 "Give an amount or a time of more than zero.");
  }
  if (command.add_microusd() > 0 && run.budget_microusd == 0 && run.cap_microusd == 0) {
    return Error(Code::WrongState, to_text(run.id) + " has no budget",
                 run.lineage ? "It shares that of " + to_text(run.lineage->parent) + ", which started it."
                             : "It may cost what it will already.");
  }
  if (command.extend_ms() > 0 && run.deadline_ms == 0) {
    return Error(Code::WrongState, to_text(run.id) + " has no deadline",
                 "It may take as long as it will already.");
  }
  if (command.add_microusd() > config::kMaxMoneyMicrousd - run.budget_microusd - run.cap_microusd) {
    return Error(Code::InvalidArgument, "a budget is at most " + dollars(config::kMaxMoneyMicrousd));
  }
  if (command.extend_ms() > config::kMaxDurationMs - (run.deadline_ms - run.created_ms)) {
    return Error(Code::InvalidArgument, "a deadline is at most ten years after the start");
  }
  return {};
}

}  // namespace

Status apply_adjust_budget(Context& context, const pb::AdjustBudget& command) {
  EZ_ASSIGN(Run* const run, commanded_run(context, command.run()));
  EZ_TRY(check_adjust_budget(*run, command));
  EZ_TRY(check_parent(context.state, *run, command));
  if (run->cap_microusd != 0) {
    run->cap_microusd += command.add_microusd();
  } else if (command.add_microusd() > 0) {
    const std::int64_t spent = std::min(command.add_microusd(), run->overrun_microusd);
    run->overrun_microusd -= spent;
    reserve_with_parent(context, *run, command.add_microusd() - spent);
    run->budget_microusd += command.add_microusd() - spent;
    run->warned &= static_cast<std::uint8_t>(~kCostWarned);
    forget_budget_stops(*run);
    warn_of_cost(context, *run);
    context.freed_keys.push_back(budget_key(run->id));
  }
  if (command.extend_ms() > 0) extend(context, *run, command.extend_ms());
  if (run->budget_paused && command.add_microusd() > 0) resume_run(context, *run);
  announce(context, *run);
  settle(context, *run);
  return {};
}

}  // namespace ez::core
