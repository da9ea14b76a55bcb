#include "api/follow_up_start.h"

#include <algorithm>

#include "api/job_work.h"
#include "base/json.h"
#include "base/name_list.h"
#include "config/repository_source.h"
#include "core/each_view.h"
#include "core/follow_up_seed.h"
#include "jobs/continuation.h"
#include "orchestration/baseline.h"
#include "orchestration/each_job.h"
#include "orchestration/job_workflow.h"
#include "prompts/prompts.h"
#include "security/confinement.h"

namespace ez::api {
namespace {

// By the working tree `checkout`, if one is named.
Result<agents::Git> open_for_follow_up(const Services& services, const core::Run& run,
                                       const std::string& checkout) {
  EZ_TRY(security::confine_repository(run.repository, services.repository_roots));
  EZ_ASSIGN(agents::Git git, open_repository_of(services, run));
  if (checkout.empty() || config::is_mirrored(run.repository)) return git;
  EZ_TRY(security::confine_repository(checkout, services.repository_roots));
  auto named = agents::Git::open(checkout);
  if (named.ok() && named->common_dir() == git.common_dir()) return named;
  return Error(Code::RepositoryInvalid, "checkout: is no working tree of " + run.repository);
}

// The merged work of all rounds. A follow-up that has failed leaves that of the round before.
Result<std::string> merged_tip_of_job(const agents::Git& git, const core::Run& run) {
  std::string tip;
  for (std::uint32_t i = 0; i < run.tasks.size() && run.head.empty(); ++i) {
    if (core::follow_up_seed(run, run.tasks[i]) != nullptr &&
        run.tasks[i].state != core::TaskState::kSucceeded)
      tip = engine::earlier_work_of(run, run.tasks[i]).parent;
  }
  if (run.head.empty()) return tip;
  EZ_ASSIGN(const std::string branch, git.commit_of("refs/heads/" + run.branch));
  EZ_ASSIGN(tip, git.commit_of(branch.empty() ? run.head : branch));
  if (!tip.empty()) return tip;
  return Error(Code::RepositoryInvalid, "the branch " + run.branch + " and its commits are gone",
               "Start a new job with `ez do`.");
}

Result<jobs::Continuation> continuation_of(const Services& services, const agents::Git& git,
                                           const core::Run& run, bool follows_checkout) {
  EZ_ASSIGN(jobs::Work work, work_of_job(services, git, run));
  EZ_ASSIGN(work.base, git.commit_of(work.base));
  if (work.base.empty())
    return Error(Code::RepositoryInvalid, "the commit on which " + to_text(run.id) + " began is gone",
                 "Start a new job with `ez do`.");
  EZ_ASSIGN(work.tip, merged_tip_of_job(git, run));
  if (config::is_mirrored(run.repository) || run.definition().base || git.top().empty())
    return jobs::Continuation{work, work.base, work.base};
  const std::string* home = orchestration::find_label(run.get_labels(), orchestration::kBranchLabel);
  return jobs::continue_job(git, work, home == nullptr || follows_checkout ? "" : "refs/heads/" + *home);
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
  return engine::EarlierWork{work.parent, run.definition().repositories.empty() ? work.parent : ""};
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

// The first agent of a job with many items also continues the batches that were not merged.
Status add_unmerged_batches(const Services& services, const agents::Git& git, const core::Run& run,
                            engine::EarlierWork& work, std::vector<std::string>& notes) {
  std::vector<std::string> conflicting;
  for (const std::string& key : engine::stopped_batches(run)) {
    engine::EarlierWork with_it{work.commit};
    EZ_TRY(add_unmerged_work(services, git, run, run.tasks[run.find(key)], with_it));
    work.commit = with_it.commit;
    if (!with_it.conflicting.empty()) conflicting.push_back(key);
  }
  if (!conflicting.empty())
    notes.push_back("The edits of " + name_list(conflicting) +
                    " conflict with the others and stay out, so those items are done again.");
  return {};
}

Result<engine::EarlierWork> work_for_task_of_job(const Services& services, const agents::Git& git,
                                                 const core::Run& run, const core::Task& task,
                                                 const jobs::Continuation& continuation,
                                                 std::vector<std::string>& notes) {
  const jobs::Work& of_job = continuation.work;
  engine::EarlierWork work{of_job.tip};
  EZ_TRY(add_unmerged_work(services, git, run, task, work));
  EZ_TRY(add_unmerged_batches(services, git, run, work, notes));
  EZ_ASSIGN(const jobs::BroughtWork merged, jobs::bring_work(git, continuation, of_job.tip));
  EZ_ASSIGN(const jobs::BroughtWork all,
            work.commit == of_job.tip ? merged : jobs::bring_work(git, continuation, work.commit));
  work.commit = all.commit;
  work.parent = all.commit.empty() ? "" : merged.clean;
  work.has_new_commits = continuation.onto != of_job.base || (!run.head.empty() && of_job.tip != run.head);
  work.is_taken = continuation.is_taken;
  work.conflicts = all.conflicts;
  work.original = all.original;
  // A round that has failed may have left markers.
  if (const engine::EarlierWork before = engine::earlier_work_of(run, task);
      task.state != core::TaskState::kSucceeded && !before.conflicts.empty()) {
    for (const std::string& path : before.conflicts) {
      if (std::ranges::count(work.conflicts, path) == 0) work.conflicts.push_back(path);
    }
    if (work.original.empty()) work.original = before.original;
  }
  return work;
}

// The new run starts before all of the job's work that the person has not taken, so its verdict covers that
// too.
void start_on(const jobs::Continuation& continuation, const core::Run& run, FollowUpStart& start) {
  start.command.set_resume_base(continuation.onto);
  start.command.set_start_commit(continuation.onto);
  if (!continuation.left_out.empty()) {
    start.notes.push_back("You have taken work of " + to_text(run.id) + ". The rest of it stays out, in " +
                          name_list(continuation.left_out) + "; ask for it if you want it.");
  }
  if (continuation.onto == continuation.work.base) return;
  // What the baseline found is about another tree.
  for (core::pb::SeedTask& seed : *start.command.mutable_seeds()) {
    if (seed.task() == orchestration::kBaselineTask) seed.clear_output();
  }
}

// A follow-up starts after what the person has taken, so its reviewer would not see that.
Status refuse_review_of_taken_work(const Services& services, const core::Run& run) {
  EZ_ASSIGN(const agents::Git git, open_for_follow_up(services, run, ""));
  EZ_ASSIGN(const jobs::Continuation continuation, continuation_of(services, git, run, false));
  if (!continuation.is_taken) return {};
  return Error(Code::WrongState, "the work of " + to_text(run.id) + " is applied, so its review cannot go on",
               "`ez review " + continuation.work.base.substr(0, 12) + ".." +
                   continuation.work.tip.substr(0, 12) + "` reviews it anew.");
}

// The lists stay, so each batch has its items again, with its edits and its session.
Result<core::pb::StartRun> go_on_with_batches(const Services& services, const agents::Git& git,
                                              const core::Run& run, const std::vector<std::string>& batches) {
  EZ_ASSIGN(core::pb::StartRun command, engine::restart_command(run, batches, true));
  if (!run.head.empty()) command.set_resume_base(run.head);
  for (const std::string& key : batches) {
    const core::Task& task = run.tasks[run.find(key)];
    engine::EarlierWork work;
    EZ_TRY(add_unmerged_work(services, git, run, task, work));
    engine::add_follow_up(command, run, task, {prompts::text("follow-up/go-on"), {}, {}}, work);
  }
  return command;
}

}  // namespace

Result<FollowUpStart> follow_up_command(const Services& services, const core::Run& run,
                                        const std::vector<std::string>& tasks, bool redo,
                                        const engine::FollowUp& follow_up, const std::string& checkout) {
  const bool is_job =
      engine::is_job(run) && std::ranges::all_of(tasks, [&](const std::string& key) {
        return run.find(key) != UINT32_MAX && engine::can_follow_up(run, run.tasks[run.find(key)]);
      });
  const bool has_items = core::is_each_job(run);
  // Its first agent answers for all items.
  if (const auto first = engine::tasks_to_follow_up(run); has_items && tasks != first)
    return follow_up_command(services, run, first, redo, follow_up, checkout);
  FollowUpStart start;
  // The work of a job's other tasks comes along, so only its pull request has to be made again.
  EZ_ASSIGN(start.command, engine::restart_command(
                               run, tasks, is_job ? has_items || !run.definition().publish.is_null() : redo));
  std::map<std::string, engine::FollowUp> messages;
  for (const std::string& key : tasks) {
    const core::Task& task = run.tasks[run.find(key)];
    engine::seed_of(start.command, run.key_of(task)).set_comment(follow_up.text);
    if (engine::can_follow_up(run, task)) messages[key] = follow_up;
  }
  if (messages.empty()) return start;
  const auto git = open_for_follow_up(services, run, checkout);
  if (!git.ok() && !is_job) return start;  // a path that only the workers have
  EZ_TRY(git);
  jobs::Continuation continuation;
  if (is_job) {
    EZ_ASSIGN(continuation, continuation_of(services, *git, run, !checkout.empty()));
    start_on(continuation, run, start);
    for (const std::string& key : engine::unfinished_tasks(run))
      messages.try_emplace(key, engine::FollowUp{prompts::text("follow-up/go-on"), {}, follow_up.network});
  }
  for (const auto& [key, message] : messages) {
    const core::Task& task = run.tasks[run.find(key)];
    EZ_ASSIGN(engine::EarlierWork work,
              is_job ? work_for_task_of_job(services, *git, run, task, continuation, start.notes)
                     : merged_work_of_task(*git, run, task, start.command.resume_base()));
    if (!is_job) EZ_TRY(add_unmerged_work(services, *git, run, task, work));
    const std::string note = "The earlier work conflicts with yours in " + name_list(work.conflicts) +
                             "; the agent resolves that.";
    if (!work.conflicts.empty() && std::ranges::count(start.notes, note) == 0) start.notes.push_back(note);
    engine::add_follow_up(start.command, run, task, message, work);
  }
  return start;
}

Result<core::pb::StartRun> closing_command(const Services& services, const core::Run& run) {
  namespace each = orchestration::each;
  if (!core::can_be_closed(run))
    return Error(Code::WrongState,
                 to_text(run.id) + " is no job of `ez do --each` that has stopped before its judgement");
  EZ_ASSIGN(const agents::Git git, open_for_follow_up(services, run, ""));
  const std::vector<std::string> batches = engine::stopped_batches(run);
  EZ_ASSIGN(core::pb::StartRun command, batches.empty()
                                            ? engine::restart_command(run, {each::list_task(1)}, true)
                                            : go_on_with_batches(services, git, run, batches));
  if (!run.head.empty()) command.set_resume_base(run.head);
  const auto leave_out = [&](const std::string& key, core::TaskState state) {
    core::pb::SeedTask& seed = engine::seed_of(command, key);
    if (seed.state() == 0 && seed.comment().empty()) seed.set_state(static_cast<std::uint32_t>(state));
  };
  if (run.definition().find_task(each::kGoOn)) leave_out(std::string(each::kGoOn), core::TaskState::kSkipped);
  for (std::uint32_t i = 0; i < run.tasks.size() && !batches.empty(); ++i) {
    if (run.tasks[i].instance != core::kNoInstance)
      leave_out(run.key_of(run.tasks[i]), core::TaskState::kSkipped);
  }
  Value inputs = parsed_or_null(command.inputs());
  inputs.set(each::kClosingInput, true);
  command.set_inputs(to_json(inputs));
  if (command.has_terms()) command.mutable_terms()->set_deadline_ms(0);
  return command;
}

Result<core::pb::StartRun> go_on_command(const Services& services, const core::Run& run) {
  if (const auto batches = engine::stopped_batches(run); !batches.empty() && core::is_terminal(run.state)) {
    if (const auto git = open_for_follow_up(services, run, ""); git.ok())
      return go_on_with_batches(services, *git, run, batches);
  }
  const std::vector<std::string> stopped = engine::stopped_tasks(run);
  // The repository may be a path that only the workers have.
  if (stopped.empty() ||
      (run.state != core::RunState::kSucceeded && !open_for_follow_up(services, run, "").ok()))
    return engine::resume_command(run, "");
  if (run.tasks[run.find(stopped.front())].state == core::TaskState::kSucceeded)
    EZ_TRY(refuse_review_of_taken_work(services, run));
  EZ_ASSIGN(FollowUpStart start,
            follow_up_command(services, run, stopped, true, {prompts::text("follow-up/go-on"), {}, {}}));
  return std::move(start.command);
}

}  // namespace ez::api
