#include "core/run_job_facts.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/display_text.h"
#include "base/job_record.h"
#include "base/split.h"
#include "base/value_members.h"
#include "core/conversation.h"
#include "core/held_work.h"
#include "core/run_digest.h"
#include "core/unread_messages.h"
#include "core/verdict_view.h"
#include "orchestration/applied_check.h"
#include "orchestration/job_stops.h"
#include "orchestration/job_workflow.h"
#include "orchestration/own_workflows.h"
#include "orchestration/review_job.h"
#include "verdict/brief.h"

namespace ez::core {
namespace {

constexpr std::size_t kMaxJobHeadline = 200;
constexpr std::size_t kMaxJobReason = 400;

std::string label_text(const Run& run, std::string_view name) {
  const std::string* value = orchestration::find_label(run.get_labels(), name);
  return value == nullptr ? "" : *value;
}

std::string_view kind_in_job(const Run& run) {
  const JobRecord& job = run.definition().job;
  if (run.repository.empty()) return "";
  if (run.goal) return "goal";
  if (job.is_apply()) return "check";
  if (job.is_review()) return "review";
  const bool follows_job =
      read_job_record({}, label_text(run, orchestration::kDerivedFromLabel)).is_change() &&
      !label_text(run, orchestration::kFollowsLabel).empty();
  return job.is_change() || follows_job ? "change" : "";
}

std::string_view what_waits(const Run& run) {
  std::string_view waits = run.state == RunState::kPaused ? "is paused" : "";
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    const Task& task = run.tasks[i];
    if (has_open_question(task)) return "has a question";
    if (needs_review(task)) return "needs review";
    if (task.state == TaskState::kApproval) waits = "needs approval";
    if (waits.empty() && waits_for_person(task.state)) waits = "has stopped";
  }
  return waits;
}

std::string job_line_of(std::string_view text) {
  std::string line(strip(text));
  std::ranges::replace(line, '\n', ' ');
  return clipped(printable(line), kMaxJobReason);
}

void add_why_it_stopped(const Run& run, orchestration::JobFacts& facts) {
  for (std::uint32_t i = 0; i < run.tasks.size() && facts.question.empty(); ++i) {
    const Task& task = run.tasks[i];
    // A goal plans other work in the place of a task that failed.
    if ((task.state != TaskState::kFailed || run.goal) && !waits_for_person(task.state) &&
        !has_open_question(task))
      continue;
    if (has_open_question(task)) {
      const Value asked = question_view(task);
      const std::string choices = join_texts(texts_at(asked, "choices"), " / ");
      facts.question = job_line_of(std::string(asked.string_or("text", "")) +
                                   (choices.empty() ? "" : " (" + choices + ")"));
    } else if (task.get().error.code == "AGENT_BLOCKED" && task.instance == kNoInstance) {
      facts.question = job_line_of(task.get().error.message);
    } else if (facts.reason.empty()) {
      const std::string& why = task.get().error.message;
      facts.reason = job_line_of(why.substr(0, why.find(orchestration::kLastWordsLead)));
    }
  }
}

void add_job_findings(const Value& verdict, orchestration::JobFacts& facts) {
  for (const Value& one : list_at(verdict, "findings")) {
    const verdict::Finding finding = verdict::read_finding(one);
    if (finding.kind == "probe_fixed") ++facts.bugs_fixed;
    if (finding.key == facts.fixed_key) facts.fixed_key.clear();  // its probe still fails
    if (facts.kind == "review" && verdict::wants_look(finding))
      (verdict::is_bug(finding) ? facts.bugs : facts.doubts) +=
          (finding.key.empty() ? "-" : finding.key) + " ";
  }
}

}  // namespace

bool belongs_to_job(const Run& run) { return !kind_in_job(run).empty(); }

orchestration::JobFacts job_facts(const Run& run) {
  orchestration::JobFacts facts{std::string(kind_in_job(run)), run.repository, run.branch, run.head};
  facts.continues =
      run.resumed_from.valid() ? to_text(run.resumed_from) : label_text(run, orchestration::kFollowsLabel);
  facts.applies = label_text(run, orchestration::kAppliesLabel);
  facts.base = run.start_commit.empty() ? run.base : run.start_commit;
  facts.fixes = label_text(run, orchestration::kFixesLabel);
  facts.fixed_key = run.inputs.string_or(orchestration::kFixedFinding, "");
  if (facts.kind == "review")
    facts.change = std::string(run.inputs.string_or(orchestration::kChangeName, "")) + " " + run.principal;
  if (run.state != RunState::kSucceeded) add_why_it_stopped(run, facts);
  if (!is_terminal(run.state)) {
    facts.waits_for = what_waits(run);
    return facts;
  }
  const Value verdict = Verdicts(run).of_run();
  add_job_findings(verdict, facts);
  if (facts.kind == "change" && run.state == RunState::kSucceeded && unread_messages(run) > 0)
    facts.reason = "its author has not read your message; `ez retry " + to_text(run.id) + "` delivers it";
  facts.outcome = verdict.string_or("outcome", "");
  facts.headline = clipped(printable(verdict.string_or("headline", run.error.message)), kMaxJobHeadline);
  return facts;
}

Value stored_digest(const Run& run) {
  Value digest = run_digest(run);
  if (belongs_to_job(run)) digest.set("job", to_value(job_facts(run)));
  return digest;
}

}  // namespace ez::core
