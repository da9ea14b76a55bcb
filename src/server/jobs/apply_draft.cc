#include "jobs/apply_draft.h"

#include <array>
#include <set>

#include "checks/reading/tree_edits.h"
#include "git/workspace/git_changes.h"
#include "git/workspace/git_diff.h"

namespace ez::jobs {
namespace {

std::string draft_message(const agents::Git& git, const std::string& run) {
  return "Draft of " + run + " in " + git.own_dir();
}

// Those in which taking the draft back would change something. Where that conflicts in a commit, the person
// may have written their lines without the draft, so most of its lines have to be there.
Result<std::set<std::string>> files_with_draft(const agents::Git& git, const std::string& draft,
                                               const std::string& holder, bool is_committed) {
  EZ_ASSIGN(const agents::MergeProblem undone, agents::merge_three_way(git, {draft, holder, draft + "^"}));
  EZ_ASSIGN(const std::vector<agents::Change> changes, agents::diff_trees(git, holder, undone.tree));
  std::set<std::string> paths;
  for (const agents::Change& change : changes) paths.insert(change.path);
  for (const agents::MergeFile& file : undone.files) {
    std::array<std::string, 3> texts;  // of the draft, the holder and the base
    for (std::size_t i = 0; i < texts.size() && is_committed; ++i) {
      EZ_ASSIGN(texts[i], agents::checks::blob_text(git, file.sides[i].mode, file.sides[i].blob));
    }
    paths.insert(file.path);
    if (is_committed && !has_most_added_lines(texts[2], texts[0], texts[1])) paths.erase(file.path);
  }
  return paths;
}

// The files of the draft that the person has, edited or not.
struct HeldDraft {
  std::set<std::string> committed, uncommitted;
};

Result<HeldDraft> held_draft(const agents::Git& git, const std::string& draft, const std::string& head,
                             const std::string& files) {
  HeldDraft held;
  EZ_ASSIGN(held.committed, files_with_draft(git, draft, head, true));
  EZ_ASSIGN(const std::set<std::string> in_files, files_with_draft(git, draft, files, false));
  EZ_ASSIGN(const std::vector<agents::Change> edits, agents::diff_trees(git, head, files));
  for (const agents::Change& edit : edits) {
    if (in_files.contains(edit.path) && !held.committed.contains(edit.path))
      held.uncommitted.insert(edit.path);
  }
  return held;
}

Result<TreeChange> part_of_draft(const agents::Git& git, const std::string& draft,
                                 const std::set<std::string>& paths) {
  EZ_ASSIGN(const std::string base, git.commit_of(draft + "^"));
  EZ_ASSIGN(const std::vector<agents::Change> changes, agents::diff_trees(git, base, draft));
  std::string entries;
  for (const agents::Change& change : changes) {
    if (!paths.contains(change.path))
      entries += agents::checks::index_entry(draft, change.old_mode, change.old_blob, change.path);
  }
  EZ_ASSIGN(std::string part, agents::checks::edited_commit(git, draft, base, std::move(entries)));
  return TreeChange{base, std::move(part)};
}

}  // namespace

Result<Work> draft_work(const agents::Git& git, const std::string& run, const std::string& base,
                        const std::string& snapshot) {
  if (!agents::is_object_id(base) || !agents::is_object_id(snapshot))
    return Error(Code::WrongState, "the draft of " + run + " names no commits");
  EZ_ASSIGN(const std::string tree, agents::tree_of(git, snapshot));
  EZ_ASSIGN(const std::string head, agents::write_scratch_commit(git, tree, {base}, draft_message(git, run)));
  return Work{base, head, head};
}

Result<std::string> find_draft(const agents::Git& git, const Offer& offer) {
  if (offer.origin.empty()) return std::string();
  EZ_ASSIGN(const std::vector<ApplyRecord> records, list_applies(git));
  for (const ApplyRecord& record : records) {
    if (record.draft_of != offer.origin || record.head == offer.work.head) continue;
    EZ_ASSIGN(const std::string message, git.text({"log", "-1", "--format=%s", record.head, "--"}));
    if (message == draft_message(git, record.run)) return record.head;
  }
  return std::string();
}

Result<std::set<std::string>> uncommitted_draft_files(const agents::Git& git, const std::string& draft) {
  EZ_ASSIGN(const std::string head, git.commit_of("HEAD"));
  EZ_ASSIGN(const std::string files, agents::tree_with_changes(git, head));
  EZ_ASSIGN(HeldDraft held, held_draft(git, draft, head, files));
  return std::move(held.uncommitted);
}

Status refuse_other_drafts(const agents::Git& git, const Offer& offer) {
  if (offer.origin.empty()) return {};
  EZ_ASSIGN(const std::vector<ApplyRecord> records, list_applies(git));
  for (const ApplyRecord& record : records) {
    if (record.draft_of.empty() || record.draft_of == offer.origin) continue;
    EZ_ASSIGN(const std::set<std::string> held, uncommitted_draft_files(git, record.head));
    EZ_ASSIGN(const std::vector<agents::Change> changes,
              agents::diff_trees(git, offer.work.base, offer.work.tip));
    for (const agents::Change& change : changes) {
      if (held.contains(change.path))
        return Error(
            Code::WrongState, std::string(kDraftInTheWay) + record.name() + " is in your " + change.path,
            "Apply " + record.name() + " first, or take its draft out with `ez undo " + record.name() + "`.");
    }
  }
  return {};
}

Result<std::string> with_held_draft(const agents::Git& git, const std::string& base, const std::string& draft,
                                    const std::string& head, const std::string& files) {
  EZ_ASSIGN(HeldDraft held, held_draft(git, draft, head, files));
  held.committed.merge(held.uncommitted);
  EZ_ASSIGN(const TreeChange part, part_of_draft(git, draft, held.committed));
  return merge_preferring_ours(git, {part.from, base, part.to});
}

Result<std::string> without_draft(const agents::Git& git, const std::string& files, const TreeChange& draft) {
  EZ_ASSIGN(const agents::MergeProblem undone, agents::merge_three_way(git, {draft.to, files, draft.from}));
  std::string entries;
  for (const agents::MergeFile& file : undone.files)
    entries += agents::checks::index_entry(files, file.sides[1].mode, file.sides[1].blob, file.path);
  EZ_ASSIGN(const std::string rest,
            agents::checks::edited_commit(git, undone.tree, draft.from, std::move(entries)));
  return agents::tree_of(git, rest);
}

Status replace_draft(const agents::Git& git, const std::string& draft, CheckoutUpdate& update) {
  EZ_ASSIGN(const std::string files, agents::tree_with_changes(git, update.at.commit));
  EZ_ASSIGN(const HeldDraft held, held_draft(git, draft, update.at.commit, files));
  EZ_ASSIGN(const TreeChange part, part_of_draft(git, draft, held.uncommitted));
  update.drafts.push_back(part);
  if (update.commits.empty()) return {};  // it starts from their files already
  const std::string from = update.files ? update.files->from : update.from;
  EZ_ASSIGN(const MergedWork merged, merge_work(git, {part.from, from, part.to}));
  EZ_ASSIGN(std::string with_draft,
            agents::tree_with_conflicts(git, merged.tree, merged.conflicts, agents::ConflictsAre::kOurs));
  update.files = TreeChange{std::move(with_draft), update.to};
  return {};
}

}  // namespace ez::jobs
