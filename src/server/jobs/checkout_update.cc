#include "jobs/checkout_update.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>

#include "base/ascii.h"
#include "base/name_list.h"
#include "base/split.h"
#include "git/workspace/git_changes.h"
#include "git/workspace/git_diff.h"
#include "jobs/apply_draft.h"
#include "jobs/held_signals.h"
#include "jobs/hook_leavings.h"
#include "jobs/line_merge.h"
#include "jobs/own_git.h"
#include "jobs/own_index.h"
#include "jobs/work.h"
#include "sandbox/files.h"

namespace ez::jobs {
namespace {

constexpr int kMaxSwapTries = 3;  // when an editor saves meanwhile

// How the files that a change touches differ on the disk, now and with it.
struct FilePlan {
  std::string on_disk, tree;  // trees with the old and the new ones
  std::vector<agents::Change> changes;
  std::map<std::string, std::string> stamps;
};

// Files that a sparse checkout leaves out are absent, but not deleted.
Result<std::set<std::string>> sparse_paths(const agents::Git& git) {
  EZ_ASSIGN(const std::string listed, own_git(git.top(), {{"ls-files", "-t", "-z"}}));
  std::set<std::string> paths;
  for (const std::string_view entry : split_ended<std::string_view>(listed, '\0')) {
    if (entry.starts_with("S ")) paths.emplace(entry.substr(2));
  }
  return paths;
}

// `from`, with the files that the change touches as they are on the disk.
Result<std::string> read_touched_files(const agents::Git& git, const std::string& from,
                                       const std::vector<agents::Change>& touched, const std::string& index,
                                       FilePlan& plan) {
  std::string present, absent;
  std::optional<std::set<std::string>> sparse;
  for (const agents::Change& change : touched) {
    if (change.old_mode == agents::kModuleMode || change.new_mode == agents::kModuleMode) continue;
    const std::string folder = change.path.substr(0, change.path.rfind('/') + 1);
    const bool is_behind_link = !folder.empty() && agents::passes_link(git.top(), folder + ".");
    const std::string& stamp = plan.stamps[change.path] =
        is_behind_link ? "" : stamp_of(git.top() + "/" + change.path);
    if (!stamp.empty()) present += change.path + '\0';
    if (!stamp.empty() || change.old_mode.empty()) continue;
    if (!sparse) {
      EZ_ASSIGN(sparse, sparse_paths(git));
    }
    if (!sparse->contains(change.path)) absent += change.path + '\0';
  }
  const std::vector<std::string> whole{"core.sparseCheckout=false", "core.splitIndex=false"};
  EZ_TRY(own_git(git.top(), {{"read-tree", from}, index, "", false, whole}));
  if (!absent.empty())
    EZ_TRY(own_git(git.top(),
                   {{"update-index", "--force-remove", "-z", "--stdin"}, index, absent, false, whole}));
  if (!present.empty()) {
    EZ_TRY(own_git(git.top(),
                   {{"update-index", "--add", "--replace", "-z", "--stdin"}, index, present, false, whole}));
  }
  return tree_of_index(git, index);
}

Error uncommitted_conflict(std::string_view what, const MergedWork& merged) {
  return Error(
      Code::GitFailed,
      "your " + std::string(what) + " changes conflict with it in " + name_list(merged.conflicting_paths()),
      "Commit or stash them, and try again.");
}

Result<FilePlan> plan_files(const agents::Git& git, const CheckoutUpdate& update, const std::string& index) {
  FilePlan plan;
  const auto [from, to] = update.files.value_or(TreeChange{update.from, update.to});
  EZ_ASSIGN(const std::vector<agents::Change> touched, agents::diff_trees(git, from, to));
  EZ_ASSIGN(const std::string on_disk, read_touched_files(git, from, touched, index, plan));
  EZ_ASSIGN(const std::vector<agents::Change> unlike, agents::diff_trees(git, on_disk, to));
  std::set<std::string_view> added;
  for (const agents::Change& change : touched) {
    if (change.old_mode.empty()) added.insert(change.path);
  }
  std::vector<std::string> covered;
  for (const agents::Change& change : unlike) {
    if (!change.old_mode.empty() && added.contains(change.path)) covered.push_back(change.path);
  }
  if (!covered.empty()) {
    return Error(Code::RepositoryInvalid,
                 "it would overwrite your untracked or ignored files: " + name_list(covered),
                 "Commit them or move them away, and try again.");
  }
  EZ_ASSIGN(const MergedWork merged, merge_work(git, {from, on_disk, to}));
  if (!merged.conflicts.empty()) return uncommitted_conflict("uncommitted", merged);
  plan.on_disk = on_disk;
  plan.tree = merged.tree;
  EZ_ASSIGN(plan.changes, agents::diff_trees(git, on_disk, plan.tree));
  EZ_TRY(move_index(git, index, on_disk, plan.tree));
  std::erase_if(plan.changes,
                [&](const agents::Change& change) { return !plan.stamps.contains(change.path); });
  std::ranges::stable_partition(plan.changes, &std::string::empty, &agents::Change::new_mode);
  return plan;
}

// Who could not read a file cannot read its new version.
void keep_private(const std::string& old, const std::string& fresh) {
  namespace fs = std::filesystem;
  std::error_code failed;
  const fs::file_status before = fs::symlink_status(old, failed);
  if (!fs::is_regular_file(before) || !fs::is_regular_file(fs::symlink_status(fresh, failed))) return;
  for (const auto& [read, all] : {std::pair(fs::perms::group_read, fs::perms::group_all),
                                  std::pair(fs::perms::others_read, fs::perms::others_all)}) {
    if ((before.permissions() & read) == fs::perms::none)
      fs::permissions(fresh, all, fs::perm_options::remove, failed);
  }
}

// Writes the new files aside, through the person's filters.
Result<FileSwap> stage_files(const agents::Git& git, const FilePlan& plan, const std::string& index) {
  FileSwap swap{git.top(), stage_folder(git), {}};
  EZ_TRY(agents::make_folders(swap.stage + "/new"));
  EZ_TRY(agents::write_file(swap.stage + "/.gitignore", "*\n"));
  std::string paths;
  for (const agents::Change& change : plan.changes) {
    if (!change.new_mode.empty()) paths += change.path + '\0';
  }
  OwnGitCall write{{"checkout-index", "--prefix=" + swap.stage + "/new/", "-z", "--stdin"}, index, paths};
  // Git takes attributes from the index only where its working tree has none.
  if (std::ranges::any_of(plan.changes,
                          [](const auto& one) { return ("/" + one.path).ends_with("/.gitattributes"); }))
    write.arguments = {"--work-tree=" + swap.stage + "/new", "checkout-index", "-z", "--stdin"};
  if (!paths.empty()) EZ_TRY(own_git(git.top(), write));
  for (const agents::Change& change : plan.changes) {
    const std::string stamp = change.new_mode.empty() ? "" : stamp_of(swap.stage + "/new/" + change.path);
    if (stamp.empty() && !change.new_mode.empty())
      return Error(Code::GitFailed, "git has not written " + change.path);
    if (!stamp.empty()) keep_private(git.top() + "/" + change.path, swap.stage + "/new/" + change.path);
    swap.files.push_back({change.path, plan.stamps.at(change.path), stamp});
  }
  return swap;
}

class Update {
 public:
  Update(const agents::Git& git, const CheckoutUpdate& update) : git_(git), update_(update) {}

  Result<UpdatedCheckout> run() {
    EZ_TRY(agents::make_folders(folder_));
    if (!update_.commits.empty()) {
      EZ_TRY(lock_index(git_));
      EZ_ASSIGN(const Checkout now, checkout_of(git_));
      if (now != update_.at) return Error(Code::RepositoryBusy, "your branch has moved meanwhile");
      EZ_TRY(agents::copy_index_file(git_.own_dir() + "/index", next_index_));
      EZ_ASSIGN(staged_, tree_of_index(git_, next_index_));
      EZ_TRY(restage());
    }
    EZ_ASSIGN(const FilePlan plan, plan_files(git_, update_, folder_ + "/files"));
    EZ_ASSIGN(const FileSwap swap, stage_files(git_, plan, folder_ + "/files"));
    EZ_ASSIGN(std::vector<RecordChange> records, records_with_written(plan));
    const UpdateJournal journal{update_.at, std::ssize(update_.commits), plan.tree, swap,
                                update_.to, std::move(records)};
    EZ_TRY(write_journal(git_, journal));
    EZ_TRY(swap_files(swap));
    if (!update_.commits.empty()) EZ_TRY(commit_all(swap));
    return complete_update(git_, journal, commits_);
  }

 private:
  // What is staged stays staged.
  Status restage() {
    EZ_ASSIGN(MergedWork merged, merge_work(git_, {update_.from, staged_, update_.to}));
    // Staged lines right beside the work may be in the base of the files' change.
    if (!merged.conflicts.empty() && update_.files) {
      EZ_ASSIGN(merged, merge_work(git_, {update_.files->from, staged_, update_.files->to}));
    }
    // The apply may have joined its lines to staged ones.
    if (!merged.conflicts.empty() && !update_.records.empty() && update_.records[0].undoes)
      EZ_TRY(settle_by_line(git_, update_.at.commit, merged));
    if (!merged.conflicts.empty()) return uncommitted_conflict("staged", merged);
    return move_index_with_flags(git_, next_index_, std::exchange(staged_, merged.tree), merged.tree);
  }

  Result<std::vector<RecordChange>> records_with_written(const FilePlan& plan) const {
    std::vector<RecordChange> changes = update_.records;
    if (changes.empty() || changes[0].undoes) return changes;
    std::string own = plan.on_disk;
    for (const TreeChange& draft : update_.drafts) {
      EZ_ASSIGN(own, without_draft(git_, own, draft));
    }
    EZ_ASSIGN(std::string files, agents::write_scratch_commit(git_, own, {}, "Files before an apply"));
    for (RecordChange& change : changes) {
      std::string tree = plan.tree;
      if (&change != &changes.back()) {
        EZ_ASSIGN(const MergedWork merged, merge_work(git_, {update_.from, own, change.record.planned}));
        if (!merged.conflicts.empty()) return uncommitted_conflict("uncommitted", merged);
        tree = merged.tree;
      }
      EZ_ASSIGN(files, agents::write_scratch_commit(git_, tree, {files}, "Files after an apply"));
      change.record.written = files;
    }
    return changes;
  }

  // The files have the work of all commits from the start, and a hook may stage it too early.
  Status refuse_early_work(const std::string& planned, const std::string& made) const {
    EZ_ASSIGN(const std::vector<agents::Change> by_hooks, agents::diff_trees(git_, planned, made));
    EZ_ASSIGN(const std::vector<agents::Change> later, agents::diff_trees(git_, planned, update_.to));
    std::set<std::string_view> staged;
    for (const agents::Change& change : by_hooks) staged.insert(change.path);
    for (const agents::Change& change : later) {
      if (staged.contains(change.path))
        return Error(Code::GitFailed, "a hook has staged " + change.path + ", which a later commit changes");
    }
    return {};
  }

  Status commit_all(const FileSwap& swap) {
    (void)own_git(git_.top(), {{"update-index", "-q", "--refresh"}, next_index_});
    std::string planned = update_.from, made = update_.from;
    for (const PlannedCommit& commit : update_.commits) {
      if (!commits_.empty()) EZ_TRY(refuse_early_work(planned, made));
      // A hook may have formatted what the commit before brought.
      EZ_ASSIGN(const MergedWork next, merge_work(git_, {planned, made, commit.tree}));
      if (!next.conflicts.empty())
        return Error(Code::GitFailed, "a hook has changed " + name_list(next.conflicting_paths()));
      EZ_TRY(commit.existing.empty() ? make_commit(commit, next.tree, swap) : move_branch(commit.existing));
      EZ_ASSIGN(made, git_.commit_of("HEAD"));
      commits_.push_back(made);
      planned = commit.tree;
    }
    return {};
  }

  Status move_branch(const std::string& commit) {
    EZ_TRY(own_git(git_.top(), {{"update-ref", "-m", "ez apply", "HEAD", commit, update_.at.commit}}));
    return {};
  }

  Status make_commit(const PlannedCommit& commit, const std::string& tree, const FileSwap& swap) {
    OwnGitCall call{{"commit", "--quiet", update_.signoff ? "--signoff" : "--no-signoff", "--file=-"},
                    commit_index(git_),
                    commit.message + "\n",
                    update_.runs_hooks};
    call.is_interruptible = true;
    EZ_TRY(agents::copy_index_file(next_index_, call.index));
    EZ_TRY(move_index(git_, call.index, staged_, tree));
    if (update_.runs_hooks) EZ_TRY(keep_files_before_hooks(git_, swap, call.index, commit.tree));
    if (!own_git(git_.top(), {{"var", "GIT_COMMITTER_IDENT"}}).ok())
      call.settings = {"user.name=" + std::string(agents::kGitName),
                       "user.email=" + std::string(agents::kGitEmail)};
    if (!commit.merges.empty())
      EZ_TRY(agents::write_file(git_.own_dir() + "/MERGE_HEAD", commit.merges + "\n"));
    EZ_TRY(own_git(git_.top(), call));
    return {};
  }

  const agents::Git& git_;
  const CheckoutUpdate& update_;
  const std::string folder_ = journal_folder(git_);
  const std::string next_index_ = folder_ + "/index";
  std::string staged_;  // the tree of that
  std::vector<std::string> commits_;
};

}  // namespace

Result<UpdatedCheckout> update_checkout(const agents::Git& git, const CheckoutUpdate& update) {
  EZ_ASSIGN(const agents::FileLock lock, lock_updates(git));
  EZ_TRY(recover_update(git));
  const AbortOnDeath guard(update.program, git.top());
  const HeldSignals held;
  for (int tries = 1;; ++tries) {
    Result<UpdatedCheckout> updated = Update(git, update).run();
    if (updated.ok()) return updated;
    const Error& error = updated.error();
    const Result<Recovery> recovered = recover_update(git);
    if (!recovered.ok()) {
      return Error(error.code(), error.message() + "; and then " + recovered.error().message(),
                   "Once that is cured, `ez apply --abort` restores your files.");
    }
    if (recovered->completed) return *recovered->completed;
    HeldSignals::say_if_interrupted(
        join_texts({"Your branch and files are as they were.", recovered->kept}, " "));
    if (error.code() != Code::RepositoryBusy || !recovered->was_under_way || tries == kMaxSwapTries)
      return Error(error.code(), error.message(),
                   join_texts({recovered->kept, std::string(error.hint())}, " "));
  }
}

Status check_update(const agents::Git& git, const CheckoutUpdate& update) {
  const agents::TemporaryFolder folder("update");
  if (folder.path().empty()) return Error(Code::IoFailed, "there is no temporary folder");
  EZ_TRY(plan_files(git, update, folder.path() + "/index"));
  return {};
}

Result<std::string> recover_checkout(const agents::Git& git) {
  EZ_ASSIGN(const agents::FileLock lock, lock_updates(git));
  EZ_ASSIGN(const Recovery done, recover_update(git));
  if (!done.was_under_way) return std::string();
  if (done.completed) return std::string("An apply was cut short near its end, and is complete now.");
  return std::string(strip("An apply was cut short, and is taken back now. " + done.kept));
}

}  // namespace ez::jobs
