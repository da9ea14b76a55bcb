// The planner of a goal's world. Requirement RN has the text `has<N>`, which is also its right check.
#include <bit>

#include "base/json.h"
#include "goal_world.h"

namespace ez::sim {
namespace {

Value edit_of(const std::string& kind, const std::string& id, Value::Map more = {}) {
  Value edit = std::move(more);
  edit.set("edit", kind);
  edit.set("id", id);
  return edit;
}

std::string requirement_name(std::uint64_t feature) { return "R" + std::to_string(feature); }

}  // namespace

// Its tools edit a copy of the goal, as in worker/goal/planner_role.cc.
class GoalWorld::Planner {
 public:
  Planner(GoalWorld& world, goals::Goal goal, goals::Index step)
      : world_(world),
        goal_(std::move(goal)),
        step_(step),
        editor_{goals::authority_of(goal_, step), "", "start"} {}

  void plan_well() {
    const goals::Wish* found = goal_.wish_of(step_);
    const std::string wish = found == nullptr ? "" : found->text;
    if (found != nullptr && wish.empty()) {
      for (int i = 0; i < world_.milestones_; ++i)
        call(edit_of("add_milestone", "m" + std::to_string(i), {{"title", "More"}}));
      for (int i = 0; i < (world_.sketches_ ? 1 : world_.milestones_); ++i) add_requirements(i);
    } else if (const Features added = features_named(wish, "add<")) {
      add_requirement(std::countr_zero(added), Value());
    } else if (const Features dropped = features_named(wish, "drop<")) {
      call(edit_of("drop_requirement", requirement_name(std::countr_zero(dropped)), {{"reason", "Asked."}}));
    }
    for (int i = 0; i < world_.milestones_ && current_milestone() == goals::kNone; ++i) {
      const goals::Index milestone = goal_.find_milestone("m" + std::to_string(i));
      if (milestone != goals::kNone && goals::is_sketch(goal_, milestone)) add_requirements(i);
    }
    renew_checks();
    retry_tasks();
    add_tasks();
  }

  // It replaces the tasks that are under way by the same ones, so their attempts are wasted.
  void plan_in_circles() {
    const std::vector<goals::Step> steps = goal_.steps;
    for (const goals::Step& step : steps) {
      if (step.role != goals::Role::kWork || step.outcome != goals::Outcome::kOpen ||
          step.requirements.empty())
        continue;
      if (world_.run().find(step.id) == UINT32_MAX || !world_.random_.chance(1, 2)) continue;
      Value task = new_task(step.requirements);
      task.set("replaces", step.id);
      call(task);
    }
  }

  void call(const Value& edit) {
    if (goals::apply_edit(goal_, edit, editor_).ok()) edits.push_back(edit);
  }
  [[nodiscard]] const goals::Goal& goal() const { return goal_; }

  Value::List edits;

 private:
  void add_requirement(int feature, const Value& milestone) {
    Value edit = edit_of("add_requirement", requirement_name(feature),
                         {{"text", feature_check(feature)}, {"milestone", milestone}});
    if ((world_.product_.works(world_.product_.tip) & feature_bit(feature)) != 0 && !world_.troubled(4))
      edit.set("already_holds", true);
    if (world_.troubled(4)) edit.set("check", world_.troubled(6) ? "true" : feature_check(feature));
    call(edit);
  }

  void add_requirements(int milestone) {
    for (int feature = 0; feature < world_.wanted_; ++feature) {
      if (feature * world_.milestones_ / world_.wanted_ != milestone) continue;
      if (world_.troubled(30)) {
        world_.listed_ |= feature_bit(feature);
      } else {
        add_requirement(feature, "m" + std::to_string(milestone));
      }
    }
  }

  static bool is_pursued(const goals::Requirement& one) { return goals::is_unmet(one) && !one.set_aside; }

  [[nodiscard]] goals::Index current_milestone() const {
    goals::Index current = goals::kNone;
    for (const goals::Requirement& one : goal_.requirements) {
      if (is_pursued(one) && one.state != goals::Standing::kUncheckable && !one.awaits_verdict &&
          !is_guarded(one))
        current = std::min(current, one.milestone);
    }
    return current;
  }

  [[nodiscard]] bool is_guarded(const goals::Requirement& one) const {
    return one.guard && goal_.steps[one.check_step].outcome == goals::Outcome::kOpen;
  }

  void renew_checks() {
    for (goals::Index i = 0; i < goal_.requirements.size(); ++i) {
      const goals::Requirement one = goal_.requirements[i];
      if (!is_pursued(one) || one.check_step == goals::kNone) continue;
      const bool lost = goal_.steps[one.check_step].outcome == goals::Outcome::kFailed;
      if (!lost && !(one.check.starts_with("never<") && !one.note.empty())) continue;
      const bool holds = world_.product_.passes(one.text, world_.product_.tip);
      const std::size_t before = edits.size();
      call(edit_of("rewrite_check", one.id, {{"reason", "It is wrong."}, {"already_holds", holds}}));
      if (edits.size() == before) call(edit_of("set_aside", one.id, {{"reason", "It has no check."}}));
    }
  }

  void retry_tasks() {
    const std::vector<goals::Step> steps = goal_.steps;
    for (const goals::Step& step : steps) {
      if (step.role != goals::Role::kWork || step.outcome != goals::Outcome::kFailed) continue;
      const auto is_wanted = [&](goals::Index index) { return is_pursued(goal_.requirements[index]); };
      if (step.requirements.empty() || std::ranges::any_of(step.requirements, is_wanted)) {
        if (step.budget_microusd == 0) call(edit_of("retry_task", step.id, {{"hint", "Look again."}}));
      }
      if (goal_.steps[goal_.find_step(step.id)].outcome == goals::Outcome::kFailed)
        call(edit_of("drop_task", step.id, {{"reason", "Another way."}}));
    }
  }

  Value new_task(const std::vector<goals::Index>& requirements) {
    Value::List names;
    for (const goals::Index index : requirements) names.emplace_back(goal_.requirements[index].id);
    Value task = edit_of("add_task", "t" + std::to_string(world_.next_name_++),
                         {{"prompt", "Build it."},
                          {"requirements", names},
                          {"agent", world_.random_.chance(1, 2) ? "one" : "two"}});
    if (world_.troubled(10)) task.set("budget_usd", static_cast<int>(1 + world_.random_.below(4)));
    return task;
  }

  void add_tasks() {
    const std::vector<bool> live = goals::live_steps(goal_);
    std::set<goals::Index> owned;
    for (goals::Index i = 0; i < goal_.steps.size(); ++i) {
      if (live[i] && goal_.steps[i].role == goals::Role::kWork)
        owned.insert(goal_.steps[i].requirements.begin(), goal_.steps[i].requirements.end());
    }
    const goals::Index current = current_milestone();
    std::vector<goals::Index> due;
    for (goals::Index i = 0; i < goal_.requirements.size(); ++i) {
      const goals::Requirement& one = goal_.requirements[i];
      if (is_pursued(one) && !owned.contains(i) && !one.awaits_verdict && !is_guarded(one) &&
          (one.milestone == goals::kNone || one.milestone <= current))
        due.push_back(i);
    }
    Value::List added;
    while (!due.empty()) {
      const std::size_t count = due.size() > 1 && world_.random_.chance(1, 4) ? 2 : 1;
      Value task = new_task({due.end() - static_cast<std::ptrdiff_t>(count), due.end()});
      due.resize(due.size() - count);
      if (!added.empty() && world_.random_.chance(1, 3))
        task.set("dependencies", Value::List{added[world_.random_.below(added.size())]});
      call(task);
      if (goal_.find_step(task.string_or("id", "")) != goals::kNone) added.push_back(*task.find("id"));
    }
  }

  GoalWorld& world_;
  goals::Goal goal_;
  const goals::Index step_;
  const goals::Editor editor_;
};

void GoalWorld::plan(Job& job) {
  const auto state = goals::goal_of(job.item->goal->state);
  if (!state.ok()) return expect(false, "the planner cannot read the goal");
  Planner planner(*this, *state, job.lease.task);
  planner.plan_well();
  Value::List& edits = planner.edits;
  if (is_wrong(job)) {
    const std::uint64_t luck = random_.below(trouble_ ? 5 : 3);
    if (luck == 0) {
      ++tally_["plans that forget"];
      // Only a person can notice a requirement that was never listed.
      if (!edits.empty() && edits.back().string_or("edit", "") == "add_requirement")
        listed_ |= features_named(edits.back().string_or("text", ""), "has<");
      if (!edits.empty()) edits.pop_back();
    } else if (luck == 1) {
      edits.push_back(
          edit_of("add_task", "circle",
                  {{"prompt", "Wait."}, {"verify", "true"}, {"dependencies", Value::List{"circle"}}}));
    } else if (luck == 2) {
      ++tally_["plans in circles"];
      planner.plan_in_circles();
    } else if (luck == 3) {
      for (int i = 0; i < 4; ++i) planner.call(random_edit(planner.goal()));
    } else {
      edits.push_back(random_edit(planner.goal()));
    }
  }
  // What the worker would refuse reaches the core, which has to refuse it too.
  job.result.set_output(to_json(Value(Value::Map{{"summary", "A plan."}, {"edits", edits}})));
}

// Well formed, and mostly about things that exist.
Value GoalWorld::random_edit(const goals::Goal& goal) {
  const auto any_task = [&] {
    std::vector<std::string> ids{"none"};
    for (const goals::Step& step : goal.steps) {
      if (step.role == goals::Role::kWork) ids.push_back(step.id);
    }
    return ids[random_.below(ids.size())];
  };
  const int feature = static_cast<int>(random_.below(next_feature_));
  const std::string requirement = random_.chance(1, 12) ? "suite" : requirement_name(feature);
  const Value::Map reason{{"reason", "Because."}};
  switch (random_.below(10)) {
    case 0:
      return edit_of("drop_task", any_task(), reason);
    case 1:
      return edit_of("retry_task", any_task());
    case 2:
      return edit_of("rewrite_check", requirement_name(feature), reason);
    case 3:
      return edit_of("set_aside", requirement,
                     {{"reason", "Too hard."}, {"cannot_be_checked", random_.chance(1, 2)}});
    case 4:
      return edit_of("change_requirement", requirement_name(feature),
                     {{"text", feature_check(feature) + " now"}, {"already_holds", random_.chance(1, 2)}});
    case 5:
      return edit_of("drop_requirement", requirement, reason);
    case 6:
      return edit_of("waive_requirement", requirement, reason);
    default:
      break;
  }
  Value task = edit_of("add_task", "t" + std::to_string(next_name_++),
                       {{random_.chance(1, 4) ? "run" : "prompt", "Build it."}});
  if (random_.chance(1, 2)) {
    task.set("requirements",
             Value::List{requirement_name(feature), requirement_name(random_.below(next_feature_))});
  } else {
    task.set("verify", feature_check(kFirstGroundwork + static_cast<int>(random_.below(20))));
  }
  if (random_.chance(1, 2)) task.set("dependencies", Value::List{any_task()});
  if (random_.chance(1, 2)) task.set("replaces", any_task());
  return task;
}

// As a specification gives it: work begins without a planner.
Value::List GoalWorld::given_plan() {
  Value::List edits;
  for (int feature = 0; feature < wanted_; ++feature) {
    const std::string id = requirement_name(feature);
    edits.push_back(edit_of("add_requirement", id,
                            {{"text", feature_check(feature)}, {"check", feature_check(feature)}}));
    edits.push_back(edit_of("add_task", "given-" + std::to_string(feature),
                            {{"prompt", "Build it."}, {"requirements", Value::List{id}}}));
  }
  return edits;
}

}  // namespace ez::sim
