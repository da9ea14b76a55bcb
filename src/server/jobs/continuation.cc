#include "jobs/continuation.h"

#include "git/workspace/git_changes.h"

namespace ez::jobs {
namespace {

Result<bool> has_merged_or_taken(const agents::Git& git, const Checkout& place, const Work& work) {
  if (work.tip.empty()) return false;
  EZ_ASSIGN(const bool is_merged, git.is_ancestor(work.tip, place.commit));
  return is_merged ? Result<bool>(true) : has_taken(git, place, work);
}

// With their uncommitted changes, where the job lives in those.
Result<std::string> commit_here(const agents::Git& git, const Checkout& here, const Work& work,
                                const std::optional<ApplyRecord>& record) {
  EZ_ASSIGN(const bool began_so, agents::is_snapshot(git, work.base));
  if (!(record ? record->commit.empty() : began_so)) return here.commit;
  return agents::commit_changes(git.top(), here.commit, "");
}

}  // namespace

Result<Continuation> continue_job(const agents::Git& git, const Work& work, const std::string& home) {
  Continuation out{work, work.base, work.base};
  EZ_ASSIGN(const auto record, find_apply(git, work.head));
  if (record && record->is_own())
    out.work.tip = record->tip;  // the run's branch has moved on to the person's commit
  EZ_ASSIGN(const Checkout here, checkout_of(git));
  const bool looks_at_work = here.commit.empty() || here.ref.starts_with("refs/heads/ez/") ||
                             (here.is_detached() && here.commit == work.tip);
  Checkout place{work.base, here.ref}, at_home{"", record && !home.empty() ? record->checkout : home};
  if (at_home.ref.starts_with("refs/heads/") && at_home.ref != here.ref) {
    EZ_ASSIGN(at_home.commit, git.commit_of(at_home.ref));
  }
  if (!looks_at_work) {
    EZ_ASSIGN(place.commit, commit_here(git, here, work, record));
    EZ_ASSIGN(out.is_taken, has_merged_or_taken(git, place, out.work));
  }
  if (!out.is_taken && !at_home.commit.empty()) {
    place = at_home;
    EZ_ASSIGN(out.is_taken, has_merged_or_taken(git, place, out.work));
  }
  out.onto = place.commit;
  // What was applied there and is gone was dropped on purpose.
  out.is_taken = out.is_taken || (record && was_applied_at(git, place, *record));
  if (out.is_taken) {
    out.from = out.work.tip;
    EZ_ASSIGN(out.left_out, files_lacking(git, place, out.work));
  } else if (!out.work.tip.empty()) {
    EZ_ASSIGN(out.from, base_of_rest(git, place, out.work));
  }
  return out;
}

Result<BroughtWork> bring_work(const agents::Git& git, const Continuation& continuation,
                               const std::string& tip) {
  const std::string& onto = continuation.onto;
  Work work = continuation.work;
  if (tip.empty() || tip == continuation.from) return BroughtWork{};
  if (onto == work.base && continuation.from == work.base) return BroughtWork{tip, {}, tip, ""};
  EZ_ASSIGN(const MergedWork merged, merge_work(git, {continuation.from, onto, tip}));
  EZ_ASSIGN(const std::string present, agents::tree_of(git, onto));
  work.tip = tip;
  EZ_ASSIGN(const std::string message, message_of_work(git, work));
  const auto commit_of = [&](const std::string& tree) {
    return tree == present ? std::string() : agents::write_commit(git, tree, {onto}, message);
  };
  BroughtWork out;
  if (merged.conflicts.empty()) {
    EZ_ASSIGN(out.commit, commit_of(merged.tree));
    out.clean = out.commit;
    return out;
  }
  EZ_ASSIGN(out.original, agents::write_commit(git, tip + "^{tree}", {work.base}, message));
  out.conflicts = merged.conflicting_paths();
  if (!agents::can_show_conflicts(merged.conflicts)) return out;
  using enum agents::ConflictsAre;
  EZ_ASSIGN(const std::string clean, agents::tree_with_conflicts(git, merged.tree, merged.conflicts, kOurs));
  EZ_ASSIGN(const std::string marked,
            agents::tree_with_conflicts(git, merged.tree, merged.conflicts, kMarked));
  // Even an empty one: it carries the message of the work.
  EZ_ASSIGN(out.clean, agents::write_commit(git, clean, {onto}, message));
  EZ_ASSIGN(out.commit, agents::write_commit(git, marked, {out.clean}, "Mark the conflicts"));
  return out;
}

}  // namespace ez::jobs
