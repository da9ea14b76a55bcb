// `ez apply --undo`. A hook may have put the person's own edits into the commit, so it reverses the change
// that ez made, and not that commit (ADR 286).
#include <algorithm>

#include "base/name_list.h"
#include "base/split.h"
#include "checks/reading/tree_edits.h"
#include "git/workspace/git_diff.h"
#include "jobs/apply.h"
#include "jobs/apply_draft.h"
#include "jobs/checkout_update.h"
#include "jobs/line_merge.h"
#include "jobs/sandboxed_hooks.h"

namespace ez::jobs {
namespace {

Result<std::vector<std::string>> differing_paths(const agents::Git& git, const TreeChange& trees) {
  EZ_ASSIGN(const std::vector<agents::Change> changes, agents::diff_trees(git, trees.from, trees.to));
  std::vector<std::string> paths;
  for (const agents::Change& change : changes) paths.push_back(change.path);
  return paths;
}

class ApplyUndo {
 public:
  ApplyUndo(const agents::Git& git, const ApplyRecord& record) : git_(git), record_(record) {}

  Result<std::string> run(const std::string& program) {
    EZ_ASSIGN(update_.at, checkout_of(git_));
    EZ_ASSIGN(planned_, reversal_of(record_.planned));
    EZ_ASSIGN(written_, reversal_of(record_.written));
    if (record_.commit.empty()) {
      update_.files = written_;
      said_.push_back("Your files are without " + record_.name() + " again.");
    } else {
      EZ_TRY(plan_commit());
    }
    EZ_ASSIGN(const std::optional<std::string> branch_at, branch_to_restore());
    update_.records = {{record_, true, branch_at}};
    update_.program = program;
    update_.runs_hooks = are_hooks_trusted(git_.top());
    EZ_ASSIGN(const UpdatedCheckout updated, update_checkout(git_, update_));
    keep_edited_draft();
    if (!rewritten_.empty())
      said_.push_back("Your hooks had rewritten its lines in " + name_list(rewritten_) + "; `git show " +
                      record_.commit.substr(0, 12) + "` has that version.");
    if (!updated.changed_by_hooks.empty())
      said_.push_back("Your hooks changed or staged " + name_list(updated.changed_by_hooks) +
                      ", and that is committed too.");
    if (!updated.recorded.ok()) {
      said_.push_back("It counts as applied until you undo it again: " + updated.recorded.error().message() +
                      ".");
    } else if (record_.tip != record_.head && !record_.source.empty()) {
      said_.push_back("Your commits on " + record_.source + " stay on that branch.");
    }
    return join_texts(said_, " ");
  }

 private:
  // The undo has taken effect, so a failure here only makes the next apply ask to move these files away.
  void keep_edited_draft() {
    if (record_.replaces.empty()) return;
    const auto held = uncommitted_draft_files(git_, record_.replaces);
    if (!held.ok() || held->empty()) return;
    (void)restore_draft_record(git_, record_);
    said_.push_back("Its draft stays in " + name_list(std::vector(held->begin(), held->end())) +
                    ", since you had edited it there.");
  }

  // Of the record's `planned` or `written`. For an older record, the work is merged again.
  Result<TreeChange> reversal_of(const std::string& commit) const {
    if (!commit.empty()) return TreeChange{commit, commit + "^"};
    if (record_.commit.empty()) return TreeChange{record_.id, record_.before};
    const Result<std::string> common = git_.text({"merge-base", record_.before, record_.tip});
    if (!common.ok() || *common == record_.tip)
      return Error(Code::RepositoryInvalid, "ez cannot tell which lines it wrote for " + record_.name(),
                   "`git revert " + record_.commit.substr(0, 12) + "` reverts the whole commit.");
    EZ_ASSIGN(const MergedWork merged, merge_work(git_, {*common, record_.before, record_.tip}));
    EZ_ASSIGN(std::string tree, merged.conflicts.empty()
                                    ? merged.tree
                                    : merge_preferring_ours(git_, {*common, record_.tip, record_.before}));
    return TreeChange{std::move(tree), record_.before};
  }

  // The commit without what ez wrote. Lines of ez that a hook has formatted become what the person had there.
  Result<std::string> rest_of_commit() {
    EZ_ASSIGN(const agents::MergeProblem merged,
              agents::merge_three_way(git_, {written_.from, written_.to, record_.id}));
    EZ_ASSIGN(const std::string tree,
              agents::tree_with_conflicts(git_, merged.tree, merged.files, agents::ConflictsAre::kOurs));
    EZ_ASSIGN(const std::vector<std::string> by_hooks, differing_paths(git_, {planned_.from, record_.id}));
    std::string entries;
    rewritten_.clear();
    for (const agents::MergeFile& file : merged.files) {
      EZ_ASSIGN(const std::string blob, blob_merged_by_line(git_, file));
      if (!blob.empty()) {
        entries += agents::checks::index_entry(tree, file.sides[1].mode, blob, file.path);
      } else if (std::ranges::count(by_hooks, file.path) > 0) {
        rewritten_.push_back(file.path);
      }
    }
    return agents::checks::edited_commit(git_, tree, record_.before, std::move(entries));
  }

  Result<std::string> head_with(const TreeChange& reversal) {
    EZ_ASSIGN(MergedWork undone, merge_work(git_, {reversal.from, update_.at.commit, reversal.to}));
    if (undone.conflicts.empty()) return undone.tree;
    EZ_ASSIGN(const std::string rest, rest_of_commit());
    EZ_ASSIGN(undone, merge_work(git_, {record_.id, update_.at.commit, rest}));
    if (undone.conflicts.empty()) return undone.tree;
    return Error(Code::RepositoryInvalid,
                 "later commits have changed the lines of " + record_.name() +
                     ", or those next to them, in " + name_list(undone.conflicting_paths()),
                 "Undo those first if they are jobs; otherwise `git revert " + record_.commit.substr(0, 12) +
                     "` lets you resolve that.");
  }

  Status plan_commit() {
    EZ_TRY(refuse_stopped_operation(git_));
    const std::string& head = update_.from = update_.at.commit;
    EZ_ASSIGN(const std::string pushed,
              git_.text({"for-each-ref", "--count=1", "--contains", record_.commit, "refs/remotes"}));
    const bool removes = head == record_.commit && pushed.empty();
    EZ_ASSIGN(update_.to, removes ? agents::tree_of(git_, record_.before) : head_with(planned_));
    EZ_ASSIGN(const std::string present, agents::tree_of(git_, head));
    if (update_.to == present) {
      if (update_.at.ref != record_.checkout)
        return Error(Code::WrongState, record_.name() + " was applied to " + record_.checkout,
                     "Undo it there.");
      said_.push_back("Your branch was without " + record_.name() + " already.");
      return {};
    }
    EZ_ASSIGN(const std::string subject, git_.text({"log", "-1", "--format=%s", record_.commit, "--"}));
    update_.commits = {{update_.to, "Revert \"" + subject + "\"", "", removes ? record_.before : ""}};
    said_.push_back(removes ? "The commit of " + record_.name() + " is removed from your branch."
                            : "A new commit reverts " + record_.name() + ".");
    EZ_ASSIGN(const std::string files, head_with(written_));
    update_.files = TreeChange{head, files};
    // Uncommitted lines right beside the work conflict with that, unless they are in the base of the merge.
    if (!check_update(git_, update_).ok()) update_.files = written_;
    EZ_ASSIGN(const std::vector<std::string> kept, differing_paths(git_, {update_.to, files}));
    if (!kept.empty())
      said_.push_back("Changes that ez did not write stay uncommitted in " + name_list(kept) + ".");
    return {};
  }

  // As RecordChange::branch_at. Without the record, only the run's branch holds the work.
  Result<std::optional<std::string>> branch_to_restore() const {
    constexpr std::chrono::seconds kLockWait{10};
    const std::string& branch = record_.source;
    const std::optional<std::string> stays;
    if (branch.empty()) return stays;
    EZ_ASSIGN(const std::string tip, git_.commit_of("refs/heads/" + branch));
    if (tip.empty()) return std::optional(tip);
    EZ_ASSIGN(const bool has_work, git_.is_ancestor(record_.tip, tip));
    if (record_.branch.empty() || (has_work && tip != record_.commit)) return stays;
    EZ_ASSIGN(const bool is_merged, git_.is_ancestor(tip, update_.at.commit));
    if (tip != record_.commit && !is_merged)
      return Error(Code::RepositoryInvalid, branch + " has new commits, which the undo would remove",
                   "Keep them with `git branch -m " + branch + " NAME`, and try again.");
    EZ_ASSIGN(const std::string folder, git_.checked_out_at(branch, kLockWait));
    if (!folder.empty() && !has_work)
      return Error(Code::RepositoryInvalid, branch + " is checked out in " + folder,
                   "Switch to another branch there, and try again.");
    return std::optional(tip);
  }

  const agents::Git& git_;
  const ApplyRecord& record_;
  TreeChange planned_, written_;  // both reversed
  CheckoutUpdate update_;
  std::vector<std::string> rewritten_;
  std::vector<std::string> said_;
};

}  // namespace

Result<std::string> undo_apply(const Applying& applying, const ApplyRecord& record) {
  EZ_ASSIGN(const agents::Git git, agents::Git::open(applying.repository));
  EZ_TRY(recover_checkout(git));
  if (record.commit == record.before)
    return Error(Code::WrongState, "you have merged " + record.name() + " yourself",
                 "`git revert` undoes that.");
  if (!record.draft_of.empty()) {
    EZ_ASSIGN(const std::set<std::string> held, uncommitted_draft_files(git, record.head));
    EZ_ASSIGN(const Checkout here, checkout_of(git));
    if (held.empty() && here.ref == record.checkout) {
      EZ_TRY(forget_apply(git, record));
      return "The draft of " + record.name() +
             " is no longer among your uncommitted changes, so nothing was changed.";
    }
  }
  return ApplyUndo(git, record).run(applying.program);
}

Result<UndoneApply> undo_latest_apply(const Applying& applying, const std::vector<std::string>& runs) {
  EZ_ASSIGN(const agents::Git git, agents::Git::open(applying.repository));
  EZ_ASSIGN(const std::string recovered, recover_checkout(git));
  // Which apply is the last one may just have changed.
  if (!recovered.empty() && runs.empty())
    return Error(Code::WrongState, "an apply or undo was under way",
                 recovered + " Check `ez jobs`, and try again.");
  EZ_ASSIGN(const std::vector<ApplyRecord> records, list_applies(git));
  EZ_ASSIGN(const Checkout here, checkout_of(git));
  const auto record = std::ranges::find_if(records, [&](const ApplyRecord& one) {
    return runs.empty() || std::ranges::count(runs, one.run) > 0 || std::ranges::count(runs, one.job) > 0;
  });
  if (record == records.end())
    return Error(Code::WrongState,
                 "ez has not applied " + (runs.empty() ? "anything" : runs[0]) + " in this repository");
  std::vector<std::string> later;
  for (auto one = records.begin(); one != record; ++one) {
    if (record->draft_of.empty() && std::ranges::count(later, one->name()) == 0 &&
        was_applied_at(git, here, *one))
      later.insert(later.begin(), one->name());
  }
  EZ_ASSIGN(std::string done, undo_apply(applying, *record));
  if (!later.empty())
    done += " What was applied later may need it, and is unchecked without it: " + name_list(later) + ".";
  return UndoneApply{record->run, record->name(), join_texts({recovered, done}, " "),
                     !record->draft_of.empty()};
}

}  // namespace ez::jobs
