#include "api/job_discard.h"

#include "api/job_list.h"
#include "base/value_members.h"
#include "config/repository_source.h"
#include "engine/found_run.h"
#include "git/workspace/git_run_branch.h"
#include "git/workspace/goal_branch.h"
#include "jobs/applied.h"
#include "jobs/checkout.h"
#include "jobs/discards.h"
#include "security/confinement.h"

namespace ez::api {
namespace {

constexpr std::chrono::seconds kDiscardLockWait{10};

// The latest first.
Result<std::vector<Cow<core::Run>>> runs_to_discard(Context& context, const Deferred& caller,
                                                    const Value& job, bool only_fix) {
  std::vector<Cow<core::Run>> runs;
  std::string next(job.string_or("run", ""));
  const std::vector<std::string> ids = texts_at(job, "runs");
  for (auto id = ids.rbegin(); id != ids.rend(); ++id) {
    if (only_fix && *id != next) continue;
    EZ_ASSIGN(
        Cow<core::Run> run,
        engine::wait_for_run(context.services.engine, parse_run_id(*id).value_or(RunId()), kDiscardLockWait));
    EZ_TRY(caller.permit(security::Permission::kRunControl, run->workflow->namespace_name, object_of(*run)));
    if (!core::is_terminal(run->state))
      return Error(Code::WrongState, *id + " is not over", "`ez cancel " + *id + "` ends it.");
    next = to_text(run->resumed_from);
    runs.push_back(std::move(run));
  }
  return runs;
}

}  // namespace

bool has_disposable_branch(const core::Run& run) {
  return !run.head.empty() && !config::is_mirrored(run.repository) &&
         agents::run_of_branch(run.branch) == to_text(run.id);
}

Result<Value> discard_run_branch(const Services& services, const core::Run& run, const agents::Git& git) {
  const std::string id = to_text(run.id);
  if (!core::is_terminal(run.state))
    return Error(Code::WrongState, id + " is not over", "`ez cancel " + id + "` ends it.");
  if (!has_disposable_branch(run))
    return Error(Code::WrongState, id + " has no branch of its own in a local repository");
  EZ_TRY(security::confine_repository(run.repository, services.repository_roots));
  EZ_TRY(agents::finish_landing(git, run.branch));
  EZ_ASSIGN(const agents::FileLock lock, git.lock_branches(kDiscardLockWait));
  EZ_ASSIGN(const std::string tip, git.commit_of("refs/heads/" + run.branch));
  if (!tip.empty()) {
    EZ_ASSIGN(const std::string folder, git.checked_out_at(run.branch, lock));
    if (!folder.empty())
      return Error(Code::WrongState, run.branch + " is checked out in " + folder,
                   "Switch to another branch first.");
    EZ_ASSIGN(const bool deleted, git.move_branch(run.branch, "", run.head, "ez: discarded", lock));
    if (!deleted)
      return Error(Code::WrongState, run.branch + " has changed since the run ended",
                   "`git branch -D " + run.branch + "` deletes it anyway.");
  }
  return Value(Value::Map{{"run", id}, {"branch", run.branch}, {"commit", run.head}});
}

Result<Value> discard_job(Context& context, const Deferred& caller, const core::Run& run,
                          const agents::Git& git, bool restores) {
  EZ_ASSIGN(const Value job, job_with_run(context, caller, run.id));
  if (job.is_null() && !restores) return discard_run_branch(context.services, run, git);
  const std::string name(job.string_or("id", to_text(run.id)));
  if (job.is_null() || config::is_mirrored(run.repository))
    return Error(Code::WrongState, name + " is no job in a local repository");
  if (job.string_or("status", "") == "applied" && !restores)
    return Error(Code::WrongState, name + " is applied", "`ez undo " + name + "` takes it back.");
  EZ_TRY(security::confine_repository(run.repository, context.services.repository_roots));
  const bool only_fix = job.string_or("kind", "") == "review" && !run.definition().job.is_review();
  EZ_ASSIGN(const std::vector<Cow<core::Run>> runs, runs_to_discard(context, caller, job, only_fix));
  const std::set<std::string> discarded = jobs::read_discards(git);
  Value answer = Value::Map{{"run", name}, {"branch", ""}, {"commit", ""}};
  bool has_rest = only_fix;  // which the job's name goes on to mean
  for (const Cow<core::Run>& one : runs) {
    const std::string mark = jobs::discard_mark(to_text(one->id), one->created_ms);
    EZ_ASSIGN(const auto applied, jobs::find_apply(git, one->head));
    has_rest = has_rest || applied.has_value();
    if (applied || (restores && !discarded.contains(mark))) continue;
    if (has_disposable_branch(*one)) {
      const bool is_newest = answer.string_or("commit", "").empty();
      if (restores) {
        EZ_TRY(jobs::move_free_branch(git, one->branch, "", one->head));
      } else if (const Result<Value> gone = discard_run_branch(context.services, *one, git); is_newest) {
        EZ_TRY(gone);  // an earlier branch with the person's own commits just stays
      }
      if (is_newest) answer = Value::Map{{"run", name}, {"branch", one->branch}, {"commit", one->head}};
    }
    EZ_TRY(jobs::set_discarded(git, mark, !restores));
  }
  if (has_rest) answer.set("run", member_at(job, "run"));
  return answer;
}

}  // namespace ez::api
