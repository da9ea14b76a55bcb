#include "core/verdict_view.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/display_text.h"
#include "base/field_rules.h"
#include "base/headline.h"
#include "base/json.h"
#include "base/name_list.h"
#include "base/shortened.h"
#include "base/value_members.h"
#include "core/each_view.h"
#include "core/final_check.h"
#include "core/follow_up_seed.h"
#include "core/goal_evidence.h"
#include "core/goal_run.h"
#include "core/goal_view.h"
#include "core/held_work.h"
#include "core/merge_line.h"
#include "core/run_digest.h"
#include "core/variables.h"
#include "core/view_queue.h"
#include "orchestration/each_job.h"
#include "orchestration/file/scenarios.h"
#include "orchestration/goal/exploration.h"
#include "orchestration/publishing.h"
#include "orchestration/review_job.h"
#include "verdict/derive.h"
#include "verdict/steps.h"

namespace ez::core {
namespace {

constexpr std::size_t kMaxShownItemWidth = 80;
constexpr std::size_t kMaxShownCommandBytes = 1'000;

verdict::Progress progress_of(const Task& task) {
  using enum verdict::Progress;
  const TaskDetail& detail = task.get();
  const std::string& code = detail.error.code;
  switch (task.state) {
    case TaskState::kSucceeded:
      if (!detail.head.empty()) return kMerged;
      if (parsed_or_null(detail.output).string_or("outcome", "") == "answered") return kAnswered;
      return task.seeded ? kMerged : kUnchanged;
    case TaskState::kConflict:
      return holds_work(code) ? kFlagged : code == "VERIFY_FAILED" ? kCheckFailed : kConflicting;
    case TaskState::kFailed:
    case TaskState::kPaused:
      return code == "VERIFY_FAILED" ? kCheckFailed : code == "AGENT_BLOCKED" ? kBlocked : kFailed;
    case TaskState::kCancelled:
      return kCancelled;
    default:
      return kUnderWay;
  }
}

// The source, since a verdict goes where inputs may not.
verdict::CheckFacts check_facts(const std::string& script, const Value& last_run) {
  const std::string own = orchestration::without_replay(script);
  verdict::CheckFacts check{shortened(strip(own), kMaxShownCommandBytes), verdict::read_check(last_run)};
  if (own == script) return check;
  check.name = verdict::is_check(own) ? verdict::name_of(check) + " with the scenarios"
                                      : "the replay of the scenarios";
  if (!verdict::is_check(own)) check.command.clear();
  return check;
}

std::string script_source(const std::optional<Template>& script) { return script ? script->source() : ""; }

// A worker replaces `environment.found_check` when the project's tests have changed since.
std::string script_as_run(const Run& run, const Task& task, const std::optional<Template>& script) {
  std::string source = script_source(script);
  const auto& environment = run.definition_of(task).environment;
  if (source.empty() || !environment || environment->string_or("found_check", "") != source) return source;
  return std::string(parsed_or_null(task.get().evidence).string_or("project_check", source));
}

// A task's check and another gate are recorded together, so the counts are not those of either.
Value without_shared_counts(const Run& run, const Task& task, Value ran) {
  Value tests = member_at(ran, "tests");
  if (!tests.is_map()) return ran;
  const std::string own = script_source(run.definition_of(task).verify),
                    gate = script_source(run.definition().gate);
  if (own == gate || !verdict::is_check(own) || !verdict::is_check(gate)) return ran;
  tests.set("partial", true);
  ran.set("tests", std::move(tests));
  return ran;
}

// Every merge runs all steps of the project. A resumed run may have merged nothing itself.
Value project_steps_on(const Run& run, const Task* last_merge, const std::string& commit) {
  if (last_merge != nullptr)
    return checked_commit(*last_merge) == commit ? member_at(merge_check_view(*last_merge), "steps")
                                                 : Value();
  for (std::uint32_t i = 0; i < run.tasks.size() && run.final_check; ++i) {
    const Value last = final_verdict(run.tasks[i]);
    if (last.string_or("commit", "") == commit) return member_at(last, "steps");
  }
  return {};
}

// The task of `ez review` merges nothing: its own evidence has what the check of a merge would say.
Value derived_value(verdict::RunFacts facts) {
  if (facts.tasks.size() != 1 || !facts.tasks[0].only_reviews ||
      facts.tasks[0].progress == verdict::Progress::kMerged)
    return to_value(derive(facts));
  verdict::TaskFacts& task = facts.tasks[0];
  if (const auto& ran = task.evidence.check) {
    task.progress = verdict::Progress::kMerged;
    for (verdict::CheckFacts& check : task.checks) check.last_run = *ran;
    facts.commit = ran->commit;
    facts.steps = task.evidence.steps;
  } else if (task.progress >= verdict::Progress::kAnswered) {
    task.progress = verdict::Progress::kFailed;
    task.error_code = "no review, since its worker is too old";
  }
  return to_value(derive(facts));
}

// A person has given up some sentences of a job. Its run fails only after the final check of the others.
bool keeps_other_sentences(const Run& run) {
  return run.definition().job.is_change() && !is_each_job(run) && !run.head.empty() &&
         run.state == RunState::kFailed &&
         (run.error.code == "REJECTED" || run.error.code == "TASK_CANCELLED");
}

// Empty: it has none.
std::string quoted_sentence(const Run& run, const Task& task) {
  const std::optional<Template>& prompt = run.definition_of(task).prompt;
  if (!prompt || prompt->pieces().empty()) return "";
  return '"' + clipped(printable(headline_of(prompt->pieces().front())), kMaxShownItemWidth) + '"';
}

void name_given_up_sentences(const Run& run, verdict::RunFacts& facts) {
  for (verdict::TaskFacts& task : facts.tasks) {
    const std::string sentence = quoted_sentence(run, run.tasks[run.find(task.id)]);
    if (task.progress >= verdict::Progress::kAnswered || sentence.empty()) continue;
    task.item = sentence;
    facts.failure.clear();
  }
}

void add_sentences_given_up_earlier(const Run& run, verdict::RunFacts& facts) {
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    if (!is_given_up(run, run.tasks[i])) continue;
    verdict::TaskFacts& left = facts.tasks.emplace_back();
    left.id = quoted_sentence(run, run.tasks[i]);
    left.progress = verdict::Progress::kCancelled;
  }
}

}  // namespace

Verdicts::Verdicts(const Run& run, const std::string& commit)
    : run_(run),
      commit_(!commit.empty()                       ? commit
              : run.goal                            ? goal_commit(run)
              : run.final_check && run.head.empty() ? run.final_check->commit
                                                    : run.head) {
  if (run.repository.empty()) return;
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    const Task& task = run.tasks[i];
    if (!commit_.empty() && task.get().head == commit_) last_merge_ = &task;
    if (!is_terminal(task.state) && is_author(i)) is_settled_ = false;
  }
  is_settled_ =
      is_terminal(run.state) || (is_settled_ && (run.goal ? run.goal->finished : !is_checking(run)));
}

bool Verdicts::is_author(std::uint32_t index) const {
  const Task& task = run_.tasks[index];
  const orchestration::Task& definition = run_.definition_of(task);
  const goals::Step* step = step_of(run_, index);
  return !run_.repository.empty() && definition.workspace == orchestration::WorkspaceMode::kWrite &&
         !definition.compensates && task.state != TaskState::kSkipped && task.child_count == 0 &&
         (step == nullptr || step->role == goals::Role::kWork) && !is_unused_task(run_, task) &&
         !is_replaced_review(run_, task);
}

Value Verdicts::last_run_of(const Task& task) const {
  Value last = final_verdict(task);
  Value merged = merge_check_view(task);
  if (merged.is_map()) merged.set("commit", checked_commit(task));
  if (!last.is_map() || last.string_or("commit", commit_) != commit_)
    return without_shared_counts(run_, task, merged);
  // Before semantics 9, a final verdict that was taken from the merge lacks its facts.
  if (last.bool_or("passed", false) && last.find("clean") == nullptr &&
      merged.string_or("commit", "") == commit_ && merged.find("clean") != nullptr)
    last = merged;
  // A later check does not miss the tests that a merge has lost.
  for (const std::string_view key : {"lost_tests", "tests_compared"}) {
    if (const Value* fact = merged.find(key)) last.set(key, *fact);
  }
  return without_shared_counts(run_, task, last);
}

// A revision of a pull request lands after the final check, with the checks of the earlier tasks.
Value Verdicts::last_run_of_verify(const Task& task) const {
  Value own = last_run_of(task);
  const bool is_stale = own.is_null() || own.string_or("commit", commit_) != commit_;
  if (is_stale && last_merge_ != nullptr &&
      orchestration::covers_check(run_.definition_of(*last_merge_), run_.definition_of(task)))
    return last_run_of(*last_merge_);
  return own;
}

std::vector<verdict::CheckFacts> Verdicts::checks_of(std::uint32_t index) const {
  const Task& task = run_.tasks[index];
  if (const goals::Step* step = step_of(run_, index)) {
    std::vector<std::string> ids;
    bool all_hold = run_.goal->finished && goals::is_met(*run_.goal) && !step->requirements.empty();
    for (const goals::Index requirement : step->requirements) {
      const goals::Requirement& one = run_.goal->requirements[requirement];
      ids.push_back(one.id);
      // A goal that is cancelled may have verdicts on earlier commits.
      const bool is_current =
          !run_.goal->samples || run_.goal->published || one.verdict.string_or("commit", "") == commit_;
      all_hold = all_hold && one.state == goals::Standing::kHolds && is_current;
    }
    if (ids.empty() && !verdict::is_check(step->verify)) return {};
    if (ids.empty()) return {check_facts(step->verify, last_run_of(task))};
    return {{"", all_hold ? verdict::CheckRecord{commit_, true} : verdict::read_check(last_run_of(task)),
             "the check of " + name_list(ids), verdict::StepKind::kRequirements}};
  }
  const std::string own = script_as_run(run_, task, run_.definition_of(task).verify),
                    gate = script_as_run(run_, task, run_.definition().gate);
  std::vector<verdict::CheckFacts> checks;
  if (verdict::is_check(own)) checks.push_back(check_facts(own, last_run_of_verify(task)));
  if (verdict::is_check(gate) && gate != own)
    checks.push_back(check_facts(gate, last_merge_ == nullptr ? Value() : last_run_of(*last_merge_)));
  return checks;
}

verdict::TaskFacts Verdicts::facts_of(std::uint32_t index) const {
  const Task& task = run_.tasks[index];
  verdict::TaskFacts facts{run_.key_of(task), progress_of(task), checks_of(index),
                           verdict::read_evidence(parsed_or_null(task.get().evidence))};
  if (task.instance != kNoInstance && task.state != TaskState::kSucceeded && is_terminal(task.state)) {
    const Value item = item_of(run_, task);
    facts.item = clipped(printable(item.is_string() ? item.as_string() : to_json(item)), kMaxShownItemWidth);
  }
  facts.error_code = task.get().error.code;
  facts.only_reviews = orchestration::is_review_task(run_.definition_of(task)) ||
                       (run_.definition().job.is_apply() && facts.evidence.check);
  if (facts.only_reviews && is_each_job(run_) && task.state == TaskState::kSucceeded) {
    facts.progress = verdict::Progress::kMerged;
    // A revision of the pull request, or the judgement's own empty commit, lands later with the same check.
    const bool lands_later =
        last_merge_ != nullptr && (last_merge_ == &task || orchestration::is_publishing_task(
                                                               run_.definition(), run_.key_of(*last_merge_)));
    for (verdict::CheckFacts& check : facts.checks)
      check.last_run = lands_later ? verdict::read_check(last_run_of(*last_merge_))
                                   : facts.evidence.check.value_or(check.last_run);
    facts.only_reviews = !has_succeeded(run_, orchestration::each::kDecide);
  }
  // An older worker judges the work, and ignores that probes were asked for.
  if (!facts.only_reviews && run_.definition_of(task).checks.find("probes") != nullptr &&
      !facts.evidence.checks_as_of.empty() && !facts.evidence.review && !facts.evidence.needs_no_review)
    facts.evidence.review = {"not_reviewed", "its worker asked no reviewer"};
  // A task that has failed keeps no evidence.
  if (run_.definition().job.is_apply() && facts.progress == verdict::Progress::kCheckFailed)
    facts.remarks.push_back({.kind = "check_failed", .text = task.get().error.message});
  for (const Remark& remark : task.get().remarks) {
    if (remark.kind == orchestration::each::kLeftOutRemark)
      continue;  // the list says whether it is still left
    verdict::Finding& finding = facts.remarks.emplace_back();
    finding.kind = remark.kind;
    finding.text = remark.text;
    for (const std::string& file : remark.files) finding.locations.push_back({file});
  }
  return facts;
}

verdict::GoalFacts Verdicts::goal_facts() const {
  const Value summary = goal_summary(run_);
  verdict::GoalFacts facts{summary.int_or("requirements", 0), summary.int_or("holding", 0),
                           summary.bool_or("met", false)};
  facts.unexplored = goals::unexplored_text(*run_.goal);
  Value lost;
  for (std::uint32_t i = 0; i < run_.tasks.size() && is_settled_; ++i) {
    const Value merged = merge_check_view(run_.tasks[i]);
    for (const Value& ran : list_at(merged, "project_tests")) {
      if (const Value* names = ran.find("lost_tests")) lost = *names;
    }
  }
  for (Value ran : list_at(summary, "tests")) {
    ran.set("lost_tests", lost);
    // A goal is met with a red suite only where that was red before.
    if (ran.bool_or("complete", false) && ran.int_or("changed_failures", 0) == 0) ran.set("passed", true);
    facts.checks.push_back(check_facts(std::string(ran.string_or("command", "")), ran));
  }
  return facts;
}

Value Verdicts::of_tasks(std::span<const std::uint32_t> indexes) const {
  verdict::RunFacts facts;
  for (const std::uint32_t index : indexes) {
    if (is_author(index)) facts.tasks.push_back(facts_of(index));
  }
  if (facts.tasks.empty()) return {};
  facts.commit = commit_;
  facts.is_settled = is_settled_;
  facts.steps = verdict::read_steps(project_steps_on(run_, last_merge_, commit_));
  return derived_value(std::move(facts));
}

Value Verdicts::of_run() const {
  verdict::RunFacts facts{commit_, {}, is_settled_};
  facts.items = item_facts(run_);
  for (std::uint32_t i = 0; i < run_.tasks.size(); ++i) {
    // The list says what is left of a batch that has failed.
    const bool is_lost_batch =
        facts.items && run_.tasks[i].instance != kNoInstance && run_.tasks[i].state == TaskState::kFailed;
    if (is_author(i) && !is_lost_batch) facts.tasks.push_back(facts_of(i));
  }
  if (run_.goal) facts.goal = goal_facts();
  if (facts.tasks.empty() && !facts.goal && !facts.items) return {};
  facts.steps = verdict::read_steps(project_steps_on(run_, last_merge_, commit_));
  if (run_.state == RunState::kFailed) facts.failure = run_.error.code;
  if (facts.tasks.size() == 1) facts.tasks[0].is_whole_job = run_.definition().job.kind != JobKind::kNone;
  if (keeps_other_sentences(run_)) name_given_up_sentences(run_, facts);
  if (run_.definition().job.is_change()) add_sentences_given_up_earlier(run_, facts);
  return derived_value(std::move(facts));
}

}  // namespace ez::core
