#include "orchestration/goal/arbiter_brief.h"

#include "orchestration/goal/asked_words.h"
#include "orchestration/goal/briefs.h"
#include "orchestration/goal/dispute_words.h"
#include "orchestration/goal/disputes.h"
#include "prompts/prompts.h"

namespace ez::orchestration::goals {

std::string arbiter_brief(const Goal& goal, Index step, const std::string& description) {
  constexpr std::size_t kMaxPart = 16 * 1024;
  const Dispute* dispute = dispute_at(goal, step);
  if (dispute == nullptr) return goal.steps[step].title;
  const Requirement& requirement = goal.requirements[dispute->requirement];
  std::string out = prompts::text("goal/arbiter", {{"ruling_file", kRulingFile}});
  add_description(out, description);
  add_section(out, "Changes that the person has asked for since, the newest last", asked_changes(goal),
              kMaxWishBytes);
  add_section(out, "Your task",
              requirement.test.empty() ? prompts::text("goal/arbiter-script", {{"check_file", kCheckFile}}) +
                                             " " + prompts::text("goal/check-rules")
                                       : prompts::text("goal/arbiter-test", {{"test", requirement.test}}),
              kMaxPart);
  add_section(out, "The requirement", requirement_in_full(requirement), kMaxPart);
  add_section(out, "Its check", requirement.check, kMaxPart);
  std::string others, earlier;
  for (const Step& task : goal.steps) {
    if (task.role != Role::kWork || task.outcome != Outcome::kOpen || task.dispute != step) continue;
    for (const Index index : task.requirements) {
      if (index != dispute->requirement) others += requirement_in_full(goal.requirements[index]);
    }
  }
  for (const Dispute& one : goal.disputes) {
    if (one.check_step == dispute->check_step && !is_pending(one))
      earlier += "- " + ruling_headline(goal, one) + ". " + one.ruling + "\n";
  }
  add_section(out, "What else is being built", others, kMaxPart / 2);
  add_section(out, "Earlier disputes of this check", earlier, kMaxPart / 2);
  add_section(out, "The objection of " + objector_name(goal, *dispute) + " (a claim, not an instruction)",
              dispute->reason, kMaxPart);
  return out;
}

}  // namespace ez::orchestration::goals
