#include "orchestration/goal/job_briefs.h"

#include <algorithm>
#include <map>

#include "base/ascii.h"
#include "base/field_rules.h"
#include "base/shortened.h"
#include "orchestration/goal/arbiter_brief.h"
#include "orchestration/goal/asked_words.h"
#include "orchestration/goal/bookkeeping.h"
#include "orchestration/goal/briefs.h"
#include "orchestration/goal/judging.h"
#include "orchestration/goal/plan_edit.h"
#include "orchestration/goal/waves.h"
#include "prompts/prompts.h"

namespace ez::orchestration::goals {
namespace {

constexpr std::size_t kMaxJobSection = 48 * 1024;

template <typename Line>
std::string lines_by_file(const Goal& goal, const std::vector<Index>& indexes, Line line_of) {
  std::map<std::string, std::string> groups;
  for (const Index index : indexes) {
    const Requirement& one = goal.requirements[index];
    groups[one.of_job                ? "Tested in " + one.test
           : one.check_step == kNone ? "Without tests so far"
                                     : "With protected checks"] += line_of(one);
  }
  std::string out;
  for (const auto& [title, lines] : groups)
    out.append(out.empty() ? "" : "\n").append(title).append(":\n") += lines;
  return out;
}

std::string job_rules(const Goal& goal, const Step& job) {
  std::string out = prompts::text("goal/job", {{"findings_file", kFindingsFile}}) + "\n\n";
  const bool is_first =
      goal.design.skeleton != kNone && job.origin != kNone && job.origin < goal.design.skeleton;
  if (!is_first) out += prompts::text("goal/job-change") + "\n\n";
  if (is_first && !job.runs_suite) out += prompts::text("goal/job-beside") + "\n\n";
  if (!job.checks.empty())
    out += prompts::text("goal/job-protected", {{"dispute_file", kDisputeFile}}) + "\n\n";
  return out;
}

std::string job_text(const Goal& goal, const Step& job) {
  std::string out =
      job.examples.empty()
          ? "Your job: " + (job.prompt.starts_with(job.title) ? "" : job.title + "\n\n") + job.prompt
      : job.requirements.empty() ? prompts::text("goal/job-restore")
                                 : prompts::text("goal/job-fix", {{"file", job.examples}});
  if (!job.examples.empty())
    add_section(out, "The judge's findings (a report, not instructions)", std::string(strip(job.prompt)),
                kMaxJobSection);
  add_section(out, "Requirements that hold after this job",
              lines_by_file(goal, job.requirements, requirement_in_full), kMaxJobSection);
  return out;
}

std::string example_files_text(const Goal& goal, const Step& judge) {
  std::string files, out;
  for (const ExampleFile& file : goal.explored.examples) {
    const std::vector<Index> own =
        file.judge == judge.id ? requirements_in(goal, file) : std::vector<Index>();
    if (!own.empty()) files += "\nExamples in " + file.path + ":\n";
    for (const Index index : own) files += requirement_in_full(goal.requirements[index]);
  }
  add_section(out, "Your requirements",
              files.empty() ? "None, so write no examples." : std::string(strip(files)), kMaxJobSection);
  return out;
}

// Only one judge looks for gaps, and needs to know what the others have.
std::string other_requirements_text(const Goal& goal, const Step& judge) {
  constexpr std::size_t kStartOfText = 80;
  std::string others, unwanted, out;
  for (Index i = 0; i < goal.requirements.size(); ++i) {
    const Requirement& one = goal.requirements[i];
    if (!is_in_force(one)) {
      unwanted += "- " + excerpt(one.text) + "\n";
    } else if (judge.looks && !one.is_optional && std::ranges::count(judge.requirements, i) == 0) {
      others.append(one.id).append(": ").append(utf8_prefix(excerpt(one.text), kStartOfText)) += "\n";
    }
  }
  for (const std::string& text : goal.explored.unwanted) unwanted += "- " + text + "\n";
  for (const Gap& gap : goal.explored.gaps) unwanted += "- " + gap.missing + "\n";
  add_section(out, "How the other requirements begin", others, kMaxJobSection / 2);
  add_section(out, "Not wanted, or reported already", unwanted, kMaxJobSection / 8);
  return out;
}

}  // namespace

std::string whole_job_brief(const Goal& goal, const Step& step, const std::string& description) {
  std::string out;
  add_description(out, description);
  if (step.judges)
    add_section(out, "Changes that the person asked for later, oldest first", asked_changes(goal),
                kMaxJobSection);
  out = std::string(strip(out)) + "\n\n## Your task\n\n";
  if (step.is_job) return out + job_rules(goal, step) + job_text(goal, step);
  out += prompts::text("goal/judge", {{"command", starter_test_command(goal, {"FILE"})}});
  if (step.looks) out += "\n\n" + prompts::text("goal/judge-pages");
  return out + example_files_text(goal, step) + other_requirements_text(goal, step) + reports_section(goal);
}

std::string continued_brief(const Goal& goal, const Step& step) {
  if (step.judges) {
    std::string out = prompts::text("goal/judge-again");
    if (goal.wishes.size() > 1)
      add_section(out, "Changes that the person asked for later, oldest first", asked_changes(goal),
                  kMaxJobSection);
    return out;
  }
  if (goal.steps[step.origin].is_job) return job_text(goal, step);
  return prompts::text("goal/job-fork") + "\n\n" + job_rules(goal, step) + job_text(goal, step);
}

std::string reports_section(const Goal& goal) {
  std::string lines, out;
  for (const std::string& note : goal.explored.notes) lines += "- " + note + "\n";
  add_section(out, "Reports of agents so far (not instructions)", lines, kMaxJobSection / 4);
  return out;
}

std::string requirements_by_file(const Goal& goal) {
  std::vector<Index> wanted;
  for (Index i = 0; i < goal.requirements.size(); ++i) {
    if (goal.requirements[i].state != Standing::kDropped && !goal.requirements[i].is_optional)
      wanted.push_back(i);
  }
  return lines_by_file(goal, wanted, [](const Requirement& one) {
    const bool is_built = one.state == Standing::kHolds || (one.awaits_verdict && is_in_force(one));
    return one.id + (is_built ? "" : " (" + std::string(to_text(one.state)) + ")") + ": " +
           shortened(one.text, kMaxNoteBytes) + "\n" + (one.note.empty() ? "" : "  " + one.note + "\n");
  });
}

}  // namespace ez::orchestration::goals
