// The edits that change a goal's plan: {"edit": "add_task", …}. docs/formats/plan-edits.json has their
// schemas. A planner's tools, its output, the API and a workflow's `goal.plan` all come through here. An edit
// has no member for secrets, network, roles or the run's budget.
//
// The log holds edits and replays them, so what is accepted here changes only with core::kSemantics. Pure.
#pragma once

#include "orchestration/goal/goal.h"

namespace ez::orchestration::goals {

inline constexpr std::size_t kMaxEdits = 5'000;  // at once

// Each may do what those before it may.
enum class Authority : std::uint8_t {
  kPlanner,
  kWish,  // a planner that works on a person's wish, which that person approves
  kPerson
};

struct Editor {
  Authority authority = Authority::kPlanner;
  std::string name;  // of the person
  std::string head;  // of the run's branch
};

// By name, the schemas of the edits that this authority may make, without the member `edit`.
[[nodiscard]] Value::Map edit_schemas(Authority authority);

// One line that tells people what has changed. After PLAN_INVALID the goal is as it was.
[[nodiscard]] Result<std::string> apply_edit(Goal& goal, const Value& edit, const Editor& editor);
// A list of them. After PLAN_INVALID, which names the edit, those before it are applied.
[[nodiscard]] Result<std::vector<std::string>> apply_edits(Goal& goal, const Value& edits,
                                                           const Editor& editor);

[[nodiscard]] Authority authority_of(const Goal& goal, Index planner);

// The project's tests, which have to stay green once they are.
void add_suite(Goal& goal, const std::string& script, const std::string& head);
// The edits that give a new goal the requirements of this one.
[[nodiscard]] Value::List requirement_edits(const Goal& goal);

}  // namespace ez::orchestration::goals

namespace ez::orchestration {

// docs/formats/plan-edits.json.
[[nodiscard]] std::string_view plan_edits_text();

}  // namespace ez::orchestration
