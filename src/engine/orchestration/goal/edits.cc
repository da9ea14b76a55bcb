#include "orchestration/goal/edits.h"

#include <algorithm>
#include <cmath>
#include <map>

#include "base/field_rules.h"
#include "base/json.h"
#include "base/json_schema.h"
#include "base/name_list.h"
#include "orchestration/file/scenarios.h"
#include "orchestration/publishing.h"

namespace ez::orchestration::goals {
namespace {

constexpr std::int64_t kMaxRenewals = 6;
constexpr std::int64_t kMaxRewrites = 2;
constexpr std::size_t kMaxScenariosOfRequirement = 10;  // they fit into kMaxCheckBytes
constexpr std::size_t kMaxQuotedBytes = 200;
constexpr std::int64_t kBytesPerDependency = 16;  // so that the limit of text bounds their number too

Error refusal(std::string message) {
  return Error(Code::PlanInvalid, std::move(message), "`ez goal show RUN` lists the requirements and tasks.");
}

// On one line, and short.
std::string excerpt(std::string_view text) {
  std::string line(utf8_prefix(text, kMaxQuotedBytes));
  std::ranges::replace_if(
      line, [](unsigned char c) { return c < ' ' || c == 0x7f; }, ' ');
  return line.size() < text.size() ? line + "…" : line;
}

bool is_settled(const Requirement& requirement) {
  return requirement.state == Standing::kWaived || requirement.state == Standing::kDropped;
}

void add_check_step(Goal& goal, Index index, std::string_view implementer, const std::string& head) {
  Requirement& requirement = goal.requirements[index];
  Step step;
  step.role = Role::kCheck;
  step.id = "check-";
  for (const char c : requirement.id)
    step.id += c == '.' ? '-' : c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  step.title = (requirement.check.empty() ? "Write the check of " : "Try the check of ") + requirement.id;
  if (requirement.check.empty()) step.agent = other_agent(goal, implementer);
  // Tasks are made from the step, which does not change when the requirement does.
  if (!scenarios_of_check(requirement.check).empty()) step.run = requirement.check;
  step.requirements = {index};
  step.milestone = requirement.milestone;
  step.commit = requirement.guard ? head : requirement.base;
  requirement.check_step = goal.add_step(std::move(step));
}

// Each edit looks at everything before it changes anything.
class PlanEdit {
 public:
  PlanEdit(Goal& goal, const Value& given, const Editor& editor)
      : goal_(goal), given_(given), editor_(editor), id_(given.string_or("id", "")) {}

  Result<std::string> add_milestone() {
    if (goal_.find_milestone(id_) != kNone) return refusal("there is a milestone " + id_ + " already");
    if (goal_.milestones.size() == kMaxMilestones)
      return refusal("a goal has at most " + std::to_string(kMaxMilestones) + " milestones");
    goal_.milestones.push_back({id_, text("title")});
    return "+ milestone " + id_ + ": " + excerpt(text("title"));
  }

  Result<std::string> add_requirement() {
    if (goal_.find_requirement(id_) != kNone) return refusal("there is a requirement " + id_ + " already");
    if (goal_.requirements.size() == kMaxRequirements)
      return refusal("a goal has at most " + std::to_string(kMaxRequirements) + " requirements");
    Requirement requirement;
    EZ_ASSIGN(requirement.milestone, milestone());
    if (const Value* source = given_.find("source")) {
      if (editor_.authority != Authority::kPerson) return refusal("only a person names a `source`");
      requirement.source = *source;
    }
    requirement.has_held = given_.bool_or("has_held", false);
    if (requirement.has_held && editor_.authority != Authority::kPerson)
      return refusal("only a person says `has_held`");
    requirement.gradual = given_.bool_or("gradual", false);
    if (requirement.gradual && editor_.authority != Authority::kPerson)
      return refusal("only a person says `gradual`");
    EZ_TRY(describe(requirement));
    goal_.requirements.push_back(std::move(requirement));
    const auto index = static_cast<Index>(goal_.requirements.size() - 1);
    if (checks_at_once(goal_.requirements[index])) add_check_step(goal_, index, "", editor_.head);
    return "+ requirement " + id_ + ": " + excerpt(text("text"));
  }

  Result<std::string> add_task() {
    if (goal_.find_step(id_) != kNone) return refusal("there is a task " + id_ + " already");
    // A copy of the task gets a dash and a number behind its id.
    if ((id_ + "-").starts_with(kPublishingPrefix))
      return refusal("the id of a task does not begin with `pr-`");
    EZ_ASSIGN(Step step, read_task());
    Index replaced = kNone;
    if (given_.find("replaces") != nullptr) {
      EZ_ASSIGN(replaced, task_named(text("replaces")));
      if (waits_for(step, replaced))
        return refusal(id_ + " cannot replace " + text("replaces") + ", because it waits for that task");
    }
    EZ_TRY(can_have_checks(step));
    std::vector<std::string> owned;
    for (const Index index : step.requirements) owned.push_back(goal_.requirements[index].id);
    const std::string line = "+ task " + id_ + (owned.empty() ? "" : " for " + name_list(owned)) +
                             (replaced == kNone ? "" : ", in place of " + text("replaces")) + ": " +
                             excerpt(!step.title.empty() ? step.title : step.prompt + step.run);
    add_work(std::move(step), replaced);
    return line;
  }

  Result<std::string> retry_task() {
    EZ_ASSIGN(const Index index, task_named(id_));
    Step copy = goal_.steps[index];
    if (copy.outcome != Outcome::kFailed)
      return refusal("task " + id_ + " has not failed; it is " + std::string(to_text(copy.outcome)));
    if (!copy.prompt.empty()) {
      if (given_.find("agent") != nullptr) {
        EZ_ASSIGN(copy.agent, agent());
      }
      copy.review = given_.bool_or("review", copy.review);
      if (!text("hint").empty()) copy.prompt += "\n\n" + text("hint");
    }
    std::erase_if(copy.requirements, [&](Index one) { return is_settled(goal_.requirements[one]); });
    if (copy.requirements.empty() && copy.verify.empty())
      return refusal("the requirements of task " + id_ + " are waived or dropped; drop it");
    EZ_TRY(can_have_checks(copy));
    return "~ task " + id_ + " is tried again as " + goal_.steps[add_work(std::move(copy), index)].id;
  }

  Result<std::string> drop_task() {
    EZ_ASSIGN(const Index index, task_named(id_));
    if (goal_.steps[index].outcome == Outcome::kDone) return "= task " + id_ + " is done and stays";
    drop(index, text("reason"));
    return "- task " + id_ + ": " + excerpt(text("reason"));
  }

  Result<std::string> rewrite_check() {
    EZ_ASSIGN(const Index index, requirement_named(id_));
    Requirement& requirement = goal_.requirements[index];
    if (editor_.authority != Authority::kPerson) {
      if ((requirement.has_held && !lost_its_check(requirement)) || requirement.is_optional)
        return refusal("the check of " + id_ + " is protected: only a person changes it");
      if (requirement.renewals >= kMaxRenewals ||
          (requirement.accepted && requirement.rewrites >= kMaxRewrites))
        return refusal("the check of " + id_ + " was written anew too often; set the requirement aside");
    }
    ++requirement.renewals;
    if (requirement.accepted) ++requirement.rewrites;
    const std::string earlier = std::exchange(requirement.check, "");
    requirement.guard = given_.bool_or("already_holds", requirement.guard);
    // Otherwise a weaker check could make it hold without any work.
    if (requirement.accepted && editor_.authority != Authority::kPerson) {
      requirement.guard = false;
      requirement.base = editor_.head;
    }
    renew_check(index);
    Step& writer = goal_.steps[goal_.requirements[index].check_step];
    writer.prompt = text("reason") + (earlier.empty() ? "" : "\n\nThat check was:\n\n" + earlier);
    return "~ the check of " + id_ + " is written anew: " + excerpt(text("reason"));
  }

  Result<std::string> set_aside() {
    EZ_ASSIGN(const Index index, requirement_named(id_));
    Requirement& requirement = goal_.requirements[index];
    if (requirement.state == Standing::kHolds) return "= requirement " + id_ + " holds and stays";
    requirement.set_aside = true;
    requirement.note = text("reason");
    if (given_.bool_or("cannot_be_checked", false) && !requirement.accepted)
      requirement.state = Standing::kUncheckable;
    return "~ requirement " + id_ + " is set aside: " + excerpt(text("reason"));
  }

  Result<std::string> change_requirement() {
    const Index index = goal_.find_requirement(id_);
    if (index == kNone) return refusal("there is no requirement " + excerpt(id_));
    Requirement changed = goal_.requirements[index];
    const std::string before = excerpt(changed.text);
    EZ_TRY(describe(changed));
    changed.has_held = false;
    changed.renewals = changed.rewrites = 0;
    goal_.requirements[index] = std::move(changed);
    renew_check(index);
    return "~ requirement " + id_ + ": " + excerpt(text("text")) + " (was: " + before + ")";
  }

  Result<std::string> drop_requirement() {
    EZ_ASSIGN(const Index index, requirement_named(id_));
    settle(index, Standing::kDropped, text("reason"));
    return "- requirement " + id_ + ": " + excerpt(goal_.requirements[index].text) + " (" +
           excerpt(text("reason")) + ")";
  }

  Result<std::string> waive_requirement() {
    EZ_ASSIGN(const Index index, requirement_named(id_));
    settle(index, Standing::kWaived, (editor_.name.empty() ? "" : editor_.name + ": ") + text("reason"));
    return "~ requirement " + id_ + " is waived: " + excerpt(text("reason"));
  }

 private:
  [[nodiscard]] std::string text(std::string_view key) const {
    return std::string(given_.string_or(key, ""));
  }

  [[nodiscard]] const Value::List& names(std::string_view key) const {
    static const Value::List kNoNames;
    const Value* list = given_.find(key);
    return list == nullptr ? kNoNames : list->as_list();
  }

  [[nodiscard]] Result<Index> milestone() const {
    const std::string name = text("milestone");
    const Index index = goal_.find_milestone(name);
    if (!name.empty() && index == kNone) return refusal("there is no milestone " + excerpt(name));
    return index;
  }

  [[nodiscard]] Result<std::string> agent() const {
    const std::string name = text("agent");
    if (name.empty()) return goal_.agents.front();
    if (std::ranges::count(goal_.agents, name) != 0) return name;
    return refusal("the agent " + excerpt(name) + " is none of " + name_list(goal_.agents));
  }

  [[nodiscard]] Result<Index> task_named(const std::string& name) const {
    const Index index = goal_.find_step(name);
    if (index != kNone && goal_.steps[index].role == Role::kWork) return index;
    return refusal("the plan has no task " + excerpt(name));
  }

  [[nodiscard]] Result<Index> requirement_named(const std::string& name) const {
    const Index index = goal_.find_requirement(name);
    if (index == kNone) return refusal("there is no requirement " + excerpt(name));
    const Requirement& requirement = goal_.requirements[index];
    if (!is_settled(requirement)) return index;
    return refusal("requirement " + name + " is " + std::string(to_text(requirement.state)));
  }

  static bool checks_at_once(const Requirement& requirement) {
    return requirement.guard || !requirement.check.empty();
  }

  [[nodiscard]] Result<std::vector<std::string>> read_scenarios() const {
    if (!names("accept").empty() && !text("check").empty())
      return refusal("a requirement has either `check` or `accept`");
    std::vector<std::string> scenarios = scenarios_of_check(text("check"));
    for (const Value& scenario : names("accept")) scenarios.push_back(plain_scenario(scenario.as_string()));
    const auto is_wrong = [](const std::string& one) {
      return one.empty() || one.size() > kMaxScenarioBytes;
    };
    if (scenarios.size() > kMaxScenariosOfRequirement || std::ranges::any_of(scenarios, is_wrong))
      return refusal("a requirement has at most 10 scenarios, each of 1 to 1,000 bytes");
    return scenarios;
  }

  Status describe(Requirement& requirement) const {
    if (text("check").size() > kMaxCheckBytes)
      return refusal("a check has at most " + std::to_string(kMaxCheckBytes) + " bytes");
    requirement.id = id_;
    requirement.text = text("text");
    requirement.how = text("how");
    requirement.check = text("check");
    EZ_ASSIGN(const std::vector<std::string> scenarios, read_scenarios());
    if (!scenarios.empty()) requirement.check = check_of_scenarios(scenarios);
    requirement.guard = given_.bool_or("already_holds", requirement.is_optional);
    requirement.base = editor_.head;
    return {};
  }

  Result<Step> read_task() const {
    Step step;
    step.id = id_;
    step.title = text("title").empty() ? "" : excerpt(text("title"));
    step.prompt = text("prompt");
    step.run = text("run");
    step.verify = text("verify");
    step.size = text("size");
    if (step.prompt.empty() == step.run.empty()) return refusal("a task has either `prompt` or `run`");
    EZ_ASSIGN(step.milestone, milestone());
    if (step.run.empty()) {
      EZ_ASSIGN(step.agent, agent());
      step.review = given_.bool_or("review", false);
      step.candidates = given_.int_or("candidates", 0);
      if (const Value* usd = given_.find("budget_usd"))
        step.budget_microusd =
            usd->is_int() ? usd->as_int() * 1'000'000 : std::llround(usd->as_double() * 1e6);
    }
    for (const Value& name : names("requirements")) {
      EZ_ASSIGN(const Index index, requirement_named(name.as_string()));
      if (std::ranges::count(step.requirements, index) == 0) step.requirements.push_back(index);
      if (step.milestone == kNone) step.milestone = goal_.requirements[index].milestone;
    }
    for (const Value& name : names("dependencies")) {
      EZ_ASSIGN(const Index index, task_named(name.as_string()));
      step.dependencies.push_back(index);
    }
    if (step.requirements.empty() && step.verify.empty())
      return refusal("task " + id_ + " needs `requirements` or `verify`: nothing would check its work");
    return step;
  }

  [[nodiscard]] bool waits_for(const Step& step, Index other) const {
    std::vector<bool> seen(goal_.steps.size());
    std::vector<Index> open = step.dependencies;
    while (!open.empty()) {
      const Index index = open.back();
      open.pop_back();
      if (index == other) return true;
      if (seen[index]) continue;
      seen[index] = true;
      const Step& needed = goal_.steps[index];
      for (const auto* more : {&needed.dependencies, &needed.replaced_by})
        open.insert(open.end(), more->begin(), more->end());
    }
    return false;
  }

  [[nodiscard]] bool lost_its_check(const Requirement& requirement) const {
    return !requirement.accepted && requirement.check_step != kNone &&
           goal_.steps[requirement.check_step].outcome != Outcome::kOpen;
  }

  [[nodiscard]] Status can_have_checks(const Step& step) const {
    std::size_t scenarios = 0;
    for (const Index index : step.requirements) {
      const Requirement& requirement = goal_.requirements[index];
      if (lost_its_check(requirement))
        return refusal("requirement " + requirement.id + " has no usable check; use rewrite_check first");
      scenarios += scenarios_of_check(requirement.check).size();
    }
    if (scenarios <= kMaxScenarios) return {};
    return refusal("the requirements of one task have at most " + std::to_string(kMaxScenarios) +
                   " scenarios");
  }

  void drop(Index index, const std::string& why) {
    Step& step = goal_.steps[index];
    if (step.outcome == Outcome::kDone || step.outcome == Outcome::kDropped) return;
    step.outcome = Outcome::kDropped;
    if (step.note.empty()) step.note = why;
  }

  Index add_work(Step step, Index replaced) {
    step.outcome = Outcome::kOpen;
    step.note.clear();
    step.replaced_by.clear();
    step.checks.clear();
    for (const Index index : step.requirements) {
      if (goal_.requirements[index].check_step == kNone)
        add_check_step(goal_, index, step.agent, editor_.head);
      Requirement& requirement = goal_.requirements[index];
      requirement.set_aside = false;
      if (requirement.state == Standing::kUncheckable) requirement.state = Standing::kOpen;
      step.checks.push_back(requirement.check_step);
    }
    const Index added = goal_.add_step(std::move(step));
    if (replaced != kNone && goal_.steps[replaced].outcome != Outcome::kDone) {
      drop(replaced, "replaced by " + goal_.steps[added].id);
      goal_.steps[replaced].replaced_by.push_back(added);
    }
    return added;
  }

  [[nodiscard]] std::vector<Index> open_owners(Index requirement) const {
    std::vector<Index> owners;
    for (Index i = 0; i < goal_.steps.size(); ++i) {
      const Step& step = goal_.steps[i];
      if (step.role == Role::kWork && step.outcome == Outcome::kOpen &&
          std::ranges::count(step.requirements, requirement) != 0)
        owners.push_back(i);
    }
    return owners;
  }

  // A task that may have begun with the earlier check is replaced; one that waits for its check waits on.
  void renew_check(Index index) {
    Requirement& requirement = goal_.requirements[index];
    const Index earlier = requirement.check_step;
    const bool was_accepted = std::exchange(requirement.accepted, false);
    requirement.state = Standing::kOpen;
    requirement.set_aside = requirement.awaits_verdict = false;
    requirement.awaits_repair = requirement.passed_alone = false;
    requirement.note.clear();
    requirement.probe = requirement.verdict = {};
    if (earlier != kNone) drop(earlier, "the check is written anew");
    const std::vector<Index> owners = open_owners(index);
    add_check_step(goal_, index, owners.empty() ? "" : std::string(goal_.steps[owners[0]].agent),
                   editor_.head);
    for (const Index owner : owners) {
      if (was_accepted) {
        add_work(goal_.steps[owner], owner);
      } else {
        std::ranges::replace(goal_.steps[owner].checks, earlier, goal_.requirements[index].check_step);
      }
    }
  }

  void settle(Index index, Standing state, const std::string& note) {
    Requirement& requirement = goal_.requirements[index];
    requirement.state = state;
    requirement.note = note;
    const std::string why = "requirement " + requirement.id + " is " + std::string(to_text(state));
    if (requirement.check_step != kNone) drop(requirement.check_step, why);
    for (const Index owner : open_owners(index)) {
      Step& step = goal_.steps[owner];
      if (step.requirements.size() == 1) {
        drop(owner, why);
        continue;
      }
      // It goes on for its other requirements, and keeps the work that it has done.
      step.checks.erase(step.checks.begin() +
                        (std::ranges::find(step.requirements, index) - step.requirements.begin()));
      std::erase(step.requirements, index);
    }
  }

  Goal& goal_;
  const Value& given_;
  const Editor& editor_;
  const std::string id_;
};

struct EditKind {
  std::string_view name;
  Authority needs;
  Result<std::string> (PlanEdit::*apply)();
};

constexpr EditKind kEditKinds[] = {{"add_milestone", Authority::kPlanner, &PlanEdit::add_milestone},
                                   {"add_requirement", Authority::kPlanner, &PlanEdit::add_requirement},
                                   {"add_task", Authority::kPlanner, &PlanEdit::add_task},
                                   {"retry_task", Authority::kPlanner, &PlanEdit::retry_task},
                                   {"drop_task", Authority::kPlanner, &PlanEdit::drop_task},
                                   {"rewrite_check", Authority::kPlanner, &PlanEdit::rewrite_check},
                                   {"set_aside", Authority::kPlanner, &PlanEdit::set_aside},
                                   {"change_requirement", Authority::kWish, &PlanEdit::change_requirement},
                                   {"drop_requirement", Authority::kWish, &PlanEdit::drop_requirement},
                                   {"waive_requirement", Authority::kPerson, &PlanEdit::waive_requirement}};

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
        return member.first == "source" || member.first == "has_held" || member.first == "gradual";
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
    for (const auto& [known, schema] : edit_schemas(editor.authority)) names.push_back(known);
    return refusal("an edit is a map whose member `edit` is one of " + name_list(names));
  }
  if (kind->needs > editor.authority) return refusal(name + ": only a person weakens a requirement");
  const Value arguments = arguments_of(edit);
  if (const auto wrong = schema_of_edit(name).check(arguments); !wrong.empty())
    return refusal(name + ": " + excerpt(wrong.front()));
  std::int64_t bytes = 0;
  for (const auto& [key, member] : arguments.as_map()) {
    if (!member.is_string()) continue;
    if (member.as_string().find('\0') != std::string::npos) return refusal("`" + key + "` has a zero byte");
    bytes += std::ssize(member.as_string());
  }
  // What only removes something has to work on a full plan too.
  const bool grows = !name.starts_with("drop_") && name != "waive_requirement" && name != "set_aside";
  if (grows &&
      (goal.steps.size() >= kMaxPlanSteps || goal.text_bytes + bytes > std::int64_t{kMaxPlanBytes})) {
    return refusal("the plan is full: it has at most " + std::to_string(kMaxPlanSteps) +
                   " tasks and checks, and 4 MiB of text");
  }
  const std::size_t steps = goal.steps.size();
  PlanEdit plan_edit(goal, arguments, editor);
  EZ_ASSIGN(std::string line, (plan_edit.*kind->apply)());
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
    return refusal("edits are a list of at most " + std::to_string(kMaxEdits));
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
    Value edit = Value::Map{
        {"edit", "add_requirement"},    {"id", requirement.id},
        {"text", requirement.text},     {"how", requirement.how},
        {"source", requirement.source}, {"already_holds", requirement.accepted || requirement.guard}};
    if (requirement.accepted) edit.set("check", requirement.check);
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
