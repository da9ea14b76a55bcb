#include "git/mirror/mirrors.h"

#include "git/mirror/bare.h"
#include "git/mirror/borrowing.h"
#include "git/mirror/joint.h"
#include "git/mirror/linked_transfer.h"
#include "git/mirror/mirror_check.h"
#include "git/mirror/mirror_replica.h"
#include "git/mirror/published_branch.h"
#include "git/workspace/git_start.h"

namespace ez::agents {
namespace {

using config::RepositorySource;

std::string folder_of_part(const std::string& data, const std::string& name_space, RepositorySource source) {
  source.name.clear();
  source.folder.clear();
  return config::repository_folder(data, name_space, std::vector{source});
}

struct AdvertisedRef {
  std::string name;    // full
  std::string id;      // empty: there is none
  std::string branch;  // empty: it is none
};

Result<AdvertisedRef> ask_for_ref(Upstream& upstream, const Git& git, const std::string& ref) {
  if (is_object_id(ref)) return AdvertisedRef{ref, ref, ""};
  if (ref.empty() || ref == "HEAD") {
    EZ_ASSIGN(RemoteRefs refs, upstream.list(git, {"HEAD"}));
    const std::string& branch = refs.default_branch;
    return AdvertisedRef{branch.empty() ? "HEAD" : "refs/heads/" + branch, refs.ids["HEAD"], branch};
  }
  EZ_TRY(git.check_branch_name(ref));
  if (ref.starts_with("refs/")) {
    EZ_ASSIGN(RemoteRefs refs, upstream.list(git, {"HEAD", ref}));
    return AdvertisedRef{ref, refs.ids[ref], ""};
  }
  const std::string branch = "refs/heads/" + ref, tag = "refs/tags/" + ref;
  EZ_ASSIGN(RemoteRefs refs, upstream.list(git, {branch, tag}));
  if (refs.ids.contains(branch)) return AdvertisedRef{branch, refs.ids[branch], ref};
  return AdvertisedRef{tag, refs.ids[tag], ""};
}

// One repository of a run that begins, brought up to date.
Result<RepositoryPart> prepare_part(const MirrorOptions& options, const Cancellation& stopping,
                                    const std::string& name_space, const RepositorySource& source,
                                    const std::string& ref) {
  if (!source.is_address()) {
    EZ_ASSIGN(const std::string start, check_start_point({source.location, ref, "", true}));
    EZ_ASSIGN(const Git own, Git::open(source.location));
    return RepositoryPart{source, own, start, start};
  }
  const std::string folder = folder_of_part(options.data, name_space, source);
  EZ_ASSIGN(Upstream upstream, Upstream::open(options, stopping, name_space, source));
  EZ_ASSIGN(Git git, Git::open_dir(folder));
  EZ_ASSIGN(const AdvertisedRef found, ask_for_ref(upstream, git, ref));
  std::string commit;
  // The work of an earlier run may be nowhere else.
  if (is_object_id(ref) || (found.id.empty() && !ref.empty())) {
    EZ_ASSIGN(commit, git.commit_of(is_object_id(ref) ? ref : "refs/heads/" + ref));
  }
  if (commit.empty() && !found.id.empty()) {
    EZ_ASSIGN(git, open_bare(folder, found.id));
    EZ_ASSIGN(commit, upstream.fetch(git, found.name, found.id, true));
  }
  if (commit.empty()) {
    return Error(Code::RepositoryInvalid,
                 source.location +
                     (ref.empty() ? " has no commit on a default branch" : " has no branch or tag " + ref),
                 "Push one there, or name another: ADDRESS#BRANCH. A commit is named by its whole id.");
  }
  if (!found.branch.empty()) {  // for tasks that compare with origin/main
    [[maybe_unused]] const auto best_effort =
        git.text({"update-ref", "refs/remotes/origin/" + found.branch, commit});
  }
  EZ_TRY(LinkedTransfer(options, stopping, name_space, git).fetch(source, commit, commit));
  return RepositoryPart{source, git, commit, commit};
}

// False: the branch holds other work, or is checked out, or another one is in its way.
Result<bool> fast_forward(const Git& git, const std::string& branch, const std::string& commit) {
  EZ_ASSIGN(const FileLock lock, lock_branches(git));
  EZ_ASSIGN(const std::string before, git.commit_of("refs/heads/" + branch));
  if (before == commit) return true;
  if (!before.empty()) {
    EZ_ASSIGN(const bool behind, git.is_ancestor(before, commit));
    EZ_ASSIGN(const std::string where, git.checked_out_at(branch, lock));
    if (!behind || !where.empty()) return false;
  }
  const auto moved = git.move_branch(branch, commit, before, "ez: work of a run", lock);
  return moved.ok() && *moved;
}

// Of the published commits that a remote branch has and the mirror's lacks.
struct NewestTwin {
  std::string twin;
  std::string original;  // empty: there is none
};

Result<NewestTwin> newest_twin(const Git& git, const std::string& theirs, const std::string& ours) {
  const std::string key(kTwinTrailer);
  EZ_ASSIGN(const std::string said,
            git.text({"log", "-1", "--topo-order", "--grep=^" + key + ": ",
                      "--format=%H%n%T%n%(trailers:valueonly,key=" + key + ")", theirs, "^" + ours, "--"}));
  const std::vector<std::string> lines = split_lines(said);
  if (lines.size() != 3 || !is_object_id(lines[2])) return NewestTwin();
  const auto tree = git.text({"rev-parse", "--verify", lines[2] + "^{tree}"});
  return tree.ok() && *tree == lines[1] ? NewestTwin{lines[0], lines[2]} : NewestTwin();
}

// Whether one side has all of the other when twins count as their originals; the branch is then that side.
Result<bool> follow_twins(const Git& git, const RemoteHead& there) {
  EZ_ASSIGN(const FileLock lock, lock_branches(git));
  EZ_ASSIGN(const std::string ours, git.commit_of("refs/heads/" + there.branch));
  if (ours.empty()) return false;
  EZ_ASSIGN(const NewestTwin newest, newest_twin(git, there.commit, ours));
  if (newest.twin == there.commit) return git.is_ancestor(newest.original, ours);
  if (newest.original != ours) return false;
  return git.move_branch(there.branch, there.commit, ours, "ez: as it is published", lock);
}

// The mirror's branch may be ahead, by work that has not been pushed.
Status follow_remote_branch(const RepositoryPart& part, const RemoteHead& there) {
  EZ_ASSIGN(const bool followed, fast_forward(part.git, there.branch, there.commit));
  if (followed) return {};
  const auto ahead = part.git.is_ancestor(there.commit, "refs/heads/" + there.branch);
  if (ahead.ok() && *ahead) return {};
  EZ_ASSIGN(const bool same_work, follow_twins(part.git, there));
  if (same_work) return {};
  return Error(Code::RepositoryInvalid,
               "the branch " + there.branch + " of " + part.source.location +
                   " and that of earlier runs have diverged",
               "Give the workflow another `branch`, or put the server's aside: git -C '" +
                   part.git.common_dir() + "' branch -m " + there.branch + " NEW-NAME.");
}

}  // namespace

Mirrors::Mirrors(MirrorOptions options)
    : options_(std::move(options)), keeper_(options_.data + "/mirrors", options_.limits) {
  repair_all_borrowing(options_.data + "/mirrors");
}

std::vector<std::string> Mirrors::folders_of(const RunRepository& run) const {
  std::vector<std::string> folders;
  const auto sources = config::parse_repository_sources(run.repository);
  if (!sources.ok()) return folders;
  for (const RepositorySource& source : *sources) {
    if (source.is_address()) folders.push_back(folder_of_part(options_.data, run.name_space, source));
  }
  if (config::is_joint(*sources))
    folders.push_back(config::repository_folder(options_.data, run.name_space, *sources));
  return folders;
}

Status Mirrors::restore(const RunRepository& run) const {
  if (!are_replicated()) return {};
  for (const std::string& folder : folders_of(run)) EZ_TRY(options_.replica->restore(folder));
  return {};
}

Status Mirrors::keep(const RunRepository& run) const {
  if (!are_replicated()) return {};
  for (const std::string& folder : folders_of(run))
    EZ_TRY(options_.replica->keep(folder, {}, MirrorScope::kAll));
  return {};
}

Status Mirrors::keep(const Git& git, const std::vector<std::string>& commits, MirrorScope scope) const {
  return are_replicated() ? options_.replica->keep(git.common_dir(), commits, scope) : Status();
}

Status Mirrors::synchronize() const { return are_replicated() ? options_.replica->synchronize() : Status(); }

Status Mirrors::forget(const std::string& folder) const {
  return are_replicated() ? options_.replica->forget(folder) : Status();
}

Result<std::string> Mirrors::join(const std::string& folder, const std::vector<RepositoryPart>& parts) const {
  EZ_ASSIGN(std::string start, join_parts(folder, parts));
  for (const RepositoryPart& part : parts) EZ_TRY(keep(part.git, {part.start}, MirrorScope::kAll));
  if (are_replicated()) EZ_TRY(options_.replica->keep(folder, {start}, MirrorScope::kAll));
  return start;
}

Status Mirrors::reach(const std::string& name_space, const std::string& address) const {
  EZ_ASSIGN(const RepositorySource source, config::parse_repository_source(address));
  EZ_TRY(options_.confine(source));
  EZ_ASSIGN(Upstream upstream, Upstream::open(options_, stopping_, name_space, source));
  EZ_ASSIGN(const Git git, Git::open_dir(folder_of_part(options_.data, name_space, source)));
  EZ_ASSIGN(const AdvertisedRef head, ask_for_ref(upstream, git, ""));
  if (!head.id.empty()) return {};
  return Error(Code::RepositoryInvalid, address + " has no commit on a default branch", "Push one there.");
}

Result<std::string> Mirrors::prepare(const RunRepository& run) const {
  EZ_TRY(keeper_.check_room());
  const auto held = keeper_.hold(folders_of(run));
  EZ_ASSIGN(const auto sources, config::parse_repository_sources(run.repository));
  std::vector<RepositoryPart> prepared;
  for (const RepositorySource& source : sources) EZ_TRY(options_.confine(source));
  EZ_TRY(restore(run));
  for (const RepositorySource& source : sources) {
    const bool by_base = source.ref.empty() || (sources.size() == 1 && is_object_id(run.origin.base));
    auto part =
        prepare_part(options_, stopping_, run.name_space, source, by_base ? run.origin.base : source.ref);
    if (!part.ok()) return source.name.empty() ? part.error() : part.error().in(source.name);
    prepared.push_back(std::move(*part));
  }
  const RepositoryPart& first = prepared.front();
  const std::string& branch = run.origin.branch;
  const bool is_named = !branch.empty() && run_of_branch(branch).empty();
  if (is_named) EZ_TRY(first.git.check_branch_name(branch));
  if (config::is_joint(sources))
    return join(config::repository_folder(options_.data, run.name_space, sources), prepared);
  if (is_named) {  // the run goes on from what stands there
    EZ_ASSIGN(const RemoteHead there, fetch(run.name_space, first.git, first.source, branch));
    EZ_ASSIGN(const bool begins_anew, renew_branch(run, first.git));
    if (!there.branch.empty() && !begins_anew) {
      EZ_TRY(LinkedTransfer(options_, stopping_, run.name_space, first.git)
                 .fetch(first.source, first.start, there.commit));
      EZ_TRY(follow_remote_branch(first, there));
    }
    EZ_TRY(check_start_point({first.git.common_dir(), first.start, branch, true}));
  }
  EZ_TRY(keep(first.git, {first.start}, MirrorScope::kAll));
  return first.start;
}

Result<std::string> Mirrors::start_of(const RunRepository& run) const {
  const auto held = keeper_.hold(folders_of(run));
  const RunOrigin& origin = run.origin;
  EZ_ASSIGN(const auto sources, config::parse_repository_sources(run.repository));
  for (const RepositorySource& source : sources) EZ_TRY(options_.confine(source));
  const std::string folder = config::repository_folder(options_.data, run.name_space, sources);
  if (!config::is_mirrored(run.repository)) {
    EZ_ASSIGN(const Git own, Git::open(folder));
    return run_start(own, {origin.run, "", "", origin.base, 0}, {});
  }
  EZ_TRY(restore(run));
  repair_borrowing(folder);  // it may have been brought here while the server ran
  EZ_ASSIGN(const Git git, Git::open_dir(folder));
  if (!origin.head.empty()) {
    EZ_ASSIGN(const std::string head, git.commit_of(origin.head));
    if (head.empty()) {
      return Error(Code::RepositoryInvalid, folder + " does not have what " + origin.run + " has merged",
                   "Bring back the folder mirrors of the server that began the run, or start the run anew.");
    }
    if (is_object_id(origin.base)) return origin.base;
  } else if (is_object_id(origin.base)) {
    EZ_ASSIGN(const std::string base, git.commit_of(origin.base));
    if (!base.empty() && (!config::is_joint(sources) || !joined_commits(git, base).empty())) return base;
  }
  // Schedules, triggers and parents start runs without a look at the repository.
  const std::string note = "ez-starts/" + origin.run + "-" + run_mark(origin);
  if (!is_object_id(read_git_file(git, note))) {
    EZ_ASSIGN(const std::string prepared, prepare(run));
    EZ_ASSIGN(const FileLock lock, lock_branches(git));
    if (!is_object_id(read_git_file(git, note))) EZ_TRY(write_git_file(git, note, prepared));
  }
  std::string start = read_git_file(git, note);
  if (!is_object_id(start)) return Error(Code::IoFailed, folder + "/" + note + " cannot be read");
  EZ_TRY(keep(git, {start}, MirrorScope::kAll));
  return start;
}

Status Mirrors::reach_base(const RunRepository& run) const {
  if (!is_object_id(run.origin.base)) return {};  // a name is looked up when the run begins
  const auto held = keeper_.hold(folders_of(run));
  EZ_ASSIGN(const auto sources, config::parse_repository_sources(run.repository));
  for (const RepositorySource& source : sources) EZ_TRY(options_.confine(source));
  const std::string folder = config::repository_folder(options_.data, run.name_space, sources);
  EZ_TRY(restore(run));
  repair_borrowing(folder);
  EZ_ASSIGN(const auto absent, absent_commits(folder, {run.origin.base}));
  if (absent.empty()) {
    EZ_TRY(keep(run));
    return are_replicated() ? options_.replica->keep(folder, {run.origin.base}, MirrorScope::kRefs)
                            : Status();
  }
  const Error lacking(Code::RepositoryInvalid, "the commit " + run.origin.base + " is not in " + folder);
  if (config::is_joint(sources)) return lacking;  // no host has its commits
  return prepare(run).ok() ? Status() : Status(lacking);
}

Result<std::vector<RepositoryPart>> Mirrors::parts(const RunRepository& run,
                                                   const std::string& commit) const {
  EZ_ASSIGN(const auto sources, config::parse_repository_sources(run.repository));
  if (!is_object_id(commit)) return Error(Code::RepositoryInvalid, run.origin.run + " names no commit");
  EZ_TRY(restore(run));
  std::vector<RepositoryPart> found;
  for (const RepositorySource& source : sources) {
    EZ_TRY(options_.confine(source));
    EZ_ASSIGN(const Git git, Git::open(folder_of_part(options_.data, run.name_space, source)));
    found.push_back({source, git, "", commit});
  }
  if (!config::is_joint(sources)) {
    EZ_ASSIGN(found.front().start, start_of(run));
    return found;
  }
  EZ_ASSIGN(const Git joint,
            Git::open_dir(config::repository_folder(options_.data, run.name_space, sources)));
  EZ_TRY(split_parts(joint, commit, found));
  return found;
}

Status Mirrors::show_parts(const RunRepository& run) const {
  EZ_ASSIGN(const auto sources, config::parse_repository_sources(run.repository));
  if (!config::is_joint(sources)) return {};
  EZ_TRY(restore(run));
  EZ_ASSIGN(const Git joint,
            Git::open_dir(config::repository_folder(options_.data, run.name_space, sources)));
  EZ_ASSIGN(const RunBranch branch, find_run_branch(joint, run.origin));
  EZ_ASSIGN(const auto all, parts(run, branch.head));
  std::string in_the_way;
  for (const RepositoryPart& part : all) {
    if (part.head == part.start) continue;
    EZ_ASSIGN(const bool shown, fast_forward(part.git, branch.name, part.head));
    if (shown) continue;
    const std::string other = "ez-" + run.origin.run + "-" + run_mark(run.origin);
    EZ_ASSIGN(const bool aside, fast_forward(part.git, other, part.head));
    in_the_way += "; in " + part.source.location + " the work is at " + (aside ? other : part.head);
  }
  for (const RepositoryPart& part : all) {
    if (part.head != part.start) EZ_TRY(keep(part.git, {part.head}, MirrorScope::kAll));
  }
  if (in_the_way.empty()) return {};
  return Error(Code::RepositoryInvalid, "the branch " + branch.name + " is not free" + in_the_way);
}

Result<std::string> Mirrors::offer(const RunRepository& run, const RepositoryPart& part,
                                   const std::string& foreign, const std::string& branch) const {
  if (part.source.is_address())
    EZ_TRY(LinkedTransfer(options_, stopping_, run.name_space, part.git)
               .fetch(part.source, part.start, foreign));
  EZ_ASSIGN(const auto sources, config::parse_repository_sources(run.repository));
  Git git = part.git;
  std::string commit = foreign;
  if (config::is_joint(sources)) {
    EZ_ASSIGN(git, Git::open_dir(config::repository_folder(options_.data, run.name_space, sources)));
    EZ_ASSIGN(commit,
              join_foreign(git, run.origin.head.empty() ? run.origin.base : run.origin.head, part, foreign));
  }
  EZ_ASSIGN(const FileLock lock, lock_branches(git));
  EZ_ASSIGN(const std::string before, git.commit_of("refs/heads/" + branch));
  EZ_TRY(git.move_branch(branch, commit, before, "ez: to be merged", lock));
  EZ_TRY(keep(run));
  return commit;
}

Status Mirrors::withdraw(const RunRepository& run, const std::string& branch) const {
  EZ_ASSIGN(const std::string folder,
            config::repository_folder(options_.data, run.name_space, run.repository));
  EZ_TRY(restore(run));
  EZ_ASSIGN(const Git git, Git::open(folder));
  EZ_ASSIGN(const FileLock lock, lock_branches(git));
  EZ_ASSIGN(const std::string where, git.checked_out_at(branch, lock));
  if (!where.empty()) return Error(Code::BranchCheckedOut, branch + " is checked out at " + where);
  EZ_ASSIGN(const std::string before, git.commit_of("refs/heads/" + branch));
  EZ_TRY(git.move_branch(branch, run.origin.head.empty() ? run.origin.base : run.origin.head, before,
                         "ez: settled at the forge", lock));
  return keep(git, {}, MirrorScope::kRefs);
}

Result<std::string> Mirrors::stage(const RunRepository& run, std::size_t index,
                                   const std::string& foreign) const {
  EZ_ASSIGN(auto all, parts(run, run.origin.head.empty() ? run.origin.base : run.origin.head));
  RepositoryPart& part = all.at(index);
  if (part.source.is_address())
    EZ_TRY(LinkedTransfer(options_, stopping_, run.name_space, part.git)
               .fetch(part.source, part.start, foreign));
  EZ_ASSIGN(const auto sources, config::parse_repository_sources(run.repository));
  EZ_TRY(keep(part.git, {foreign}, MirrorScope::kAll));
  if (!config::is_joint(sources)) return foreign;
  part.head = foreign;
  for (RepositoryPart& each : all) each.start = each.head;
  return join(config::repository_folder(options_.data, run.name_space, sources), all);
}

Result<bool> Mirrors::renew_branch(const RunRepository& run, const Git& git) const {
  const std::string& branch = run.origin.branch;
  const PublishedBranch note = published_branch(git, branch);
  if (note.number == 0 || !options_.has_ended) return false;
  EZ_ASSIGN(const bool ended, options_.has_ended(run.name_space, note.project, note.number));
  if (ended) {
    EZ_TRY(retire_branch(git, branch));
    return true;
  }
  EZ_ASSIGN(const RepositorySource remote, config::parse_repository_source(note.remote));
  const auto there = fetch(run.name_space, git, remote, branch);
  // The repository may have another name by now.
  if (there.ok() && !there->branch.empty()) EZ_TRY(adopt_remote_tip(git, branch, there->commit));
  return false;
}

Result<RemoteHead> Mirrors::fetch(const std::string& name_space, const Git& git,
                                  const RepositorySource& remote, const std::string& ref) const {
  if (are_replicated()) EZ_TRY(options_.replica->restore(git.common_dir()));
  EZ_ASSIGN(Upstream upstream, Upstream::open(options_, stopping_, name_space, remote));
  EZ_ASSIGN(const AdvertisedRef found, ask_for_ref(upstream, git, ref));
  if (found.id.empty()) return RemoteHead();
  EZ_ASSIGN(const std::string commit, upstream.fetch(git, found.name, found.id, false));
  EZ_TRY(keep(git, {}, MirrorScope::kRefs));
  return RemoteHead{found.branch, commit};
}

Result<bool> Mirrors::push(const std::string& name_space, const RepositoryPart& part,
                           const RepositorySource& remote, const std::string& branch,
                           const std::string& expected) const {
  EZ_TRY(part.git.check_branch_name(branch));
  if (!is_object_id(part.head)) return Error(Code::InvalidArgument, "there is no commit to push");
  EZ_TRY(keep(part.git, {part.head}, MirrorScope::kAll));
  EZ_ASSIGN(Upstream upstream, Upstream::open(options_, stopping_, name_space, remote));
  EZ_TRY(LinkedTransfer(options_, stopping_, name_space, part.git).push(remote, part.start, part.head));
  return upstream.push(part.git, part.head, branch, expected);
}

}  // namespace ez::agents
