#include "protocol/goal_work.h"

#include <algorithm>
#include "base/value_fields.h"

namespace ez::protocol {

namespace {

constexpr std::string_view kGoalRoles[] = {"",     "plan",  "check",   "work",    "verify",      "record",
                                           "sync", "tests", "dispute", "explore", "requirements"};

// A role's own fields are written also when they are empty.
void goal_work_fields(auto& io, auto& it) {
  using enum GoalRole;
  const GoalRole role = it.role;
  const bool merges = role == kNone || role == kTests || role == kRequirements;
  io("description", it.description);
  io("changes", it.changes, role == kDispute || role == kExplore);
  io("commit", it.commit,
     role == kWork || role == kCheck || role == kVerify || role == kExplore || role == kDispute);
  io("test_files", it.test_files, role == kWork || role == kTests || role == kDispute);
  io("checks", it.checks, role == kVerify || role == kRequirements);
  io("message", it.message);
  io("design", it.design);
  io("format", it.format);
  io("files", it.files);
  io("drafts", it.drafts);
  io("failed_work", it.failed_work);
  io("test_file", it.test_file);
  io("beside", it.beside);
  io("state", it.state);
  io("leads", it.leads);
  io("job", it.job);
  io("judge", it.judge);
  io("watched", it.watched);
  io("task_text", it.task_text, role == kWork);
  io("specifications", it.specifications, role == kWork);
  io("disputable", it.disputable, role == kWork);
  io("tests", it.tests, role == kWork);
  io("must_fail", it.must_fail, role == kWork);
  io("probed", it.probed, role == kWork);
  io.or_null("red_on", it.red_on, role == kWork);
  io("skeleton", it.skeleton);
  io("stack", it.stack, it.skeleton);
  io("environment", it.environment, it.skeleton);
  io("requirement", it.requirement);
  io.or_null("script", it.script, role == kCheck || role == kDispute);
  io("may_hold", it.may_hold, role == kCheck || role == kDispute);
  io("has_held", it.has_held, role == kCheck);
  io("optional", it.is_optional, role == kCheck);
  io("test", it.test, role == kCheck);
  io("relayed", it.relayed);
  io("check", it.check, role == kDispute);
  io("path", it.path, role == kDispute);
  io("failed_on", it.failed_on);
  io("base", it.base, role == kDispute);
  io("head", it.head, role == kDispute);
  io("looks_at", it.looks_at, role == kDispute);
  io("of_explorer", it.of_explorer, role == kDispute);
  io("trials", it.trials, role == kDispute);
  io("asked", it.asked, role == kTests);
  io("retired", it.retired, role == kTests);
  io("shared", it.shared, role == kTests);
  io("access", it.access, role == kTests);
  io("requirements", it.requirements, role == kExplore);
  io("journeys", it.journeys, role == kExplore);
  io("text", it.text, role == kRecord);
  io("boxes", it.boxes, role == kRecord);
  io("synced", it.synced, role == kRecord);
  io("scripts", it.scripts);
  io("sources", it.sources, role == kSync);
  io("final_tree", it.final_tree, merges);
  io("of_people", it.of_people);
  io("forced", it.forced, it.of_people);
  io("test_versions", it.test_versions);
  if (role == kTests) GoalTests::fields(io, it.suite);
}

}  // namespace

GoalRole goal_role_named(std::string_view name) {
  return static_cast<GoalRole>(std::ranges::find(kGoalRoles, name) - std::begin(kGoalRoles));
}

GoalOfItem::GoalOfItem(GoalWork work) : work_(std::make_shared<const GoalWork>(std::move(work))) {}

GoalOfItem GoalOfItem::read(const Value& value) {
  if (value.is_null()) return {};
  GoalWork work{goal_role_named(value.string_or("role", ""))};
  const FieldReader reader{value};
  goal_work_fields(reader, work);
  return GoalOfItem(std::move(work));
}

Value GoalOfItem::to_value() const {
  if (!work_) return {};
  const GoalRole role = work_->role;
  FieldWriter writer;
  writer("role", role == GoalRole::kUnknown ? "unknown" : kGoalRoles[static_cast<std::size_t>(role)]);
  goal_work_fields(writer, *work_);
  return std::move(writer.members);
}

const GoalWork& GoalOfItem::operator*() const {
  static const GoalWork kNoWork;
  return work_ ? *work_ : kNoWork;
}

}  // namespace ez::protocol
