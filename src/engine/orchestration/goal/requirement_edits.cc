// The edits of milestones and requirements.
#include <algorithm>

#include "orchestration/file/scenarios.h"
#include "orchestration/goal/access.h"
#include "orchestration/goal/disputes.h"
#include "orchestration/goal/jobs.h"
#include "orchestration/goal/judging.h"
#include "orchestration/goal/plan_edit.h"
#include "orchestration/goal/plan_steps.h"
#include "orchestration/goal/test_files.h"
#include "orchestration/goal/test_writers.h"

namespace ez::orchestration::goals {
namespace {

constexpr std::size_t kMaxHowBytes = 8'000;
constexpr std::int64_t kMaxRenewals = 6;
constexpr std::int64_t kMaxRewrites = 2;
constexpr std::size_t kMaxScenariosOfRequirement = 10;  // they fit into kMaxCheckBytes

bool checks_at_once(const Requirement& requirement) {
  return !requirement.of_job && (requirement.guard || !requirement.check.empty());
}

Result<std::vector<std::string>> read_scenarios(const PlanEdit& edit) {
  if (!edit.names("accept").empty() && !edit.text("check").empty())
    return refused_edit("a requirement has either `check` or `accept`");
  std::vector<std::string> scenarios = scenarios_of_check(edit.text("check"));
  for (const Value& scenario : edit.names("accept"))
    scenarios.push_back(plain_scenario(scenario.as_string()));
  const auto is_wrong = [](const std::string& one) { return one.empty() || one.size() > kMaxScenarioBytes; };
  if (scenarios.size() > kMaxScenariosOfRequirement || std::ranges::any_of(scenarios, is_wrong))
    return refused_edit("a requirement has at most 10 scenarios, each of 1 to 1,000 bytes");
  return scenarios;
}

// `earlier` unless the edit names a file.
Result<std::string> read_test(const PlanEdit& edit, const std::string& earlier) {
  if (edit.given.find("test") == nullptr) return edit.text("check").empty() ? earlier : "";
  if (!edit.goal.products) return refused_edit("a goal that an earlier version has started takes no `test`");
  const std::string path = edit.text("test");
  if (earlier == kAccessFixture ? path != earlier : is_access_file(path) && edit.id != kAccessId)
    return refused_edit("the requirement `access`, and no other, has the test " +
                        std::string(kAccessFixture));
  if (!can_be_test_path(path))
    return refused_edit("`test` is a path from the top of the repository, such as tests/orders.test.js");
  if (!edit.text("check").empty() && edit.editor.authority != Authority::kPerson)
    return refused_edit("a requirement has either `check` or `test`");
  const std::vector<Index> owners = open_owners(edit.goal, edit.goal.find_requirement(edit.id));
  if (!owners.empty() && !edit.goal.steps[owners[0]].is_job) EZ_TRY(can_own_test(edit.goal, path, owners));
  return path;
}

Status describe_requirement(const PlanEdit& edit, Requirement& requirement) {
  if (edit.text("check").size() > kMaxCheckBytes)
    return refused_edit("a check has at most " + std::to_string(kMaxCheckBytes) + " bytes");
  requirement.id = edit.id;
  requirement.text = edit.text("text");
  requirement.how = edit.text("how");
  requirement.check = edit.text("check");
  const bool by_person = edit.editor.authority == Authority::kPerson;
  if (edit.given.find("written_by") != nullptr && !(by_person && edit.goal.products))
    return refused_edit("only a person says `written_by`, and only in a goal of this version");
  requirement.writer = by_person || !edit.goal.products ? edit.text("written_by") : edit.goal.planner;
  EZ_ASSIGN(const std::vector<std::string> scenarios, read_scenarios(edit));
  EZ_ASSIGN(requirement.test, read_test(edit, requirement.test));
  if (!scenarios.empty() && requirement.test.empty()) {
    requirement.check = check_of_scenarios(scenarios);
  } else if (!scenarios.empty()) {
    requirement.check.clear();
    for (const std::string& one : scenarios)
      requirement.how += (requirement.how.empty() ? "Scenario: " : "\nScenario: ") + one;
    if (requirement.how.size() > kMaxHowBytes)
      return refused_edit("`how` and `accept` have at most 8,000 bytes together");
  }
  requirement.guard = edit.given.bool_or("already_holds", requirement.is_optional);
  requirement.base = edit.editor.head;
  return {};
}

void settle_requirement(Goal& goal, Index index, Standing state, const std::string& note) {
  Requirement& requirement = goal.requirements[index];
  requirement.state = state;
  requirement.note = note;
  const std::string why = "requirement " + requirement.id + " is " + std::string(to_text(state));
  if (requirement.check_step != kNone) drop_step(goal, requirement.check_step, why);
  for (const Index owner : open_owners(goal, index)) {
    Step& step = goal.steps[owner];
    if (step.requirements.size() == 1) {
      drop_step(goal, owner, why);
      continue;
    }
    // It goes on for its other requirements, and keeps the work that it has done.
    remove_requirement(step, index);
  }
  if (requirement.of_job && state == Standing::kWaived) overrule_objections(goal, requirement);
  if (requirement.of_job) return;  // its tests go with its code
  if (!is_access(requirement)) return retire_test(goal, index, "");
  requirement.test_pending = false;
}

}  // namespace

Result<std::string> add_milestone(const PlanEdit& edit) {
  if (edit.goal.find_milestone(edit.id) != kNone)
    return refused_edit("there is a milestone " + edit.id + " already");
  if (edit.goal.milestones.size() == kMaxMilestones)
    return refused_edit("a goal has at most " + std::to_string(kMaxMilestones) + " milestones");
  edit.goal.milestones.push_back({edit.id, edit.text("title")});
  return "+ milestone " + edit.id + ": " + excerpt(edit.text("title"));
}

Result<std::string> add_requirement(const PlanEdit& edit) {
  if (edit.goal.find_requirement(edit.id) != kNone)
    return refused_edit("there is a requirement " + edit.id + " already");
  if (edit.goal.requirements.size() == kMaxRequirements)
    return refused_edit("a goal has at most " + std::to_string(kMaxRequirements) + " requirements");
  Requirement requirement;
  EZ_ASSIGN(requirement.milestone, edit.milestone());
  if (const Value* source = edit.given.find("source")) {
    if (edit.editor.authority != Authority::kPerson) return refused_edit("only a person names a `source`");
    requirement.source = *source;
  }
  requirement.has_held = edit.given.bool_or("has_held", false);
  if (requirement.has_held && edit.editor.authority != Authority::kPerson)
    return refused_edit("only a person says `has_held`");
  requirement.gradual = edit.given.bool_or("gradual", false);
  if (requirement.gradual && edit.editor.authority != Authority::kPerson)
    return refused_edit("only a person says `gradual`");
  EZ_TRY(describe_requirement(edit, requirement));
  if (edit.given.find("example") != nullptr) EZ_TRY(take_over_from_job(edit, requirement));
  edit.goal.requirements.push_back(std::move(requirement));
  const auto index = static_cast<Index>(edit.goal.requirements.size() - 1);
  if (checks_at_once(edit.goal.requirements[index])) add_check_step(edit.goal, index, "", edit.editor.head);
  return "+ requirement " + edit.id + ": " + excerpt(edit.text("text"));
}

Result<std::string> rewrite_check(const PlanEdit& edit) {
  EZ_ASSIGN(const Index index, edit.requirement_named(edit.id));
  Requirement& requirement = edit.goal.requirements[index];
  if (requirement.of_job)
    return refused_edit("a job writes the tests of " + edit.id + "; name it in `takes` of add_job");
  if (edit.editor.authority != Authority::kPerson) {
    if ((requirement.has_held && !lost_its_check(edit.goal, requirement)) || requirement.is_optional)
      return dispute_by_planner(edit.goal, index, edit.text("reason"));
    const bool was_disputed =
        std::ranges::count(edit.goal.disputes, requirement.check_step, &Dispute::check_step) != 0;
    if (was_disputed && requirement.accepted)
      return dispute_by_planner(edit.goal, index, edit.text("reason"));
    if (requirement.renewals >= kMaxRenewals ||
        (requirement.accepted && requirement.rewrites >= kMaxRewrites))
      return refused_edit("the check of " + edit.id +
                          " was written anew too often; set the requirement aside");
  }
  EZ_ASSIGN(const std::string test, read_test(edit, requirement.test));
  if (test != requirement.test) retire_test(edit.goal, index, edit.editor.head);
  requirement.test = test;
  if (!test.empty() && requirement.check_step == kNone && !edit.given.bool_or("already_holds", false))
    return "~ the tests of " + edit.id + " will be in " + test;
  ++requirement.renewals;
  if (requirement.accepted) ++requirement.rewrites;
  const std::string earlier = std::exchange(requirement.check, "");
  requirement.guard = edit.given.bool_or("already_holds", requirement.guard);
  // Otherwise a weaker check could make it hold without any work.
  if (requirement.accepted && edit.editor.authority != Authority::kPerson) {
    requirement.guard = false;
    requirement.base = edit.editor.head;
  }
  renew_check(edit.goal, index, edit.editor.head);
  Step& writer = edit.goal.steps[edit.goal.requirements[index].check_step];
  writer.prompt = edit.text("reason") + (earlier.empty() ? "" : "\n\nThat check was:\n\n" + earlier);
  return "~ the check of " + edit.id + " is written anew: " + excerpt(edit.text("reason"));
}

Result<std::string> set_aside(const PlanEdit& edit) {
  EZ_ASSIGN(const Index index, edit.requirement_named(edit.id));
  Requirement& requirement = edit.goal.requirements[index];
  if (requirement.state == Standing::kHolds) return "= requirement " + edit.id + " holds and stays";
  requirement.set_aside = true;
  requirement.note = edit.text("reason");
  if (edit.given.bool_or("cannot_be_checked", false) && !requirement.accepted)
    requirement.state = Standing::kUncheckable;
  return "~ requirement " + edit.id + " is set aside: " + excerpt(edit.text("reason"));
}

Result<std::string> change_requirement(const PlanEdit& edit) {
  const Index index = edit.goal.find_requirement(edit.id);
  if (index == kNone) return refused_edit("there is no requirement " + excerpt(edit.id));
  Requirement changed = edit.goal.requirements[index];
  const std::string before = excerpt(changed.text);
  EZ_TRY(describe_requirement(edit, changed));
  changed.has_held = false;
  changed.renewals = changed.rewrites = 0;
  changed.test_pending = false;
  if (!changed.of_job && changed.test != edit.goal.requirements[index].test)
    retire_test(edit.goal, index, edit.editor.head);
  edit.goal.requirements[index] = std::move(changed);
  renew_check(edit.goal, index, edit.editor.head);
  return "~ requirement " + edit.id + ": " + excerpt(edit.text("text")) + " (was: " + before + ")";
}

Result<std::string> drop_requirement(const PlanEdit& edit) {
  EZ_ASSIGN(const Index index, edit.requirement_named(edit.id));
  settle_requirement(edit.goal, index, Standing::kDropped, edit.text("reason"));
  return "- requirement " + edit.id + ": " + excerpt(edit.goal.requirements[index].text) + " (" +
         excerpt(edit.text("reason")) + ")";
}

Result<std::string> waive_requirement(const PlanEdit& edit) {
  EZ_ASSIGN(const Index index, edit.requirement_named(edit.id));
  settle_requirement(edit.goal, index, Standing::kWaived,
                     (edit.editor.name.empty() ? "" : edit.editor.name + ": ") + edit.text("reason"));
  return "~ requirement " + edit.id + " is waived: " + excerpt(edit.text("reason"));
}

}  // namespace ez::orchestration::goals
