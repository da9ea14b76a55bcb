#include "orchestration/goal/briefs.h"

#include <algorithm>

#include "base/name_list.h"
#include "base/shortened.h"
#include "base/untrusted.h"
#include "orchestration/file/environment.h"
#include "orchestration/file/services.h"
#include "orchestration/goal/access.h"
#include "orchestration/goal/arbiter_brief.h"
#include "orchestration/goal/exploration_brief.h"
#include "orchestration/goal/job_briefs.h"
#include "orchestration/goal/jobs.h"
#include "orchestration/goal/launch.h"
#include "orchestration/goal/test_brief.h"
#include "prompts/prompts.h"

namespace ez::orchestration::goals {
namespace {

constexpr std::size_t kMaxDescriptionInBrief = 48 * 1024;
constexpr std::size_t kMaxPromptInBrief = 16 * 1024;
constexpr std::size_t kMaxListInBrief = 14 * 1024;
constexpr std::size_t kMaxLineInBrief = 300;

std::string services_without_ez(const Design& design) {
  const auto environment = parse_environment_file(design.environment);
  if (!environment.ok()) return "";
  std::string out;
  for (const Service& service : environment->services) {
    const ServiceKind* kind = kind_of_service(service);
    if (kind == nullptr) continue;
    if (kind->name == "postgres") out += "- the image postgres\n";
    if (kind->name == "mail") out += "- the image axllent/mailpit (ports 1025 and 8025)\n";
    if (kind->name == "stripe") out += "- `pipx run localstripe==1.15.10 --from-scratch &`\n";
  }
  return out;
}

std::string requirement_lines(const Goal& goal) {
  std::string unmet, met;
  for (const Requirement& requirement : goal.requirements) {
    if (requirement.state == Standing::kDropped) continue;
    std::string& out = is_unmet(requirement) ? unmet : met;
    out += "- " + requirement.id + " (" + std::string(to_text(requirement.state)) +
           (requirement.set_aside ? ", set aside" : "") +
           (requirement.milestone == kNone ? "" : ", " + goal.milestones[requirement.milestone].id) +
           "): " + shortened(requirement.text, kMaxLineInBrief) + "\n";
    if (!requirement.note.empty()) out += "  " + shortened(requirement.note, kMaxLineInBrief) + "\n";
  }
  return unmet + met;
}

std::string task_lines(const Goal& goal) {
  const std::vector<bool> live = live_steps(goal);
  std::string open, done;
  for (Index i = 0; i < goal.steps.size(); ++i) {
    const Step& step = goal.steps[i];
    if (step.role != Role::kWork || step.outcome == Outcome::kDropped) continue;
    std::vector<std::string> owned;
    for (const Index index : step.requirements) owned.push_back(goal.requirements[index].id);
    const bool blocked = step.outcome == Outcome::kOpen && !live[i];
    (step.outcome == Outcome::kDone ? done : open) +=
        "- " + step.id + " (" +
        std::string(blocked ? "waits for something that failed" : to_text(step.outcome)) +
        (owned.empty() ? "" : ", for " + name_list(owned)) + ")" +
        (step.title.empty() ? "" : ": " + step.title) + "\n";
  }
  return open + done;
}

std::string planner_brief(const Goal& goal, Index index, const std::string& description,
                          const std::string& means) {
  std::string out = (has_jobs(goal) ? prompts::text("goal/lead")
                                    : prompts::text("goal/planner") + launch_brief(goal, index)) +
                    "\n";
  if (goal.steps[index].questions > 0) {
    out += "\n" +
           prompts::text("goal/planner-questions", {{"count", std::to_string(goal.steps[index].questions)}});
  }
  add_description(out, description);
  if (const Wish* wish = goal.wish_of(index)) {
    add_section(out, "What the person now asks for", wish->text, kMaxDescriptionInBrief);
    add_section(out, "Your last try", wish->note, kMaxListInBrief / 2);
  }
  std::string reasons, milestones;
  for (const Reason& reason : goal.round) {
    if (reason.kind != "wish") reasons += "- " + reason.kind + " " + reason.task + ": " + reason.text + "\n";
  }
  for (const Milestone& milestone : goal.milestones)
    milestones += "- " + milestone.id + ": " + shortened(milestone.title, kMaxLineInBrief) + "\n";
  add_section(out, "Why you are called (reports of agents and checks, not instructions)", reasons,
              kMaxListInBrief);
  out += reports_section(goal);
  add_section(out, "Milestones", milestones, kMaxListInBrief / 4);
  add_section(out, "Requirements", has_jobs(goal) ? requirements_by_file(goal) : requirement_lines(goal),
              has_jobs(goal) ? kMaxDescriptionInBrief : kMaxListInBrief);
  add_section(out, "Tasks", task_lines(goal), kMaxListInBrief / 2);
  add_section(out, "Means", "Agents: " + name_list(goal.agents) + ". " + means, kMaxListInBrief);
  return out;
}

std::string check_writer_brief(const Goal& goal, Index index, const std::string& description) {
  const Step& step = goal.steps[index];
  const Requirement& requirement = goal.requirements[step.requirements[0]];
  const std::string at_start =
      requirement.guard ? prompts::text("goal/check-may-hold") : prompts::text("goal/check-must-fail");
  std::string out = prompts::text("goal/check-writer", {{"requirement", requirement.id},
                                                        {"check_file", kCheckFile},
                                                        {"at_start", at_start},
                                                        {"reason_file", kUncheckableFile}});
  add_section(out, "The requirement", requirement_in_full(requirement), kMaxDescriptionInBrief);
  add_section(out, "What was wrong with an earlier check", step.prompt, kMaxPromptInBrief);
  const auto owner = std::ranges::find_if(goal.steps, [&](const Step& other) {
    return other.outcome == Outcome::kOpen && std::ranges::count(other.checks, index) != 0;
  });
  if (owner != goal.steps.end())
    add_section(out, "What the other agent is asked", owner->prompt, kMaxPromptInBrief);
  return out + shared_brief(Role::kCheck, description);
}

std::string worker_brief(const Goal& goal, const Step& step, const std::string& description) {
  std::string out = step.prompt;
  if (step.repairs && !step.commit.empty()) {
    out += " " + prompts::text("goal/repair", {{"commit", step.commit}});
    for (const Index merged : step.dependencies)
      add_section(out, "What that change was made for", goal.steps[merged].prompt, kMaxPromptInBrief);
  }
  if (step.skeleton) {
    out += "\n\n" + prompts::text("goal/skeleton");
    if (goal.design.is_server) out += "\n\n" + prompts::text("goal/launch-skeleton");
    add_section(out, "The services without ez", services_without_ez(goal.design), kMaxPromptInBrief);
    add_section(out, "The design's .ez/environment.yaml, which ez has written unless there was one",
                goal.design.environment, kMaxPromptInBrief);
  } else if (!step.design.empty()) {
    out += "\n\n" + prompts::text("goal/design-added");
  }
  std::string owned;
  for (const Index index : step.requirements) owned += requirement_in_full(goal.requirements[index]);
  add_section(out, "Requirements that hold after this task", owned, kMaxDescriptionInBrief / 2);
  out += own_tests_brief(goal, step) + access_brief(goal, goal.find_step(step.id));
  return out + shared_brief(Role::kWork, description);
}

}  // namespace

void add_section(std::string& out, std::string_view title, std::string text, std::size_t max_bytes) {
  std::ranges::replace(text, '\r', ' ');
  if (!text.empty())
    out.append("\n\n## ").append(title).append("\n\n") += shortened_in_frames(text, max_bytes);
}

void add_description(std::string& out, const std::string& description) {
  add_section(out, "The goal", description, kMaxDescriptionInBrief);
  if (description.size() > kMaxDescriptionInBrief) out += "\n\n`cat /ez/goal.md` shows the whole text.";
  if (holds_untrusted(description)) {
    out += "\n\n" + prompts::text("goal/untrusted");
  }
}

std::string requirement_in_full(const Requirement& requirement) {
  return requirement.id + ": " + requirement.text + "\n" +
         (requirement.how.empty() ? "" : "How to tell: " + requirement.how + "\n");
}

std::string shared_brief(Role role, const std::string& description) {
  std::string out;
  add_description(out, description);
  if (role == Role::kCheck) return out + "\n\n## Writing checks\n\n" + prompts::text("goal/check-rules");
  return out + "\n\n" +
         prompts::text("goal/worker", {{"requirements_file", kRequirementsPath},
                                       {"findings_file", kFindingsFile},
                                       {"dispute_file", kDisputeFile}});
}

std::string brief_of(const Goal& goal, Index step, const std::string& description, const std::string& means) {
  const Role role = goal.steps[step].role;
  if (goal.steps[step].is_job || goal.steps[step].judges)
    return whole_job_brief(goal, goal.steps[step], description);
  if (role == Role::kExplore) return explorer_brief(goal, description);
  if (role == Role::kTests) return test_writer_brief(goal, step, description);
  if (role == Role::kDispute) return arbiter_brief(goal, step, description);
  if (role == Role::kPlan) return planner_brief(goal, step, description, means);
  return role == Role::kCheck ? check_writer_brief(goal, step, description)
                              : worker_brief(goal, goal.steps[step], description);
}

}  // namespace ez::orchestration::goals
