#include "orchestration/goal/edits.h"

#include <algorithm>
#include <map>

#include "base/field_rules.h"
#include "base/json.h"
#include "base/json_schema.h"
#include "base/name_list.h"
#include "orchestration/goal/design.h"
#include "orchestration/goal/exploration.h"
#include "orchestration/goal/jobs.h"
#include "orchestration/goal/judging.h"
#include "orchestration/goal/launch.h"
#include "orchestration/goal/plan_edit.h"
#include "orchestration/goal/plan_steps.h"
#include "orchestration/goal/starter.h"

namespace ez::orchestration::goals {
namespace {

constexpr std::int64_t kBytesPerDependency = 16;  // so that the limit of text bounds their number too

struct EditKind {
  std::string_view name;
  Authority needs;
  Result<std::string> (*apply)(const PlanEdit&);
  bool of_products = false;
};

constexpr EditKind kEditKinds[] = {
    {"add_milestone", Authority::kPlanner, add_milestone},
    {"add_requirement", Authority::kPlanner, add_requirement},
    {"plan_launch", Authority::kPlanner, plan_launch, true},
    {"add_task", Authority::kPlanner, add_task},
    {"add_area", Authority::kPlanner, add_area, true},
    {kAddJobEdit, Authority::kPlanner, add_job, true},
    {kUseStarterEdit, Authority::kPlanner, use_starter, true},
    {kAddFileEdit, Authority::kPlanner, add_file, true},
    {"retry_task", Authority::kPlanner, retry_task},
    {"drop_task", Authority::kPlanner, drop_task},
    {"rewrite_check", Authority::kPlanner, rewrite_check},
    {"set_aside", Authority::kPlanner, set_aside},
    {"answer_gap", Authority::kPlanner, answer_gap, true},
    {"change_requirement", Authority::kWish, change_requirement},
    {"drop_requirement", Authority::kWish, drop_requirement},
    {"waive_requirement", Authority::kPerson, waive_requirement},
    {"set_design", Authority::kPlanner, set_design, true},
    {kStrikeEdit, Authority::kPerson, strike_requirement, true},
};

const JsonSchema& schema_of_edit(std::string_view name) {
  static const auto kSchemas = [] {
    std::map<std::string, JsonSchema, std::less<>> schemas;
    const Value all = *parse_json(plan_edits_text());
    for (const auto& [kind, schema] : all.as_map()) schemas.emplace(kind, *JsonSchema::compile(schema));
    return schemas;
  }();
  return kSchemas.find(name)->second;
}

// Models send null for what they leave out.
Value arguments_of(const Value& edit) {
  Value::Map members = edit.as_map();
  std::erase_if(members,
                [](const auto& member) { return member.first == "edit" || member.second.is_null(); });
  return members;
}

}  // namespace

Value::Map edit_schemas(Authority authority) {
  Value::Map schemas;
  for (const EditKind& kind : kEditKinds) {
    if (kind.needs > authority) continue;
    Value schema = schema_of_edit(kind.name).source();
    if (authority != Authority::kPerson) {
      Value::Map members = schema.find("properties")->as_map();
      std::erase_if(members, [](const auto& member) {
        const std::string_view about = member.second.string_or("description", "");
        return about.starts_with("For people only") || about.starts_with("Set by ez");
      });
      schema.set("properties", std::move(members));
    }
    schemas.emplace_back(kind.name, std::move(schema));
  }
  return schemas;
}

Result<std::string> apply_edit(Goal& goal, const Value& edit, const Editor& editor) {
  const std::string name(edit.string_or("edit", ""));
  const auto kind = std::ranges::find(kEditKinds, name, &EditKind::name);
  if (kind == std::end(kEditKinds)) {
    std::vector<std::string> names;
    for (const EditKind& known : kEditKinds) {
      if (known.name == kAddJobEdit && !goal.knows_jobs) continue;
      if (known.needs <= editor.authority && (goal.products || !known.of_products))
        names.emplace_back(known.name);
    }
    return refused_edit("an edit is a map whose member `edit` is one of " + name_list(names));
  }
  if (kind->needs > editor.authority) return refused_edit(name + ": only a person weakens a requirement");
  const Value arguments = arguments_of(edit);
  if (const auto wrong = schema_of_edit(name).check(arguments); !wrong.empty())
    return refused_edit(name + ": " + excerpt(wrong.front()));
  std::int64_t bytes = 0;
  for (const auto& [key, member] : arguments.as_map()) {
    if (!member.is_string()) continue;
    if (member.as_string().find('\0') != std::string::npos)
      return refused_edit("`" + key + "` has a zero byte");
    bytes += std::ssize(member.as_string());
  }
  // What only removes something has to work on a full plan too.
  const bool grows = !name.starts_with("drop_") && name != "waive_requirement" && name != "set_aside";
  if (grows &&
      (goal.steps.size() >= kMaxPlanSteps || goal.text_bytes + bytes > std::int64_t{kMaxPlanBytes})) {
    return refused_edit("the plan is full: it has at most " + std::to_string(kMaxPlanSteps) +
                        " tasks and checks, and 4 MiB of text");
  }
  const std::size_t steps = goal.steps.size();
  const PlanEdit plan_edit{goal, arguments, editor, std::string(arguments.string_or("id", ""))};
  EZ_ASSIGN(std::string line, kind->apply(plan_edit));
  if (name != "add_task") {  // copies of tasks count too
    for (std::size_t i = steps; i < goal.steps.size(); ++i)
      bytes +=
          std::ssize(goal.steps[i].prompt) + std::ssize(goal.steps[i].run) + std::ssize(goal.steps[i].verify);
  }
  for (std::size_t i = steps; i < goal.steps.size(); ++i)
    bytes += std::ssize(goal.steps[i].dependencies) * kBytesPerDependency;
  goal.text_bytes += bytes;
  goal.due = true;
  return line;
}

Result<std::vector<std::string>> apply_edits(Goal& goal, const Value& edits, const Editor& editor) {
  std::vector<std::string> lines;
  if (edits.is_null()) return lines;
  if (!edits.is_list() || edits.as_list().size() > kMaxEdits)
    return refused_edit("edits are a list of at most " + std::to_string(kMaxEdits));
  for (const Value& edit : edits.as_list()) {
    auto line = apply_edit(goal, edit, editor);
    if (!line.ok()) return line.error().in("edit " + std::to_string(lines.size() + 1));
    lines.push_back(std::move(*line));
  }
  return lines;
}

Authority authority_of(const Goal& goal, Index planner) {
  // A description whose plan nobody looks at does not ask for less than the goal had.
  const Wish* wish = goal.wish_of(planner);
  return wish != nullptr && !(wish->agreed && wish->text.empty()) ? Authority::kWish : Authority::kPlanner;
}

void add_suite(Goal& goal, const std::string& script, const std::string& head) {
  Requirement& suite = goal.requirements.emplace_back();
  suite.id = kSuiteId;
  suite.text = "The project's own tests pass.";
  suite.check = script;
  suite.guard = suite.is_optional = true;
  suite.base = head;
  add_check_step(goal, static_cast<Index>(goal.requirements.size() - 1), "", head);
}

Value::List requirement_edits(const Goal& goal) {
  Value::List edits;
  if (!goal.design.stack.empty()) edits.push_back(design_edit(goal));
  for (Index i = 0; i < goal.milestones.size(); ++i) {
    // One that is planned and has no requirement left would look like one that is still to be planned.
    const auto stays = [i](const Requirement& one) {
      return one.milestone == i && one.state != Standing::kDropped;
    };
    if (std::ranges::none_of(goal.requirements, stays) && !is_sketch(goal, i)) continue;
    const Milestone& milestone = goal.milestones[i];
    edits.push_back(Value::Map{{"edit", "add_milestone"}, {"id", milestone.id}, {"title", milestone.title}});
  }
  for (const Requirement& requirement : goal.requirements) {
    if (requirement.is_optional || requirement.state == Standing::kDropped) continue;
    const bool has_check = requirement.accepted && !requirement.test_pending;
    Value edit =
        Value::Map{{"edit", "add_requirement"},    {"id", requirement.id},
                   {"text", requirement.text},     {"how", requirement.how},
                   {"source", requirement.source}, {"already_holds", has_check || requirement.guard}};
    if (!requirement.test.empty()) edit.set("test", requirement.test);
    if (has_check) edit.set("check", requirement.check);
    if (requirement.of_job) edit.set("example", to_text(lasting_example(goal, requirement)));
    if (has_check && !requirement.writer.empty()) edit.set("written_by", requirement.writer);
    if (requirement.accepted &&
        (requirement.state == Standing::kHolds || requirement.state == Standing::kBroken))
      edit.set("has_held", true);
    if (requirement.milestone != kNone) edit.set("milestone", goal.milestones[requirement.milestone].id);
    edits.push_back(std::move(edit));
    if (requirement.state != Standing::kWaived) continue;
    const std::string reason(requirement.note.empty() ? "waived" : utf8_prefix(requirement.note, 1'000));
    edits.push_back(Value::Map{{"edit", "waive_requirement"}, {"id", requirement.id}, {"reason", reason}});
  }
  return edits;
}

}  // namespace ez::orchestration::goals
