#include "worker/steps/commit.h"

#include <unistd.h>

#include <filesystem>

#include "base/value_members.h"
#include "git/mirror/bare.h"
#include "git/workspace/secret_mark.h"
#include "git/workspace/squash.h"
#include "sandbox/files.h"
#include "worker/steps/commit_message.h"
#include "worker/steps/dependency_remarks.h"
#include "worker/steps/follow_up.h"
#include "worker/steps/remarks.h"
#include "worker/steps/resolved_conflicts.h"
#include "worker/steps/unapproved_remarks.h"
#include "workplace/job/disk_watch.h"
#include "workplace/job/tree_secrets.h"
#include "workplace/steps/workspace.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxNamedFiles = 20;

// What has filled the disk is seldom what a person looks at.
void note_largest(const Workspace& workspace, LogSpool& log) {
  constexpr std::string_view kInside[] = {"", "home/", "tmp/", "/"};  // what the folders are called
  std::string name;
  std::uint64_t most = 0;
  const std::vector<std::string> folders = workspace.written();
  for (std::size_t i = 0; i < folders.size(); ++i) {
    std::error_code failed;
    std::filesystem::directory_iterator entry(folders[i], failed);
    for (; !failed && entry != std::filesystem::directory_iterator(); entry.increment(failed)) {
      std::error_code other;
      const std::string path = entry->path().string();
      std::uint64_t bytes = tree_size(path, 1'000'000).bytes;
      if (entry->symlink_status(other).type() == std::filesystem::file_type::regular)
        bytes = entry->file_size(other);
      if (other || bytes <= most) continue;
      most = bytes;
      name = std::string(kInside[i]) + entry->path().filename().string();
    }
  }
  if (most > 0) log.note("most of the disk went to " + name + ": " + std::to_string(most >> 20) + " MiB");
}

std::string message_for(const Job& job, const CommitRequest& request, bool succeeded) {
  const protocol::WorkItem& item = job.item;
  const protocol::PlannedMessage planned =
      item.goal->message.value_or(protocol::PlannedMessage{"", item.prompt, ""});
  if (succeeded && (!item.prompt.empty() || item.goal->message)) {
    const auto subjects =
        request.workspace.git()->text({"log", "--no-merges", "--max-count=30", "--format=%<(100,trunc)%s",
                                       request.workspace.start(), "--"});
    std::string message =
        commit_message({job.secrets.masked(planned.label), job.secrets.masked(request.summary),
                        subjects.ok() ? split_lines(*subjects) : std::vector<std::string>(),
                        job.secrets.masked(planned.title), job.secrets.masked(planned.requirements)});
    if (!message.empty()) return !item.goal->message ? message : message + std::string(kSquashMark);
  }
  return item.task + (succeeded ? ": work of " : ": unfinished work of ") + item.run;
}

void note_commit(const Commit& commit, const std::string& branch, LogSpool& log) {
  for (const std::string& text : commit.notes) log.note(text);
  for (std::size_t i = 0; i < commit.left_out.size() && i < kMaxNamedFiles; ++i)
    log.note("not committed: " + commit.left_out[i]);
  if (commit.left_out.size() > kMaxNamedFiles)
    log.note("and " + std::to_string(commit.left_out.size() - kMaxNamedFiles) + " more");
  if (!commit.id.empty())
    log.note(std::to_string(commit.changed_files) + " changed files committed on " + branch);
}

Error submodule_changed(const std::vector<std::string>& paths, const std::string& branch) {
  std::string names;
  for (std::size_t i = 0; i < paths.size() && i < kMaxNamedFiles; ++i)
    names += (i == 0 ? "" : ", ") + paths[i];
  return Error(
      Code::SubmoduleChanged,
      names + (paths.size() == 1 ? " lies" : " lie") +
          " in a submodule, whose files are no part of this repository; the work is kept on the branch " +
          branch);
}

// `after`: the tree of the work; empty: nothing has changed.
std::vector<Remark> remarks_on_work(const protocol::WorkItem& item, const CommitRequest& request,
                                    const std::string& before, const std::string& after) {
  if (item.verify.empty() && item.prompt.empty()) return {};  // a command may well have nothing to change
  if (after.empty()) return {{"nothing_changed", "no files were changed", {}}};
  std::vector<Remark> remarks;
  if (!item.prompt.empty() || request.check_is_protected)
    remarks = remarks_on_dependencies(*request.workspace.git(), before, after);
  if (item.goal) {
    if (auto added = remark_on_added_access(*request.workspace.git(), before, after))
      remarks.push_back(std::move(*added));
  }
  if (item.verify.empty() || request.check_is_protected) return remarks;
  const auto changes = changes_between(*request.workspace.git(), before, after);
  if (!changes.ok()) return remarks;
  const std::vector<ChangedFile> of_check = changes_of_check(*changes, item.verify);
  if (!of_check.empty()) remarks.push_back(remark_on_check(of_check));
  return remarks;
}

}  // namespace

CommitResponse commit_work(const Job& job, CommitRequest request) {
  CommitResponse response;
  Workspace& workspace = request.workspace;
  const Status clean = retry_on_full_disk(job, [&] { return keep_secrets_out(workspace, job.secrets); });
  if (request.succeeded) response.status = clean;
  if (!request.succeeded && !clean.ok()) job.log.note(clean.error().to_string());
  const bool succeeded = request.succeeded && clean.ok();
  if (request.over_disk) note_largest(workspace, job.log);
  const bool may_commit = clean.ok() || clean.error().code() == Code::SecretInWork;
  const bool is_in_output = succeeded && job.item.goal->role == protocol::GoalRole::kTests;
  if (workspace.request().mode == WorkspaceMode::kWrite && may_commit && !is_in_output) {
    const std::string before = workspace.start();
    const auto commit = retry_on_full_disk<Commit>(job, [&] {
      return job.host.workspaces.commit(workspace, message_for(job, request, succeeded),
                                        request.over_disk && !succeeded);
    });
    if (!commit.ok()) {
      if (succeeded) response.status = commit.error();
      job.log.note("the work could not be committed (" + commit.error().message() + "); it stays in " +
                   workspace.written()[0] + ", and a worker that starts there tries again");
      ::unlink(secret_mark(workspace).c_str());  // they are cut out
      job.host.workspaces.leave(std::move(workspace));
      return response;
    }
    note_commit(*commit, workspace.branch(), job.log);
    if (!commit->id.empty()) {
      response.branch = workspace.branch();
      response.commit = commit->id;
      response.changed_files = commit->changed_files;
    }
    if (succeeded && !commit->in_modules.empty()) {
      response.final = true;
      response.status = submodule_changed(commit->in_modules, workspace.branch());
    } else if (succeeded) {
      response.remarks = remarks_on_work(job.item, request, before, commit->id.empty() ? "" : commit->tree);
      for (Remark& remark : remarks_on_conflicts(*workspace.git(), follow_up_of(job.item),
                                                 commit->id.empty() ? before : commit->tree))
        response.remarks.push_back(std::move(remark));
    }
    const Git git = *workspace.git();
    remove_workspace(job, std::move(workspace), &*commit);
    if (commit->id.empty()) return response;
    const auto continued = retry_on_full_disk<std::string>(
        job, [&] { return continue_history(git, follow_up_of(job.item), before, response.branch, *commit); });
    if (continued.ok()) response.commit = *continued;
    if (!continued.ok() && succeeded) response.status = continued.error();
    return response;
  }
  remove_workspace(job, std::move(workspace));
  return response;
}

}  // namespace ez::agents
