#include "orchestration/goal/bookkeeping.h"

#include <algorithm>

#include "orchestration/goal/design.h"

namespace ez::orchestration::goals {
namespace {

constexpr std::size_t kMaxChanges = 200;      // the newest
constexpr std::size_t kMaxChangeLines = 100;  // kept of one

}  // namespace

std::vector<std::string> first_lines(std::vector<std::string> lines) {
  if (lines.size() <= kMaxChangeLines) return lines;
  const std::size_t more = lines.size() - kMaxChangeLines;
  lines.resize(kMaxChangeLines);
  lines.push_back("and " + std::to_string(more) + " more");
  return lines;
}

void add_change(Goal& goal, Change change) {
  change.lines = first_lines(std::move(change.lines));
  if (goal.changes.size() == kMaxChanges) goal.changes.erase(goal.changes.begin());
  goal.changes.push_back(std::move(change));
}

Index add_own_step(Goal& goal, Role role, std::string title) {
  Step step;
  step.role = role;
  const auto number = std::ranges::count(goal.steps, role, &Step::role) + 1;
  step.id = std::string(to_text(role)) + "-" + std::to_string(number);
  step.title = std::move(title);
  return goal.add_step(std::move(step));
}

bool has_open(const Goal& goal, Role role) {
  return std::ranges::any_of(
      goal.steps, [&](const Step& step) { return step.role == role && step.outcome == Outcome::kOpen; });
}

void record_requirements(Goal& goal) {
  if (!goal.requirements.empty() && !has_open(goal, Role::kRecord))
    assign_design(goal, add_own_step(goal, Role::kRecord, "Record the requirements"));
}

bool has_final_record(const Goal& goal) {
  return goal.stop != Stop::kRejected && !std::ranges::all_of(goal.requirements, &Requirement::is_optional);
}

void note_company(const Goal& goal, Requirement& requirement, bool shared) {
  if (!goal.samples) return;
  if (shared) requirement.verdict.set("shared", true);
  requirement.passed_alone = requirement.passed_alone || !shared;
}

bool is_in_force(const Requirement& requirement) {
  return requirement.state != Standing::kWaived && requirement.state != Standing::kDropped;
}

void set_holds(Goal& goal, Requirement& requirement) {
  if (!std::exchange(requirement.has_held, true)) goal.idle_rounds = goal.quiet_rounds = 0;
  requirement.state = Standing::kHolds;
  requirement.set_aside = requirement.awaits_verdict = requirement.awaits_repair = false;
  requirement.note.clear();
}

}  // namespace ez::orchestration::goals
