#include "api/follow_up_start.h"

#include <algorithm>

#include "api/changes.h"
#include "config/repository_source.h"
#include "core/follow_up_seed.h"
#include "git/workspace/continued_work.h"
#include "orchestration/baseline.h"
#include "prompts/prompts.h"
#include "security/confinement.h"

namespace ez::api {
namespace {

Result<agents::Git> open_for_follow_up(const Services& services, const core::Run& run) {
  EZ_TRY(security::confine_repository(run.repository, services.repository_roots));
  return open_repository_of(services, run);
}

// The merged work of all rounds. A follow-up that has failed leaves that of the round before.
Result<engine::EarlierWork> merged_work_of_job(const agents::Git& git, const core::Run& run) {
  engine::EarlierWork work{"", run.head, "", false, run.created_ms};
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    if (core::follow_up_seed(run, run.tasks[i]) == nullptr) continue;
    const engine::EarlierWork before = engine::earlier_work_of(run, run.tasks[i]);
    work.since_ms = before.since_ms;
    if (run.head.empty() && run.tasks[i].state != core::TaskState::kSucceeded) work.parent = before.parent;
  }
  if (run.head.empty()) return work;
  EZ_ASSIGN(const std::string branch, git.commit_of("refs/heads/" + run.branch));
  EZ_ASSIGN(work.parent, git.commit_of(branch.empty() ? run.head : branch));
  if (work.parent.empty()) {
    return Error(Code::RepositoryInvalid, "the branch " + run.branch + " and its commits are gone",
                 "Start a new job with `ez do`.");
  }
  work.has_new_commits = work.parent != run.head;
  return work;
}

// The new run starts before all of the job's work that the person has not taken, so its verdict covers that
// too.
Result<engine::EarlierWork> start_before_job(const agents::Git& git, const core::Run& run,
                                             core::pb::StartRun& start) {
  EZ_ASSIGN(engine::EarlierWork work, merged_work_of_job(git, run));
  EZ_ASSIGN(const std::string began, git.start_of(run.start_commit.empty() ? run.base : run.start_commit));
  if (began.empty())
    return Error(Code::RepositoryInvalid, "the commit on which " + to_text(run.id) + " began is gone",
                 "Start a new job with `ez do`.");
  agents::ContinuedWork now{began, work.parent};
  if (!config::is_mirrored(run.repository) && !run.definition().base) {
    EZ_ASSIGN(now, agents::on_newest_base(git, now, work.since_ms));
  }
  start.set_resume_base(now.base);
  start.set_start_commit(now.base);
  work.commit = work.parent = now.tip;
  if (now.base == began) return work;
  work.has_new_commits = true;
  // What the baseline found is about another tree.
  for (core::pb::SeedTask& seed : *start.mutable_seeds()) {
    if (seed.task() == orchestration::kBaselineTask) seed.clear_output();
  }
  return work;
}

// In other workflows, each task continues only its own change.
Result<engine::EarlierWork> merged_work_of_task(const agents::Git& git, const core::Run& run,
                                                const core::Task& task, const std::string& base) {
  engine::EarlierWork work = engine::earlier_work_of(run, task);
  if (task.state == core::TaskState::kSucceeded) work.parent = task.get().commit;
  if (!work.parent.empty()) {
    EZ_ASSIGN(work.parent, git.commit_of(work.parent));
  }
  if (!work.parent.empty() && agents::is_object_id(base)) {
    EZ_ASSIGN(const bool is_kept, git.is_ancestor(work.parent, base));
    if (is_kept) work.parent.clear();
  }
  // A commit for several repositories is split along its parent.
  return engine::EarlierWork{work.parent, run.definition().repositories.empty() ? work.parent : "", "", false,
                             work.since_ms};
}

Status add_unmerged_work(const Services& services, const agents::Git& git, const core::Run& run,
                         const core::Task& task, engine::EarlierWork& work) {
  if (task.state == core::TaskState::kSucceeded) return {};
  EZ_ASSIGN(std::string unmerged, unmerged_commit(services, run, task));
  if (unmerged.empty()) unmerged = engine::earlier_work_of(run, task).commit;
  if (unmerged.empty()) return {};
  EZ_ASSIGN(const std::string both, work.commit.empty()
                                        ? Result<std::string>(unmerged)
                                        : agents::commit_with_both(git, work.commit, unmerged));
  if (both.empty()) {
    work.conflicting = unmerged;
  } else {
    work.commit = both;
  }
  return {};
}

}  // namespace

Result<core::pb::StartRun> follow_up_command(const Services& services, const core::Run& run,
                                             const std::vector<std::string>& tasks, bool redo,
                                             const engine::FollowUp& follow_up) {
  const bool is_job =
      engine::is_job(run) && std::ranges::all_of(tasks, [&](const std::string& key) {
        return run.find(key) != UINT32_MAX && engine::can_follow_up(run, run.tasks[run.find(key)]);
      });
  // The work of a job's other tasks comes along, so only its pull request has to be made again.
  EZ_ASSIGN(core::pb::StartRun start,
            engine::restart_command(run, tasks, is_job ? !run.definition().publish.is_null() : redo));
  std::map<std::string, engine::FollowUp> messages;
  for (const std::string& key : tasks) {
    const core::Task& task = run.tasks[run.find(key)];
    engine::seed_of(start, run.key_of(task)).set_comment(follow_up.text);
    if (engine::can_follow_up(run, task)) messages[key] = follow_up;
  }
  if (messages.empty()) return start;
  const auto git = open_for_follow_up(services, run);
  if (!git.ok() && !is_job) return start;  // a path that only the workers have
  EZ_TRY(git);
  engine::EarlierWork of_job;
  if (is_job) {
    EZ_ASSIGN(of_job, start_before_job(*git, run, start));
    for (const std::string& key : engine::unfinished_tasks(run))
      messages.try_emplace(key, engine::FollowUp{prompts::text("follow-up/go-on"), {}, follow_up.network});
  }
  for (const auto& [key, message] : messages) {
    const core::Task& task = run.tasks[run.find(key)];
    EZ_ASSIGN(engine::EarlierWork work, is_job ? Result<engine::EarlierWork>(of_job)
                                               : merged_work_of_task(*git, run, task, start.resume_base()));
    EZ_TRY(add_unmerged_work(services, *git, run, task, work));
    engine::add_follow_up(start, run, task, message, work);
  }
  return start;
}

}  // namespace ez::api
