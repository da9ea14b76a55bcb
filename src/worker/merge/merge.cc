#include "worker/merge/merge.h"

#include <algorithm>

#include "base/shortened.h"
#include "checks/examination.h"
#include "git/remote/repository_client.h"
#include "worker/calls/server_calls.h"
#include "worker/merge/conflict_brief.h"
#include "worker/merge/resolver.h"
#include "worker/steps/remarks.h"

namespace ez::agents {
namespace {

// The server's message ends with the task's name; where that is only its id, an agent's own subject says
// more.
std::string merge_subject(const protocol::WorkItem& item) {
  const std::string id = item.task.substr(0, item.task.find('.'));
  const std::string& message = item.merge.message;
  if (item.prompt.empty() || !message.ends_with(": " + id)) return message;
  const auto git = Git::open(item.workspace.repository);
  if (!git.ok()) return message;
  const auto subject =
      git->text({"log", "--max-count=1", "--format=%s", "--end-of-options", item.merge.commit, "--"});
  return subject.ok() ? message.substr(0, message.size() - id.size()) + *subject : message;
}

class Merge {
 public:
  explicit Merge(const AttemptRequest& attempt) : attempt_(attempt), job_(attempt.job), item_(job_.item) {
    if (item_.merge.resolver) resolver_.emplace(attempt, environment_);
  }

  protocol::TaskResult run() {
    auto merged =
        job_.cancel.cancelled() ? Error(Code::TaskCancelled, "cancelled before the merge") : merge();
    if (merged.ok() && merged->check_failed && merged->conflict.empty()) {
      result_.final = true;  // another attempt would do the work on top of itself
      merged = Error(Code::VerifyFailed, "the check fails on " + merged->head +
                                             " of the run's branch, which has the task's work already");
    }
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
    MergeRequest request{item_.run,
                         item_.task,
                         item_.attempt,
                         item_.workspace.repository,
                         item_.merge.into,
                         item_.merge.commit,
                         item_.merge.branch,
                         merge_subject(item_),
                         item_.workspace.base,
                         item_.workspace.run_head,
                         item_.workspace.run_created_ms};
    request.cancel = &job_.cancel;
    request.ground = [this](const std::string& commit) -> Result<std::optional<WorkspaceGround>> {
      WorkspaceRequest tree = view_of(item_, commit);
      EZ_TRY(provide_environment(job_, {tree}, environment_));
      return std::exchange(environment_.ground, std::nullopt);
    };
    if (ServerCalls* server = attempt_.calls(); server != nullptr && !item_.workspace.key.empty()) {
      request.land = [this, server](const Git& git, const Landing& landing) {
        return RepositoryClient(server->client(), item_.workspace.key, job_.cancel).land_merge(git, landing);
      };
    }
    request.checks_resolutions_only = item_.merge.verify.empty() && resolver_;
    WorkspaceManager::Verify verify;
    if (!item_.merge.verify.empty() || resolver_)
      verify = [this](Workspace& merged) { return check(merged); };
    return job_.host.workspaces.merge(request, verify, resolver_ ? &*resolver_ : nullptr);
  }

  Status check(Workspace& merged) {
    printed_.clear();
    lost_tests_.clear();
    const bool has_verify = !item_.merge.verify.empty();
    Status checked = has_verify ? run_verify(merged) : Status();
    if (checked.ok() && resolver_ && (!has_verify || resolver_->has_tried())) {
      checked = checks::merge_keeps_tests(item_, merged);
      if (!checked.ok()) lost_tests_ = checked.error().message();
    }
    if (resolver_ && !checked.ok()) resolver_->check_failed(checked.error(), printed_);
    if (!has_verify) return checked;
    const WorkspaceGround* ground = merged.ground();
    result_.evidence =
        Value::Map{{"passed", checked.ok()}, {"environment", ground ? Value(ground->key()) : Value()}};
    // Made from another tree, and its setup may have read something that differs: the final check will not
    // rely on this one.
    if (environment_.plan && environment_.plan->fit != EnvironmentFit::kHolds)
      result_.evidence.set("provisional", true);
    return checked;
  }

  Status run_verify(Workspace& merged) {
    job_.log.note("verify on the merged tree: " + checks::check_name(item_.merge.verify));
    Workplace place(job_, merged, options_for(environment_));
    const Workplace::Prepared prepared = place.prepare();
    if (prepared.exit_code) result_.exit_code = prepared.exit_code;
    EZ_TRY(prepared.status);
    bool repeated = false;
    checks::CheckRun run = checks::run_check_with_cache(place, item_.merge.verify, repeated);
    if (run.failed_with) result_.exit_code = run.failed_with;
    printed_ = std::move(run.text);
    return run.verdict("the check failed on the merged tree");
  }

  void report(const Error& error) {
    conclude(job_, error, result_);
    if (error.code() != Code::VerifyFailed || item_.conversation.bool_or("recorded", false)) return;
    result_.findings = "Its check failed together with the work of other tasks:\n\n" +
                       shortened(printed_.empty() ? error.message() : printed_, checks::kMaxCheckText / 4);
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
    if (merged.merged) result_.remarks = remarks_on_merge(item_, merged.base);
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
      const std::size_t shown = std::min(printed_.size(), checks::kMaxCheckText / 2);
      result_.conflict = merged.conflict + "\n" + printed_.substr(printed_.size() - shown);
    } else {
      conclude(job_, Error(Code::MergeConflict, commit + " does not merge into " + into), result_);
      job_.log.append(merged.conflict);
      result_.conflict = merged.conflict;
    }
    result_.outcome = protocol::Outcome::kConflict;
    if (const Status briefed = brief_person(attempt_, result_); !briefed.ok())
      job_.log.note("the sides are not shown: " + briefed.error().to_string());
  }

  const AttemptRequest& attempt_;
  const Job& job_;
  const protocol::WorkItem& item_;
  protocol::TaskResult result_ = unfinished_result(job_);
  EnvironmentResponse environment_;  // of the last workspace
  std::optional<Resolver> resolver_;
  std::string printed_;     // by the last check
  std::string lost_tests_;  // why the resolver's last result was not taken, if for that
};

}  // namespace

protocol::TaskResult run_merge(const AttemptRequest& attempt) { return Merge(attempt).run(); }

}  // namespace ez::agents
