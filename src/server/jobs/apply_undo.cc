// `ez apply --undo`.
#include "base/name_list.h"
#include "jobs/apply.h"
#include "jobs/checkout_update.h"

namespace ez::jobs {

Result<std::string> undo_apply(const Applying& applying, const ApplyRecord& record) {
  EZ_ASSIGN(const agents::Git git, agents::Git::open(applying.repository));
  EZ_TRY(recover_checkout(git));
  CheckoutUpdate update{{}, record.id, record.before, {}};
  update.program = applying.program;
  EZ_ASSIGN(update.at, checkout_of(git));
  if (record.commit == record.before)
    return Error(Code::WrongState, "you have merged " + record.run + " yourself",
                 "`git revert` undoes that.");
  std::string done = "Your files are without " + record.run + " again.";
  if (!record.commit.empty()) {
    EZ_TRY(refuse_stopped_operation(git));
    EZ_ASSIGN(const MergedWork undone, merge_work(git, {record.id, update.at.commit, record.before}));
    if (!undone.conflicts.empty()) {
      return Error(Code::RepositoryInvalid,
                   "later commits have changed the lines of " + record.run + " in " +
                       name_list(undone.conflicting_paths()),
                   "`git revert " + record.commit.substr(0, 12) + "` lets you resolve that.");
    }
    EZ_ASSIGN(const std::string present, agents::tree_of(git, update.at.commit));
    if (undone.tree == present && update.at.ref != record.checkout)
      return Error(Code::WrongState, record.run + " was applied to " + record.checkout, "Undo it there.");
    EZ_ASSIGN(const std::string pushed,
              git.text({"for-each-ref", "--count=1", "--contains", record.commit, "refs/remotes"}));
    EZ_ASSIGN(const std::string subject, git.text({"log", "-1", "--format=%s", record.commit, "--"}));
    const bool removes = update.at.commit == record.commit && pushed.empty();
    update.from = update.at.commit;
    update.to = undone.tree;
    if (undone.tree != present)
      update.commits = {{undone.tree, "Revert \"" + subject + "\"", "", removes ? record.before : ""}};
    done = undone.tree == present ? "Your branch was without " + record.run + " already."
           : removes              ? "The commit of " + record.run + " is removed from your branch."
                                  : "A new commit reverts " + record.run + ".";
  }
  EZ_TRY(update_checkout(git, update));
  if (!record.branch.empty()) EZ_TRY(move_free_branch(git, record.branch, record.tip));
  EZ_TRY(forget_apply(git, record));
  return done;
}

}  // namespace ez::jobs
