#include "api/job_progress.h"

#include <algorithm>
#include <map>

#include "api/author_reports.h"
#include "base/json.h"
#include "base/value_members.h"
#include "core/final_check.h"
#include "core/held_work.h"
#include "core/merge_line.h"
#include "core/run_job_facts.h"
#include "core/selection.h"
#include "core/unread_messages.h"
#include "engine/follow_up.h"
#include "orchestration/file/check_rules.h"
#include "verdict/brief.h"

namespace ez::api {
namespace {

using protocol::AuthorStage;

// In the order of the work.
enum class JobPhase { kQueued, kPreparing, kWriting, kFixing, kTesting, kReviewing, kMerging };

struct ProgressStep {
  std::string_view state = "waiting";
  std::string text = {};
  std::int64_t since_ms = 0;  // of one that runs
};

struct TaskProgress {
  JobPhase phase = JobPhase::kQueued;
  std::string doing = {};
  ProgressStep written = {}, tests = {}, reviewer = {};
};

std::string agent_for_people(const std::string& type) {
  static const std::map<std::string, std::string> names{{"claude-code", "Claude Code"},
                                                        {"codex", "Codex"},
                                                        {"gemini-cli", "Gemini CLI"},
                                                        {"copilot", "Copilot"}};
  const auto found = names.find(type.substr(0, type.rfind("-subscription")));
  return found == names.end() ? type : found->second;
}

std::string tool_in_words(const protocol::ToolUse& tool, const std::string& otherwise) {
  static const std::map<std::string, std::string> verbs{{"Run", "running"},   {"Read", "reading"},
                                                        {"Write", "writing"}, {"Edit", "editing"},
                                                        {"List", "listing"},  {"Search", "searching for"}};
  const auto found = verbs.find(tool.verb);
  return found == verbs.end() || tool.subject.empty() ? otherwise : found->second + " " + tool.subject;
}

std::string draft_size(const protocol::Draft& draft) {
  if (draft.head.empty()) return "";
  return verdict::count_of(draft.files, "file") + ", +" + std::to_string(draft.added) + " -" +
         std::to_string(draft.removed);
}

TaskProgress progress_of_attempt(const AuthorReports::Record& record) {
  using enum JobPhase;
  const protocol::AuthorReport& report = record.report;
  const auto running = [&](const std::string& text) {
    return ProgressStep{"running", text, record.since_ms};
  };
  const auto writing = [&](JobPhase phase, const std::string& otherwise, const ProgressStep& tests = {},
                           const ProgressStep& reviewer = {}) {
    const std::string doing = tool_in_words(report.tool, otherwise);
    return TaskProgress{phase, doing, running(doing), tests, reviewer};
  };
  const ProgressStep written{"done", draft_size(report.draft)};
  const std::string ready = report.draft.head.empty() ? "" : "; diff ready";
  const ProgressStep early = report.early_asked == 0 ? ProgressStep()
                             : report.early_answered < report.early_asked
                                 ? ProgressStep{"running", "beside the tests"}
                                 : ProgressStep{"waiting", "has ended; waits for the tests"};
  const std::int64_t earlier_s = record.longest_tests_ms / 1'000;
  switch (report.stage) {
    case AuthorStage::kPreparing:
      break;
    case AuthorStage::kWriting:
      return writing(kWriting, "working");
    case AuthorStage::kFixingTests:
      return writing(kFixing, "fixing a failed check", {"failed"});
    case AuthorStage::kFixingFlags:
      return writing(kFixing, "fixing what the checks flagged");
    case AuthorStage::kFixingFindings:
      return writing(kFixing, "fixing what the review found", {}, {"failed", "sent it back"});
    case AuthorStage::kTesting:
      return {kTesting, "testing" + ready, written,
              running(earlier_s == 0 ? "" : "earlier " + std::to_string(earlier_s) + "s"), early};
    case AuthorStage::kReviewing:
      return {kReviewing,
              "in review" + ready,
              written,
              {"done", "no new failure"},
              running(report.probes == 0 ? "" : verdict::count_of(report.probes, "script") + " tried")};
  }
  return writing(kPreparing, "preparing its workspace");
}

ProgressStep finished_review(const core::Task& task) {
  const Value review = member_at(parsed_or_null(task.get().evidence), "review");
  if (review.is_null()) return {"done", "not needed"};
  const std::string_view state = review.string_or("state", "");
  if (state == "reviewed") return {"done"};
  if (state == "partly") return {"done", "read a part"};
  const bool was_asked = !review.string_or("agent_type", "").empty();
  return {"failed", was_asked ? "gave no answer" : std::string(review.string_or("reason", ""))};
}

TaskProgress progress_of_task(const core::Run& run, const core::Task& task,
                              const std::optional<AuthorReports::Record>& record) {
  using enum core::TaskState;
  const auto waits = [](JobPhase phase, const std::string& why) {
    return TaskProgress{phase, why, {"waiting", why}};
  };
  if (task.state == kRunning) {
    // An older worker reports nothing.
    return record ? progress_of_attempt(*record)
                  : TaskProgress{JobPhase::kWriting, "working", {"running", "", task.started_ms}};
  }
  const ProgressStep written{"done", record ? draft_size(record->report.draft) : ""};
  const bool is_paused = run.state == core::RunState::kPaused;
  if (core::needs_review(task))
    return {JobPhase::kReviewing, "waiting for you", written, {"done"}, finished_review(task)};
  if (core::is_in_merge_queue(task.state) || task.state == kSucceeded) {
    const bool is_tested = task.state == kSucceeded && !core::is_checking(run);
    return {JobPhase::kMerging,
            is_paused   ? "paused"
            : is_tested ? "finishing"
                        : "last check; diff ready",
            written,
            is_tested ? ProgressStep{"done"} : ProgressStep{is_paused ? "waiting" : "running", "last check"},
            finished_review(task)};
  }
  if (core::is_terminal(task.state)) return {JobPhase::kMerging, "finishing", {"failed"}};
  if (task.state == kQuestion || core::waits_for_person(task.state))
    return waits(JobPhase::kWriting, "waiting for you");
  if (is_paused) return waits(JobPhase::kQueued, "paused");
  if (task.state == kBackoff) return waits(JobPhase::kQueued, "waiting to try again");
  if (task.state == kWaiting && run.counts[static_cast<int>(kRunning)] > 0)
    return waits(JobPhase::kPreparing, "checking that the tests run");
  return waits(JobPhase::kQueued, "queued");
}

// Of a review, an apply or a goal, whose workers report no stages.
TaskProgress progress_without_author(const core::Run& run) {
  const std::int64_t running = run.counts[static_cast<int>(core::TaskState::kRunning)];
  if (running == 0 && !run.merge_queue.empty()) return {JobPhase::kMerging, "merging"};
  if (running == 0) return {JobPhase::kQueued, "waiting"};
  if (run.definition().job.is_review()) return {JobPhase::kReviewing, "testing and reviewing"};
  if (run.definition().job.is_apply()) return {JobPhase::kTesting, "testing with your branch"};
  return {JobPhase::kWriting, verdict::count_of(running, "task") + " at work"};
}

Value::List progress_steps(const orchestration::Task& definition, TaskProgress progress) {
  const auto view = [](std::string_view name, const ProgressStep& step) -> Value {
    return Value::Map{{"name", name},
                      {"state", step.state},
                      {"text", step.text},
                      {"since", step.since_ms == 0 ? Value() : Value(format_time(step.since_ms))}};
  };
  if (!definition.verify || definition.verify->pieces() == std::vector<std::string>{"true"})
    progress.tests = {progress.tests.state == "done" ? "waiting" : progress.tests.state,
                      "none were found when the job began"};
  Value::List steps{view("Written", progress.written), view("Tests", progress.tests)};
  if (orchestration::check_rules_of(definition.checks).review)
    steps.push_back(view("Reviewer", progress.reviewer));
  return steps;
}

// Of several authors, the job is shown by one at work, and among those by the one that is furthest behind.
std::pair<int, JobPhase> progress_rank(const core::Task& task, JobPhase phase) {
  if (task.state == core::TaskState::kRunning) return {0, phase};
  return {core::is_in_merge_queue(task.state) ? 1 : core::is_terminal(task.state) ? 3 : 2, phase};
}

}  // namespace

std::vector<std::uint32_t> authors_of_job(const core::Run& run) {
  std::vector<std::uint32_t> authors;
  for (std::uint32_t i = 0; i < run.tasks.size() && engine::is_job(run); ++i) {
    const core::Task& task = run.tasks[i];
    const bool is_group = run.definition_of(task).for_each && task.instance == core::kNoInstance;
    const bool is_used = task.attempt > 0 || std::ranges::count(run.workflow->authors, task.definition) > 0;
    if (!is_group && is_used && !task.seeded && engine::can_follow_up(run, task)) authors.push_back(i);
  }
  return authors;
}

protocol::Draft draft_of(const Services& services, const core::Run& run, std::uint32_t task) {
  const auto record =
      run.tasks[task].state == core::TaskState::kRunning ? services.authors->find(run, task) : std::nullopt;
  return record ? record->report.draft : protocol::Draft();
}

bool is_still_draft(const core::Run& run) {
  const auto works = [&](std::uint32_t index) {
    const core::TaskState state = run.tasks[index].state;
    return state == core::TaskState::kRunning || core::is_in_merge_queue(state) || core::is_checking(run);
  };
  return !core::is_terminal(run.state) && std::ranges::any_of(authors_of_job(run), works);
}

Value progress_of(const Services& services, const core::Run& run) {
  constexpr std::string_view kPhases[] = {"queued",  "preparing", "writing", "fixing",
                                          "testing", "reviewing", "merging"};
  if (core::is_terminal(run.state) || !core::belongs_to_job(run)) return {};
  TaskProgress progress = progress_without_author(run);
  const core::Task* shown = nullptr;
  protocol::Draft sum;
  std::int64_t unread = 0, at_work = 0;
  for (const std::uint32_t index : authors_of_job(run)) {
    const core::Task& task = run.tasks[index];
    const auto record = services.authors->find(run, index);
    TaskProgress own = progress_of_task(run, task, record);
    if (shown == nullptr || progress_rank(task, own.phase) < progress_rank(*shown, progress.phase)) {
      shown = &task;
      progress = own;
    }
    unread = std::max<std::int64_t>(unread, core::unread_messages(task, record ? record->report.heard : 0));
    const bool is_running = task.state == core::TaskState::kRunning;
    at_work += is_running ? 1 : 0;
    if (!record || (!is_running && own.written.state != "done")) continue;
    sum.files += record->report.draft.files;
    sum.added += record->report.draft.added;
    sum.removed += record->report.draft.removed;
  }
  const Value draft = Value::Map{{"files", sum.files}, {"added", sum.added}, {"removed", sum.removed}};
  return Value::Map{
      {"phase", kPhases[static_cast<int>(progress.phase)]},
      {"doing", (at_work > 1 ? verdict::count_of(at_work, "agent") + "; " : "") + progress.doing},
      {"agent", shown == nullptr ? "" : agent_for_people(core::agent_need(run, *shown).type)},
      {"steps", shown == nullptr ? Value::List() : progress_steps(run.definition_of(*shown), progress)},
      {"draft", sum.files == 0 ? Value() : draft},
      {"unread_messages", unread}};
}

}  // namespace ez::api
