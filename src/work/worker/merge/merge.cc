#include "worker/merge/merge.h"

#include <algorithm>

#include "base/shortened.h"
#include "base/value_members.h"
#include "checks/judge/joint_check.h"
#include "checks/trials/judged_work.h"
#include "git/workspace/squash.h"
#include "prompts/prompts.h"
#include "worker/merge/bad_edits.h"
#include "worker/merge/conflict_brief.h"
#include "worker/merge/damaged_merge.h"
#include "worker/merge/lock_tools.h"
#include "worker/merge/merge_checks.h"
#include "worker/merge/resolver.h"
#include "worker/merge/settle_by_rules.h"
#include "worker/steps/remarks.h"

namespace ez::agents {
namespace {

// A red check that takes less is repeated once before the change is blamed.
constexpr std::int64_t kRepeatedCheckMs = 5'000;

bool is_red(const MergeVerdict& verdict) {
  return !verdict.status.ok() && verdict.status.error().code() == Code::VerifyFailed;
}

class Merge {
 public:
  explicit Merge(const AttemptRequest& attempt)
      : attempt_(attempt), job_(attempt.job), item_(job_.item), checks_(attempt) {
    if (item_.merge.resolver && !hands_back_) resolver_.emplace(attempt, environment_);
  }

  protocol::TaskResult run() {
    auto merged =
        job_.cancel.cancelled() ? Error(Code::TaskCancelled, "cancelled before the merge") : merge();
    if (merged.ok() && merged->check_failed && merged->conflict.empty()) {
      result_.final = true;  // another attempt would do the work on top of itself
      merged = Error(Code::VerifyFailed, "the check fails on " + merged->head +
                                             " of the run's branch, which has the task's work already");
    }
    if (!damage_.empty() &&
        (merged.ok() ? merged->check_failed : merged.error().code() == Code::VerifyFailed))
      merged = MergeResult{false, "", ours_, ours_, 0, damage_};
    if (resolver_) resolver_->report(merged.ok() && merged->conflict.empty(), result_);
    if (merged.ok()) {
      report(*merged);
    } else {
      report(merged.error());
    }
    return std::move(result_);
  }

 private:
  Result<MergeResult> merge() {
    MergeRequest request = merge_request(attempt_);
    request.ground = [this](const std::string& commit) -> Result<std::optional<WorkspaceGround>> {
      WorkspaceRequest tree = view_of(item_, commit);
      EZ_TRY(provide_environment(job_, {tree}, environment_));
      return std::exchange(environment_.ground, std::nullopt);
    };
    request.settle = [this](const Git& git, const MergeProblem& problem) { return settle(git, problem); };
    while (true) {
      red_link_.clear();
      Result<MergeResult> result = job_.host.workspaces.merge(
          request, [this](const Git& git, const MergedTree& merged) { return check(git, merged); },
          resolver_ ? &*resolver_ : nullptr);
      if (result.ok() || !bad_edits_.leave_out(red_link_, {&request, 1}, verdict_)) return result;
    }
  }

  Result<std::optional<Settlement>> settle(const Git& git, const MergeProblem& problem) {
    conflicting_ = problem.allowed;
    checks_.forget_other_sides();
    // A cassette has the resolver's answers, and later requests that are about the resolver's result.
    if (!problem.may_settle || forbids_rules(item_) || (resolver_ && is_recorded(item_)))
      return std::optional<Settlement>();
    EZ_ASSIGN(const bool can_tell,
              checks_.add_other_side(git, name_, problem.ours, problem.theirs, conflicting_));
    if (!can_tell) return std::optional<Settlement>();
    auto settled = settle_with_locks(
        git, problem,
        [&](const std::string& tree, const std::string& path) {
          return regenerate_lock_file(job_, git, problem.ours, tree, path);
        },
        item_.goal->test_versions, item_.conversation.find("design") != nullptr);
    if (settled.ok() || job_.cancel.cancelled() || settled.error().code() == Code::GitFailed) return settled;
    job_.log.note("the conflict is not settled by rules: " + settled.error().message());
    return std::optional<Settlement>();
  }

  // VERIFY_FAILED, so that a resolver goes on from this tree. It is reported as a conflict.
  Status refuse_damage(const Git& git, const MergedTree& merged) {
    damage_.clear();
    EZ_ASSIGN(const std::optional<DamagedMerge> found, find_damaged_merge(git, {&merged, 1}, job_));
    if (!found) return {};
    conflicting_.push_back(found->path);
    const Error why(Code::VerifyFailed, "with both changes to " + found->path + ", " + found->damage);
    damage_ = "CONFLICT: " + why.message() + ".\n";
    if (resolver_ && !merged.settled) resolver_->check_failed(why, damage_);
    return why;
  }

  // A trial may have the verdict already.
  void run_checks(const MergedTree& merged) {
    const bool known = item_.merge.verdict.string_or("tree", "-") == merged.tree;
    verdict_ =
        known ? MergeVerdict::of_value(item_.merge.verdict) : checks_.run(merged.commit, merged.before);
    if (known) {
      job_.log.note("the check failed on this tree while the change waited:");
      job_.log.append(verdict_.printed);
    } else {
      result_.check_ms = std::max<std::int64_t>(verdict_.took_ms, 1);
    }
    const auto left = job_.time_left();
    if (!is_red(verdict_) || verdict_.retried || merged.by_resolver ||
        (left && left->count() < 2 * verdict_.took_ms) ||
        (verdict_.took_ms >= kRepeatedCheckMs && !checks::has_been_flaky(job_)))
      return;
    job_.log.note("the check once more, in case it is flaky");
    verdict_ = checks_.run(merged.commit, merged.before);
    if (!verdict_.status.ok()) return;
    checks::note_flaky(job_);
    result_.remarks.push_back(
        {"check_flaky", "a check failed on the merged tree, and then passed on it", {}});
  }

  Status check(const Git& git, const MergedTree& merged) {
    lost_tests_.clear();
    result_.remarks.clear();
    ours_ = merged.before;
    if (!merged.settled) checks_.forget_other_sides();
    EZ_TRY(refuse_damage(git, merged));
    const Value joint = checks::joint_merge_evidence(job_, merged.tree);
    verdict_ = {};
    if (joint.is_null()) run_checks(merged);
    if (is_red(verdict_) && result_.check_ms > 0) red_link_ = {merged};  // a trial's verdict names no tests
    Status checked = verdict_.status;
    result_.exit_code = verdict_.exit_code;
    if (checked.ok() && merged.by_resolver) {
      EZ_ASSIGN(const std::string both, as_merge_commit(git, merged.commit));
      checked = checks::merge_keeps_tests(item_, git, both);
      if (!checked.ok()) lost_tests_ = checked.error().message();
    }
    if (merged.settled && !checked.ok()) {
      job_.log.note("the conflict is not settled by rules: " + checked.error().message());
      unsettled_ = "The texts can be merged (" + merged.settled->how + "), but then " +
                   checked.error().message() + ":\n" +
                   shortened(verdict_.printed, checks::kMaxCheckText / 16) + "\n";
    } else if (resolver_ && !checked.ok()) {
      resolver_->check_failed(checked.error(), verdict_.printed);
    }
    result_.evidence = joint.is_null() ? checks_.evidence(name_) : joint;
    if (checks_.has_check(name_)) result_.evidence.set("passed", checked.ok());
    if (!checked.ok() || !merged.is_new) return checked;
    if (!result_.evidence.is_null()) {
      result_.evidence.set("tree", merged.tree);
      result_.evidence.set("commit", merged.commit);
    }
    for (Remark& remark : remarks_on_merge(git, merged.before, item_.merge.commit, checks_.has_check(name_)))
      result_.remarks.push_back(std::move(remark));
    checks_.add_remarks(name_, result_.remarks);
    if (merged.settled) note_settlement(*merged.settled, result_.evidence, result_.remarks);
    bad_edits_.add_remarks(0, result_.remarks);
    return {};
  }

  [[nodiscard]] std::string what_failed(bool was_red) const {
    if (was_red) return "The gate, which all work has to pass, fails with this work and without it";
    if (verdict_.by_gate) return "The gate, which all work has to pass, fails with this work";
    if (verdict_.broken.empty()) return "Its check failed together with the work of other tasks";
    return "Its work breaks the check of " + verdict_.broken +
           ", which is merged. If that check is outdated on purpose, say so and keep your change: a person "
           "decides";
  }

  void report(const Error& error) {
    result_.remarks.clear();
    const bool red = error.code() == Code::VerifyFailed;
    const bool was_red = red && verdict_.by_gate && !result_.final && checks_.gate_fails_on(ours_);
    conclude(job_,
             was_red ? Error(Code::VerifyFailed, error.message() + "; it fails without this change too, on " +
                                                     ours_.substr(0, 12))
                     : error,
             result_);
    // The work may be meant to repair the gate, so its agent hears of it once.
    result_.final = result_.final || (was_red && !hands_back_);
    if (!red || is_recorded(item_)) return;
    const std::string& printed = verdict_.printed;
    result_.findings = what_failed(was_red) + ":\n\n" +
                       shortened(printed.empty() ? error.message() : printed, checks::kMaxCheckText / 4) +
                       (item_.prompt.empty() ? "" : other_intents(ours_));
  }

  void report(const MergeResult& merged) {
    result_.into = merged.into;
    result_.base = merged.base;
    result_.head = merged.head;
    result_.merged = merged.merged;
    result_.changed_files = merged.changed_files;
    const std::string& into = merged.into.empty() ? item_.merge.into : merged.into;
    if (!merged.conflict.empty()) return report_conflict(merged, into);
    conclude(job_, {}, result_);
    job_.log.note(merged.merged
                      ? "merged " + item_.merge.commit + " into " + into + " as " + merged.head
                      : "merged before: " + item_.merge.commit + " is part of " + into + " already");
  }

  void report_conflict(const MergeResult& merged, const std::string& into) {
    const std::string& commit = item_.merge.commit;
    if (merged.check_failed && !lost_tests_.empty()) {
      conclude(job_, Error(Code::VerifyFailed, "the resolver's result is not taken: " + lost_tests_),
               result_);
      result_.conflict = "The resolver's result is not taken: " + lost_tests_ + ".";
    } else if (merged.check_failed) {
      conclude(job_,
               Error(Code::VerifyFailed, "the check fails on the merged tree of " + commit + " and " + into),
               result_);
      const std::size_t shown = std::min(verdict_.printed.size(), checks::kMaxCheckText / 2);
      result_.conflict = merged.conflict + "\n" + verdict_.printed.substr(verdict_.printed.size() - shown);
    } else {
      const std::string tried = unsettled_.empty() ? "" : "; with both sides kept, a check fails";
      conclude(job_, Error(Code::MergeConflict, commit + " does not merge into " + into + tried), result_);
      job_.log.append(merged.conflict);
      result_.conflict = unsettled_ + merged.conflict;
    }
    result_.outcome = protocol::Outcome::kConflict;
    if (const Status briefed = brief_person(attempt_, result_); !briefed.ok())
      job_.log.note("the sides are not shown: " + briefed.error().to_string());
    if (hands_back_) result_.findings = conflict_findings(merged);
  }

  [[nodiscard]] std::string conflict_findings(const MergeResult& merged) const {
    // To the author, "ours" would be its own side.
    constexpr std::string_view kOurs = "\n## Ours:";
    std::string others = other_intents(merged.base);
    for (std::size_t at = others.find(kOurs); at != std::string::npos; at = others.find(kOurs, at))
      others.replace(at, kOurs.size(), "\n## Merged meanwhile:");
    return prompts::text("feedback/conflict",
                         {{"others", others},
                          {"conflict", shortened(unsettled_ + merged.conflict, protocol::kMaxFindings / 2)}});
  }

  [[nodiscard]] std::string other_intents(const std::string& ours) const {
    const auto git = Git::open(item_.workspace.repository);
    if (!git.ok() || ours.empty()) return "";
    return shortened(merged_intents(attempt_, *git, ours, conflicting_).text, protocol::kMaxFindings / 3);
  }

  const AttemptRequest& attempt_;
  const Job& job_;
  const protocol::WorkItem& item_;
  const std::string name_ = change_name(item_.run, item_.task);
  const bool hands_back_ = item_.merge.hand_back && !is_recorded(item_);
  protocol::TaskResult result_ = unfinished_result(job_);
  EnvironmentResponse environment_;  // of the resolver's workspace
  std::optional<Resolver> resolver_;
  MergeChecks checks_;
  BadEdits bad_edits_{job_, checks_};
  std::vector<MergedTree> red_link_;      // the last merged tree, if its check has failed
  MergeVerdict verdict_;                  // the last one
  std::string ours_;                      // what that was merged into
  std::vector<std::string> conflicting_;  // files
  std::string unsettled_;                 // why what rules made of the conflict was not taken
  std::string damage_;                    // of the last merged tree, as a conflict; empty: none
  std::string lost_tests_;                // why the resolver's last result was not taken, if for that
};

}  // namespace

protocol::TaskResult run_merge(const AttemptRequest& attempt) { return Merge(attempt).run(); }

}  // namespace ez::agents
