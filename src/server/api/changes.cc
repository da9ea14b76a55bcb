// GET /v1/runs/{run}/changes: what a run, or one task of it, changed in its repository, for who reviews it.
//
// Merged work is what its merge brought into the run's branch; work that is not merged is compared with where
// it began. The repository is read on the server's machine, on the pool for what takes longer.
#include "api/changes.h"

#include <array>

#include "api/context.h"
#include "api/job_work.h"
#include "api/repositories.h"
#include "api/task_control.h"
#include "config/repository_source.h"
#include "core/goal_evidence.h"
#include "core/goal_sync.h"
#include "core/merge_line.h"
#include "core/take_over.h"
#include "git/workspace/run_merges.h"
#include "git/workspace/squash.h"

namespace ez::api {
namespace {

using agents::Git;
using security::Permission;

constexpr std::int64_t kMaxAttempt = 1'000'000;

Result<std::string> common_ancestor(const Git& git, const std::string& one, const std::string& other) {
  return git.text({"merge-base", one, other});
}

// The work of an attempt whose branch is still there, else the commit that the task's record names.
Result<std::string> unmerged_work(const Git& git, const core::Run& run, const core::Task& task,
                                  std::uint32_t attempt) {
  const std::string name = "/" + run.key_of(task) + "." + std::to_string(attempt);
  const std::array<std::string, 3> branches{attempt == task.attempt ? task.get().branch : std::string(),
                                            "ez/" + to_text(run.id) + ".tasks" + name,
                                            "ez/" + to_text(run.id) + name};
  for (const std::string& branch : branches) {
    if (branch.empty()) continue;
    EZ_ASSIGN(std::string found, git.commit_of("refs/heads/" + branch));
    if (!found.empty()) return found;
  }
  const std::string& commit = task.get().commit;
  if (commit.empty() || attempt != task.attempt) return std::string();
  return git.commit_of(commit);
}

// Its verdict covers the merges of the runs that it has taken over, so its changes do too.
Result<CommitRange> range_of_whole_goal(const Git& git, const core::Run& run) {
  const core::Task* first = nullptr;
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    const core::Task& task = run.tasks[i];
    if (!task.get().head.empty() && (first == nullptr || core::merge_order(task) < core::merge_order(*first)))
      first = &task;
  }
  if (first == nullptr) return CommitRange{};
  const std::string base = core::merged_base_of(run);
  EZ_ASSIGN(const std::string from, git.commit_of(base.empty() ? first->get().head + "^1" : base));
  EZ_ASSIGN(const std::string to, git.commit_of(core::goal_commit(run)));
  return from.empty() || to.empty() ? CommitRange{} : CommitRange{from, to, true};
}

Value text_or_null(const std::string& text) { return text.empty() ? Value() : Value(text); }

Result<Value> changes_view(const Services& services, const core::Run& run, std::optional<std::uint32_t> task,
                           std::int64_t attempt, std::optional<std::size_t> file) {
  CommitRange range;
  agents::Changes changes;
  if (!run.repository.empty()) {
    EZ_ASSIGN(const Git git, open_repository_of(services, run));
    if (task) {
      const core::Task& one = run.tasks[*task];
      EZ_ASSIGN(range, range_of_task(git, run, one,
                                     attempt == 0 ? one.attempt : static_cast<std::uint32_t>(attempt)));
    } else {
      EZ_ASSIGN(range, range_of_run(services, git, run));
    }
    if (!range.to.empty()) {
      EZ_ASSIGN(changes, agents::read_changes(git, range.from, range.to, file));
    }
  }
  Value::List files;
  for (const agents::FileChange& one : changes.files) files.push_back(changed_file_view(one));
  return Value(Value::Map{{"run", Value(to_text(run.id))},
                          {"task", task ? Value(run.key_of(run.tasks[*task])) : Value()},
                          {"from", text_or_null(range.from)},
                          {"to", text_or_null(range.to)},
                          {"merged", Value(range.merged)},
                          {"added", Value(changes.added)},
                          {"removed", Value(changes.removed)},
                          {"files", Value(std::move(files))},
                          {"more_files", Value(static_cast<std::int64_t>(changes.more))}});
}

Status show_changes(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace", "task", "attempt", "file"}));
  EZ_ASSIGN(const RunId run, run_of(request));
  EZ_ASSIGN(const std::int64_t attempt, request.query.number("attempt", 0, 1, kMaxAttempt));
  EZ_ASSIGN(const std::int64_t file, request.query.number("file", -1, 0, INT32_MAX));
  const std::string* task = request.query.find("task");
  if (attempt != 0 && task == nullptr) return Error(Code::RequestInvalid, "attempt: needs a task");
  with_run(
      context, answer, run, Permission::kRunRead,
      [&context, answer, attempt, file, task = task == nullptr ? "" : *task](const Cow<core::Run>& found) {
        std::optional<std::uint32_t> index;
        if (!task.empty()) {
          const Result<std::uint32_t> known = task_index(*found, task);
          if (!known.ok()) return answer->problem(known.error());
          index = *known;
        }
        transfer(context, answer, [&context, answer, found, index, attempt, file] {
          const auto one = file < 0 ? std::nullopt : std::optional(static_cast<std::size_t>(file));
          answer->result(200, changes_view(context.services, *found, index, attempt, one));
        });
      });
  return {};
}

}  // namespace

Result<CommitRange> range_of_task(const Git& git, const core::Run& run, const core::Task& task,
                                  std::uint32_t attempt) {
  const core::TaskDetail& detail = task.get();
  if (!detail.head.empty() && attempt == task.attempt) {
    EZ_ASSIGN(const std::string merge, git.commit_of(detail.head));
    EZ_ASSIGN(const std::string before, git.commit_of(detail.head + "^1"));
    if (merge.empty()) {
      return Error(Code::RepositoryInvalid,
                   "the repository does not have the merge " + detail.head.substr(0, 64));
    }
    EZ_ASSIGN(const std::string work, agents::landed_work(git, merge));
    // Another merge stands there when the task had changed nothing.
    if (!work.empty() && (detail.commit.empty() || work == detail.commit))
      return CommitRange{before, merge, true};
    return CommitRange{"", "", true};
  }
  EZ_ASSIGN(const std::string work, unmerged_work(git, run, task, attempt));
  if (work.empty()) return CommitRange{};
  EZ_ASSIGN(std::string base, git.commit_of("refs/heads/" + run.branch));
  if (base.empty()) base = run.start_commit.empty() ? "HEAD" : run.start_commit;
  EZ_ASSIGN(const std::string from, common_ancestor(git, base, work));
  return CommitRange{from, work, false};
}

Result<CommitRange> range_of_run(const Services& services, const Git& git, const core::Run& run) {
  if (core::takes_over(run)) return range_of_whole_goal(git, run);
  if (!is_one_change(run)) return range_of_merges(git, run);
  EZ_ASSIGN(const std::string head, run.head.empty() ? run.head : git.commit_of(run.head));
  if (head.empty()) return CommitRange{};
  EZ_ASSIGN(const jobs::Work work, work_of_job(services, git, run));
  CommitRange range{work.base, head, true};
  for (const jobs::EarlierRound& round : work.earlier)
    range.includes.emplace_back(Value::Map{
        {"base", round.base}, {"head", round.head}, {"tip", round.tip.empty() ? Value() : Value(round.tip)}});
  range.conflict_base = work.conflict_base;
  return range;
}

Result<CommitRange> range_of_merges(const Git& git, const core::Run& run) {
  std::vector<agents::MergedTask> merged;
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    const core::Task& task = run.tasks[i];
    const core::TaskDetail& detail = task.get();
    if (!detail.head.empty() && !task.seeded)
      merged.push_back({run.key_of(task), detail.commit, detail.head});
  }
  if (merged.empty()) return CommitRange{};
  EZ_ASSIGN(const agents::RunMerges found,
            agents::find_run_merges(git, to_text(run.id), merged, run.created_ms / 1000));
  if (found.merges.empty()) return CommitRange{};
  // What a goal has merged from its base is not its work.
  const std::string base = core::merged_base_of(run);
  return CommitRange{base.empty() ? found.merges.back().before : base, found.merges.front().commit, true};
}

Value changed_file_view(const agents::FileChange& file) {
  return Value(Value::Map{{"path", Value(file.path)},
                          {"old_path", text_or_null(file.old_path)},
                          {"status", Value(std::string(1, file.status))},
                          {"blob", text_or_null(file.blob)},
                          {"binary", Value(file.binary)},
                          {"added", Value(file.added)},
                          {"removed", Value(file.removed)},
                          {"patch", file.patch ? Value(*file.patch) : Value()}});
}

Result<Git> open_repository_of(const Services& services, const core::Run& run) {
  EZ_ASSIGN(const std::string folder,
            config::repository_folder(services.data_dir, run.workflow->namespace_name, run.repository));
  if (services.repositories != nullptr)
    EZ_TRY(services.repositories->mirrors.restore({run.workflow->namespace_name, run.repository, {}}));
  return folder == run.repository ? Git::open(folder) : Git::open_dir(folder);
}

Result<std::string> unmerged_commit(const Services& services, const core::Run& run, const core::Task& task) {
  EZ_ASSIGN(const Git git, open_repository_of(services, run));
  return unmerged_work(git, run, task, task.attempt);
}

void add_change_routes(Router& router, Context& context) {
  add_route(router, context,
            {Method::kGet, "/v1/runs/{run}/changes", Permission::kRunRead,
             "What a run or a task changed in its repository", show_changes});
}

}  // namespace ez::api
