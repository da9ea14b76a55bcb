#include "core/run_job_facts.h"

#include "base/display_text.h"
#include "base/job_record.h"
#include "core/conversation.h"
#include "core/held_work.h"
#include "core/run_digest.h"
#include "core/verdict_view.h"
#include "orchestration/applied_check.h"
#include "orchestration/own_workflows.h"

namespace ez::core {
namespace {

constexpr std::size_t kMaxJobHeadline = 200;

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

}  // namespace

bool belongs_to_job(const Run& run) { return !kind_in_job(run).empty(); }

orchestration::JobFacts job_facts(const Run& run) {
  orchestration::JobFacts facts{std::string(kind_in_job(run)), run.repository, run.branch, run.head};
  facts.continues =
      run.resumed_from.valid() ? to_text(run.resumed_from) : label_text(run, orchestration::kFollowsLabel);
  facts.applies = label_text(run, orchestration::kAppliesLabel);
  if (!is_terminal(run.state)) {
    facts.waits_for = what_waits(run);
    return facts;
  }
  const Value verdict = Verdicts(run).of_run();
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
