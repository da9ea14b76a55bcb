#include "checks/judge/work_judge.h"

#include <algorithm>

#include "base/shortened.h"
#include "checks/compare/project_steps.h"
#include "checks/judge/queued_work.h"
#include "checks/judge/report.h"
#include "checks/plan/colleagues.h"
#include "checks/plan/request.h"
#include "checks/reading/check_text.h"
#include "checks/results/test_results.h"
#include "checks/run/baseline.h"
#include "checks/run/check_memory.h"
#include "checks/run/verdict_key.h"
#include "checks/run/workspace_state.h"
#include "checks/trials/causes.h"
#include "checks/trials/given_tests.h"
#include "checks/trials/old_failures.h"
#include "git/workspace/changes.h"
#include "git/workspace/git_diff.h"
#include "orchestration/baseline.h"
#include "orchestration/goal/goal.h"
#include "orchestration/job_stops.h"
#include "prompts/prompts.h"
#include "sandbox/files.h"
#include "workplace/job/task_kinds.h"
#include "workplace/job/tree_secrets.h"

namespace ez::agents {
namespace {

// Of start_to_close; with less, the author is not asked for more tests.
constexpr std::chrono::seconds kLeastTimeForTests{20};

std::string flags_text(const checks::JudgedWork& judged) {
  std::string out;
  for (const checks::Finding& flag : judged.flags) out += (out.empty() ? "" : "; ") + flag.text;
  return out;
}

bool is_of_probe(const checks::Finding& flag) { return flag.kind.starts_with("probe_"); }

bool is_of_old_failures(const checks::Finding& flag) { return flag.kind == checks::kStillFailingFlag; }

// The author of a job has a time of its own, beside that of the checks.
bool can_be_judged_after(const Error& stop, const Job& job) {
  return stop.code() == Code::BudgetExceeded ||
         (stop.code() == Code::CommandTimeout && is_of_job(job.item) && job.time_left() > kLeastTimeForTests);
}

Result<bool> has_changed_since(const Workplace& place, const std::string& commit) {
  const Workspace& workspace = place.workspace();
  EZ_TRY(keep_secrets_out(workspace, place.job().secrets));
  EZ_ASSIGN(const Commit now, place.job().host.workspaces.snapshot(workspace));
  EZ_ASSIGN(const std::vector<Change> changes,
            diff_trees(*workspace.git(), commit, now.id.empty() ? workspace.start() : now.id));
  return !changes.empty();
}

// On the untouched tree; 0: it is not known.
std::chrono::milliseconds usual_check_time(const protocol::WorkItem& item) {
  const auto baseline = item.dependencies.find(std::string(orchestration::kBaselineTask));
  return std::chrono::milliseconds(
      baseline == item.dependencies.end() ? 0 : baseline->second.output.int_or("check_ms", 0));
}

// Flags that come after its answer cost the reviewer a second conversation.
bool may_flag_tests(const checks::WorkChanges& changes) {
  const checks::TestChanges& tests = changes.tests();
  return !tests.changed_files.empty() || !tests.weakened.empty() || !checks::keeps_tests(tests).ok();
}

// Others may go on with a stopped review, which must not be dropped with an early one.
bool is_first_work_of_job(const protocol::WorkItem& item) {
  return item.job.is_change() && item.attempt == 1 && item.conversation.find("follow_up") == nullptr;
}

}  // namespace

WorkJudge::WorkJudge(Workplace& place, checks::AskColleague ask, checks::Reviewer reviewer, Hear hear,
                     std::function<void()> on_review, std::function<bool()> has_message)
    : place_(place),
      ask_(std::move(ask)),
      hear_(std::move(hear)),
      on_review_(std::move(on_review)),
      has_message_(std::move(has_message)),
      reviewer_(early_.watched(std::move(reviewer))),
      git_(*place.workspace().git()),
      rules_(orchestration::check_rules_of(place.item().checks)),
      paths_(checks::protected_paths_of(place.item())),
      acceptance_(place, ask_, rules_),
      base_(place.workspace().start()),
      judged_(base_) {
  if (rules_.review && rules_.review->probes)
    probes_.emplace(place, reviewer_, *rules_.review, paths_, shares_);
}

Status WorkJudge::begin() {
  EZ_ASSIGN(base_, checks::lay_given_tests(place_, base_));
  if (rules_.test.empty()) return {};
  // Other tasks may have been merged since it was written.
  const auto tree = git_.text({"merge-tree", "--write-tree", base_, rules_.test});
  if (!tree.ok()) return tree.error().in("the written test does not merge into the run's branch");
  const std::string start = base_;
  EZ_ASSIGN(base_, git_.text({"commit-tree", *tree, "-p", start, "-m", "the test for the work"}));
  EZ_TRY(git_.text(place_.workspace().git_call({"read-tree", "--reset", "-u", base_})));
  return {};
}

Status WorkJudge::check_tools() {
  return rules_.scenarios.empty() ? Status() : checks::probe_acceptance(place_);
}

Status WorkJudge::judge(const Mend& mend, std::optional<std::int64_t>& exit_code, bool answered) {
  const std::optional<bool> passed = checks::baseline_verdict(place_.item(), base_);
  baseline_suffices_ =
      (passed ? *passed || answered : answered && checks::is_baseline_running(place_.item())) &&
      !rules_.red_green && rules_.scenarios.empty();
  bool gave_up = false;
  // Work that passes does not fail because its author cannot answer flags, but what the author has changed
  // before it stopped is judged anew.
  const Mend ask_author = [&](const Error& why, const std::string& text) -> Result<bool> {
    if (gave_up) return false;
    Result<bool> mended = mend(why, text);
    gave_up = mended.ok() ? !*mended : can_be_judged_after(mended.error(), place_.job());
    if (last_.failure || !gave_up || (!mended.ok() && has_new_request())) return mended;
    if (!mended.ok()) place_.log().note(mended.error().to_string());
    if (!mended.ok() && is_of_job(place_.item())) fix_stopped_by_ = mended.error().code();
    return has_changed_since(place_, judged_);
  };
  Result<bool> again = true;
  take_new_request();
  while (again.ok() && *again) {
    again = judge_once(ask_author);
    take_new_request();
  }
  place_.reserve_time(-std::exchange(reserve_, {}));
  if (probes_) probes_->end_rounds();
  if (before_fix_ && (!again.ok() || last_.failure) && !place_.cancel().cancelled()) {
    EZ_TRY(go_back_to(*before_fix_, again.ok() ? *last_.failure : again.error()));
    return acceptance_.put_scripts();
  }
  if (!again.ok()) return again.error();
  if (!last_.failure && changes_ && !rules_.strong && checks::has_check(place_.item())) {
    gaps_ = checks::find_gaps(place_, rules_, *changes_, gaps_, last_);
    if (!gave_up && last_.flags.empty()) EZ_TRY(close_gaps(mend));
    if (has_new_request()) return judge(mend, exit_code, false);
  }
  if (!last_.failure) return acceptance_.put_scripts();
  if (last_.work.process.exit_code > 0) exit_code = last_.work.process.exit_code;
  return *last_.failure;
}

bool WorkJudge::has_new_request() const { return checks::request_of(place_.item()) != request_; }

void WorkJudge::take_new_request() {
  if (!has_new_request()) return;
  request_ = checks::request_of(place_.item());
  before_fix_.reset();
  place_.reserve_time(-std::exchange(reserve_, {}));
  told_flags_ = told_old_failures_ = false;
  rounds_ = 0;
  if (probes_) probes_->renew_rounds();
}

Result<bool> WorkJudge::judge_once(const Mend& mend) {
  last_ = {};
  changes_.reset();
  EZ_TRY(acceptance_.take_scripts_out(base_));
  EZ_ASSIGN(const std::vector<std::string> restored, checks::restore_given_tests(place_, base_));
  const std::string undone = "the changes to " + name_list(restored) +
                             " are undone: another agent writes the tests of requirements and their fixtures";
  if (!restored.empty()) place_.log().note(undone);
  EZ_TRY(keep_secrets_out(place_.workspace(), place_.job().secrets));
  EZ_ASSIGN(const Commit work, place_.job().host.workspaces.snapshot(place_.workspace()));
  EZ_TRY(refuse_secrets_in(place_.workspace(), place_.job().secrets, work.id));
  if (!work.in_modules.empty()) return false;  // refused when it is committed
  judged_ = work.id.empty() ? place_.workspace().start() : work.id;
  if (work.id.empty() && baseline_suffices_) {
    place_.log().note("nothing was changed, so the check is not run again");
    return false;
  }
  EZ_ASSIGN(checks::WorkChanges read, checks::WorkChanges::read(git_, paths_, base_, judged_));
  const checks::WorkChanges& changes = changes_.emplace(std::move(read));
  EZ_TRY(check(changes));
  if (last_.failure) {
    EZ_TRY(acceptance_.put_scripts());
    return mend(*last_.failure, (restored.empty() ? "" : "Note that " + undone + ".\n\n") + last_.details +
                                    std::exchange(early_examples_, {}));
  }
  if (Result<bool> told = tell_old_failures(mend); !told.ok() || *told) return told;
  if (rules_.review && !work.id.empty()) {
    // Before a reviewer is paid for work that is about to change.
    if (Result<bool> heard = hear_ ? hear_() : false; !heard.ok() || *heard) return heard;
    if (!probes_) return ask_reviewers(changes, mend);
    EZ_TRY(probes_->judge(changes, last_));
    const std::string notes = probes_->notes_for_author();
    if (const bool has_findings = probes_->hand_to_author(); has_findings || !notes.empty())
      return tell_findings(mend, notes + (has_findings ? prompts::text("feedback/probes") + "\n\n" : ""));
    if (std::ranges::any_of(last_.flags, is_of_probe)) return false;
    if (before_fix_) before_fix_ = as_passed();
  }
  if (std::ranges::all_of(last_.flags, is_of_old_failures) || told_flags_) return false;
  // Once: an agent that took a short cut often finds the right way, and nobody has to wait for a person.
  told_flags_ = true;
  place_.log().note(flags_text(last_));
  return mend(Error(Code::CheckRefused, flags_text(last_)),
              last_.details + "\n" + prompts::text("feedback/flags"));
}

// Once, and before a reviewer is paid: only the author knows whether the task was to fix them.
Result<bool> WorkJudge::tell_old_failures(const Mend& mend) {
  const auto flag = std::ranges::find_if(last_.flags, is_of_old_failures);
  if (flag == last_.flags.end() || std::exchange(told_old_failures_, true)) return false;
  place_.log().note(flag->text);
  return mend(Error(Code::CheckRefused, flag->text),
              checks::failures_text(last_.work.old_failures) + "\n" + prompts::text("feedback/old-failures"));
}

Status WorkJudge::check_unless_unchanged(const Workplace& place, const std::string& commit,
                                         const std::function<Result<checks::JudgedWork>()>& run) {
  const Job& job = place.job();
  const auto outside = checks::outside_stamp(job, job.item.verify);
  const auto results = checks::stamp_of_results(place.ez_dir());
  const auto state = outside && results ? std::optional(*outside + " " + *results) : std::nullopt;
  if (state && state == checked_.state && !checks::has_been_flaky(job)) {
    EZ_ASSIGN(const std::vector<Change> since, diff_trees(git_, checked_.commit, commit));
    if (since.empty()) {
      job.log.note(checks::kUnchangedNote);
      return {};
    }
  }
  EZ_ASSIGN(checks::JudgedWork judged, run());
  if (job.cancel.cancelled()) return Error(Code::TaskCancelled, "cancelled during the check");
  // Otherwise the setup failed, which has a network and may pass by itself.
  const bool stands = judged.work.passed() || judged.work.failed_with;
  checked_ = {commit, stands ? state : std::nullopt, std::move(judged)};
  return {};
}

Result<checks::JudgedWork> WorkJudge::check_draft(const Job& job, const std::string& commit) {
  // The author still uses its own Workplace, and could show the run an output that it then removes.
  const TemporaryFolder results("results");
  if (results.path().empty()) return Error(Code::IoFailed, "there is no temporary folder");
  EZ_TRY(checks::copy_results(place_.ez_dir(), results.path()));
  const Workplace view(job, place_.workspace(), {.plan = nullptr, .ez_dir = results.path()});
  EZ_TRY(check_unless_unchanged(view, commit, [&]() -> Result<checks::JudgedWork> {
    EZ_ASSIGN(const checks::WorkChanges changes, checks::WorkChanges::read(git_, paths_, base_, commit));
    return checks::judge_queued_work(view, rules_, base_, changes);
  }));
  return checked_.judged;
}

Status WorkJudge::check(const checks::WorkChanges& changes) {
  EZ_TRY(check_unless_unchanged(place_, judged_, [&] { return check_beside_review(changes); }));
  checks::JudgedWork judged = checked_.judged;
  if (!judged.failure && !checked_.has_acceptance) EZ_TRY(add_acceptance(changes, judged));
  checked_.has_acceptance = true;
  last_ = checked_.judged = std::move(judged);
  return {};
}

Result<checks::JudgedWork> WorkJudge::check_beside_review(const checks::WorkChanges& changes) {
  const std::chrono::milliseconds usual = usual_check_time(place_.item());
  if (!probes_ || probes_->record || checked_.judged.failure || !early_.can_start(usual) ||
      changes.files().empty() || !rules_.scenarios.empty() || !is_first_work_of_job(place_.item()) ||
      may_flag_tests(changes))
    return checks::judge_queued_work(place_, rules_, base_, changes);
  early_.start(usual, [&] {
    checks::JudgedWork pending;
    pending.is_pending = true;
    pending.work.process.duration = usual;
    std::ignore = probes_->judge(changes, pending);  // judge_once() takes its findings from the record
  });
  Result<checks::JudgedWork> judged = checks::judge_queued_work(place_, rules_, base_, changes);
  const bool passed = judged.ok() && !judged->failure;
  const bool is_wanted = passed && !(has_message_ && has_message_());
  if (is_wanted && early_.has_asked() && on_review_) on_review_();
  early_.finish(is_wanted, has_message_, place_.cancel());
  if (!passed) early_examples_ = probes_->failed_examples_text();
  // The next search goes on from a review that came to its end.
  if (is_wanted || !probes_->record || (probes_->record->answered && !probes_->record->stopped_by))
    return judged;
  if (early_.has_asked())
    place_.log().note(std::string(passed ? "a message waits" : "the check has not passed") +
                      ", so the reviewer is stopped");
  dropped_review_microusd_ = probes_->record->cost_microusd;
  if (reviewer_.store) reviewer_.store->remove();
  std::vector<checks::ProbeTrial> examples = std::move(probes_->record->examples);
  probes_.emplace(place_, reviewer_, *rules_.review, paths_, shares_, probes_->transcripts());
  probes_->add_earlier_examples(std::move(examples));
  return judged;
}

Status WorkJudge::add_acceptance(const checks::WorkChanges& changes, checks::JudgedWork& judged) {
  if (rules_.strong) gaps_ = checks::find_gaps(place_, rules_, changes, gaps_, judged);
  EZ_TRY(acceptance_.judge(base_, judged_, judged, shares_));
  return judged.failure ? Status() : checks::flag_changed_scripts(changes, judged);
}

Result<bool> WorkJudge::ask_reviewers(const checks::WorkChanges& changes, const Mend& mend) {
  ++rounds_;
  const checks::ReviewRequest request{ask_,
                                      *rules_.review,
                                      changes,
                                      rounds_,
                                      last_.work.text,
                                      checks::finding_texts(last_.flags),
                                      review_.findings,
                                      acceptance_.pictures()};
  EZ_ASSIGN(review_, checks::review_work(place_.job(), request, shares_));
  last_.evidence.reviews = review_.verdicts;
  last_.evidence.review_rounds = std::int64_t{rounds_};
  if (review_.objecting.empty() && review_.silent.empty()) {
    last_.flags.clear();
    return false;
  }
  last_.details = review_.findings + last_.details;
  if (!review_.silent.empty())
    last_.flags.push_back(
        checks::flag_at("review_missing", "reviewers gave no verdict: " + name_list(review_.silent)));
  if (review_.objecting.empty()) return false;
  last_.flags.push_back(
      checks::flag_at("review_objection", "reviewers object: " + name_list(review_.objecting)));
  if (rounds_ >= rules_.review->rounds) return false;
  return mend(Error(Code::CheckRefused, "it passes, but reviewers object; their findings follow"),
              review_.findings);
}

Result<bool> WorkJudge::tell_findings(const Mend& mend, const std::string& lead) {
  if (const auto left = place_.job().time_left(); left && !before_fix_) {
    reserve_ = *left / 4;
    place_.reserve_time(reserve_);
  }
  before_fix_ = as_passed();
  std::string text = lead + last_.details;
  const auto is_untold = [](const checks::Finding& flag) {
    return !is_of_probe(flag) && !is_of_old_failures(flag);
  };
  if (std::ranges::any_of(last_.flags, is_untold) && !std::exchange(told_flags_, true))
    text += "\n" + prompts::text("feedback/flags");
  const std::string why = last_.flags.empty() ? "a reviewer suspects a fault" : flags_text(last_);
  return mend(Error(Code::CheckRefused, why), text);
}

WorkJudge::Passed WorkJudge::as_passed() const {
  return {judged_, last_, probes_ ? probes_->record : std::nullopt};
}

Status WorkJudge::go_back_to(const Passed& passed, const Error& why) {
  place_.log().note("the work is kept as it passed before: " + why.message());
  judged_ = passed.commit;
  last_ = passed.judged;
  if (probes_) probes_->record = passed.review;
  EZ_TRY(git_.text(place_.workspace().git_call({"read-tree", "--reset", "-u", judged_})));
  EZ_TRY(git_.text(place_.workspace().git_call({"clean", "-ffdq"})));
  return {};
}

Status WorkJudge::close_gaps(const Mend& mend) {
  const Workspace& workspace = place_.workspace();
  const auto left = place_.job().time_left();
  // Only checks of requirements have run, to which the author can add no test.
  if (place_.item().goal->probed) return {};
  // Which gaps are found depends on time, which a recording cannot repeat. Submodules cannot be put back.
  if (gaps_.summary.empty() || place_.item().prompt.empty() || (left && *left < kLeastTimeForTests) ||
      place_.item().conversation.bool_or("recorded", false) || !workspace.modules().empty())
    return {};
  const Passed passed = as_passed();
  const std::chrono::milliseconds reserve = left.value_or(std::chrono::milliseconds(0)) / 2;
  place_.reserve_time(reserve);
  const Status asked = ask_for_tests(mend);
  place_.reserve_time(-reserve);
  if (asked.ok() || has_new_request()) return asked;
  EZ_TRY(go_back_to(passed, asked.error()));
  return place_.cancel().cancelled() ? asked : Status();
}

Status WorkJudge::ask_for_tests(const Mend& mend) {
  const std::string passed = judged_;
  EZ_TRY(mend(Error(Code::ReviewNeeded, gaps_.summary), gaps_.details));
  EZ_ASSIGN(const bool changed, has_changed_since(place_, passed));
  if (!changed || has_new_request()) return {};
  EZ_TRY(judge_once([](const Error&, const std::string&) -> Result<bool> { return false; }));
  if (has_new_request()) return {};
  if (last_.failure) return *last_.failure;
  if (!changes_ || !last_.flags.empty()) return Error(Code::CheckRefused, flags_text(last_));
  EZ_ASSIGN(const checks::WorkChanges since, checks::WorkChanges::read(git_, paths_, passed, judged_));
  EZ_TRY(checks::keeps_tests(since.tests()));
  // Deleting untested code would close its gap, and no check would object.
  const std::vector<std::string> code = since.paths([](const checks::WorkFile& file) {
    return file.role == checks::FileRole::kSource && !file.is_new() && !file.changes_only_tests;
  });
  const checks::Gaps earlier =
      std::exchange(gaps_, checks::find_gaps(place_, rules_, *changes_, gaps_, last_));
  EZ_ASSIGN(const Changes lines, read_changes(git_, passed, judged_));
  const auto shrinks = [&](const FileChange& file) {
    return file.removed > file.added && std::ranges::count(code, file.path) > 0;
  };
  if (!code.empty() && (gaps_.hunks < earlier.hunks || std::ranges::any_of(lines.files, shrinks)))
    return Error(Code::CheckRefused, "its author took changes back in " + name_list(code));
  return {};
}

// A service of the attempt runs the agent's code, and may write while the checks run elsewhere.
Status WorkJudge::is_as_judged(const std::string& commit) const {
  EZ_ASSIGN(const checks::WorkChanges since, checks::WorkChanges::read(git_, paths_, judged_, commit));
  std::vector<std::string> changed = since.paths([](const checks::WorkFile& file) { return file.guarded; });
  EZ_TRY(acceptance_.take_own_scripts_from(changed, git_, commit));
  if (changed.empty()) return {};
  return Error(Code::CheckRefused, "protected files changed after the check: " + name_list(changed));
}

void WorkJudge::report(protocol::TaskResult& result) {
  shares_.artifacts.insert(shares_.artifacts.end(), acceptance_.pictures().begin(),
                           acceptance_.pictures().end());
  if (probes_ && probes_->record) probes_->record->cost_microusd += dropped_review_microusd_;
  // Half of a fix may already pass the probe.
  if (fix_stopped_by_ && last_.flags.empty() && probes_ && probes_->record) {
    probes_->record->cut_short("the author was stopped before it had finished its fix");
    probes_->record->stopped_by = fix_stopped_by_;
  }
  // Work that waits for a decision goes on by that.
  if (const auto stopped = probes_ ? probes_->finish() : std::nullopt; stopped && last_.flags.empty())
    last_.remarks.push_back(*stopped);
  if (fix_stopped_by_ == Code::BudgetExceeded && !last_.flags.empty()) {
    last_.remarks.push_back({std::string(orchestration::kFixStoppedRemark),
                             "the budget ended before the author could fix this; `ez do --continue --run " +
                                 place_.item().run + " --budget USD \"Fix it\"` goes on",
                             {}});
  }
  checks::add_share(result, shares_, "");
  if (result.outcome != protocol::Outcome::kSucceeded) return;
  if (const std::string notes = probes_ ? probes_->untold_notes() : ""; !notes.empty()) {
    result.remarks.push_back({std::string(orchestration::goals::kFindingRemark),
                              shortened("its reviewer notes:" + notes, protocol::kMaxRemarkBytes - 100),
                              {}});
  }
  const bool has_review = probes_ && probes_->record && !result.commit.empty();
  last_.evidence.needs_no_review = probes_ && !has_review;
  checks::JudgedWork reported = last_;
  if (is_of_job(place_.item())) reported.flags = checks::flags_by_cause(last_);
  checks::report_judged_work(reported, has_review ? &*probes_->record : nullptr, result);

  const Status same = is_as_judged(result.commit.empty() ? result.base : result.commit);
  if (same.ok() && last_.flags.empty()) return;
  const Error why =
      same.ok() ? Error(result.commit.empty() ? Code::CheckRefused : Code::ReviewNeeded, flags_text(last_))
                : same.error();
  place_.log().note(why.to_string());
  if (why.code() == Code::ReviewNeeded) return checks::hold_for_person(result, why, last_.details);
  checks::set_failure(result, why);
}

}  // namespace ez::agents
