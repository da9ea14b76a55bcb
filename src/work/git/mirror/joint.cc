#include "git/mirror/joint.h"

#include <fcntl.h>
#include <fnmatch.h>
#include <unistd.h>

#include <algorithm>
#include <optional>

#include "git/mirror/bare.h"
#include "git/mirror/borrowing.h"
#include "git/workspace/git_diff.h"
#include "git/workspace/linked_content.h"
#include "git/workspace/spool.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::string_view kJoinedTrailer = "Ez-Joined: ";
// Of commits that stand for a foreign one, and have "NAME:COMMIT" as their body. No task chooses its
// committer.
constexpr const char* kForeignCommitter = "ez-joint@localhost";
constexpr const char* kJoinedDate = "@946684800 +0000";  // any, as long as it is always the same

// What is left of a pattern with a slash below that folder; nothing: it matches nothing there.
std::optional<std::string> pattern_below(std::string pattern, std::string folder) {
  if (pattern.starts_with('/')) pattern.erase(0, 1);
  while (!folder.empty() && !pattern.starts_with("**")) {
    const std::size_t slash = pattern.find('/'), end = std::min(folder.find('/'), folder.size());
    if (slash == std::string::npos ||
        ::fnmatch(pattern.substr(0, slash).c_str(), folder.substr(0, end).c_str(), 0) != 0)
      return std::nullopt;
    pattern.erase(0, slash + 1);
    folder.erase(0, end + 1);
  }
  if (pattern.empty()) return std::nullopt;
  return pattern;
}

// Of the files of that name in the folders above the part's.
std::string patterns_above(const RepositoryPart& part, const std::string& file) {
  const std::string& folder = part.source.folder;
  std::string patterns;
  for (std::size_t at = 0; at < folder.size(); at = std::min(folder.find('/', at), folder.size()) + 1) {
    const auto text = part.git.text({"cat-file", "blob", part.start + ":" + folder.substr(0, at) + file});
    if (text.ok()) patterns += inherited_patterns(*text, folder.substr(at), part.source.name);
  }
  return patterns;
}

// Empty: there is no folder.
Result<std::string> tree_at(const Git& git, const std::string& commit, const std::string& folder) {
  GitCall call;
  call.arguments = {"cat-file", "--batch-check=%(objecttype) %(objectname)"};
  call.input = commit + ":" + folder + "\n";
  EZ_ASSIGN(const std::string said, git.text(call));
  return said.starts_with("tree ") ? said.substr(5) : std::string();
}

std::string folder_entry(const std::string& name, const std::string& tree) {
  return "040000 tree " + tree + "\t" + name + '\0';
}

Result<std::string> make_tree(const Git& git, std::string entries) {
  GitCall call;
  call.arguments = {"mktree", "-z"};
  call.input = std::move(entries);
  return git.text(call);
}

// `outer` with `inner` at `folder`. Here an empty id is a tree with nothing in it.
Result<std::string> graft_tree(const Git& git, const std::string& outer, const std::string& folder,
                               const std::string& inner) {
  if (folder.empty()) return inner;
  const std::string name = folder.substr(0, folder.find('/'));
  std::string entries, below;
  if (!outer.empty()) {
    EZ_ASSIGN(const std::string listed, git.text({"ls-tree", "-z", outer}));
    for (const std::string& entry : split_zero(listed)) {
      if (entry.substr(entry.find('\t') + 1) != name) entries += entry + '\0';
    }
    EZ_ASSIGN(below, tree_at(git, outer, name));
  }
  EZ_ASSIGN(below, graft_tree(git, below, folder.substr(std::min(name.size() + 1, folder.size())), inner));
  if (!below.empty()) entries += folder_entry(name, below);
  return entries.empty() ? Result<std::string>(entries) : make_tree(git, entries);
}

Result<std::string> dated_commit(const Git& git, const std::string& tree,
                                 const std::vector<std::string>& parents, const std::string& date,
                                 std::string message) {
  GitCall call;
  call.arguments = {"commit-tree", tree, "-F", "-"};
  for (const std::string& parent : parents) call.arguments.insert(call.arguments.end(), {"-p", parent});
  call.environment = {"GIT_AUTHOR_DATE=" + date, "GIT_COMMITTER_DATE=" + date};
  call.input = std::move(message);
  return git.text(call);
}

Status share_large(const Git& from, const Git& to, const std::set<std::string>& ids) {
  for (const std::string& id : ids) {
    if (has_large_file(to, id) || !has_large_file(from, id)) continue;
    const std::string source = large_file_path(from, id), target = large_file_path(to, id);
    EZ_TRY(make_folders(target.substr(0, target.rfind('/'))));
    if (::link(source.c_str(), target.c_str()) == 0) continue;
    const UniqueFd file(::open(source.c_str(), O_RDONLY | O_CLOEXEC));
    EZ_TRY(keep_large_file(to, id, file.get()));
  }
  return {};
}

// Those of a commit of the part, and of its submodules.
Status borrow_large(const Git& joint, const RepositoryPart& part, const std::string& commit) {
  if (part.source.is_address() && !keeps_large_files(part.git)) return {};
  const std::string& folder = part.source.folder;
  std::vector<KeptModule> holders = kept_modules(part.git, commit);
  std::erase_if(
      holders, [&](const KeptModule& one) { return !folder.empty() && !one.path.starts_with(folder + "/"); });
  holders.push_back({part.git, folder, commit + ":" + folder});
  for (const KeptModule& holder : holders) {
    if (!keeps_large_files(holder.git)) continue;
    EZ_TRY(make_folders(large_files_folder(joint)));
    EZ_ASSIGN(const LinkedContent linked, find_linked(holder.git, "", holder.commit));
    EZ_TRY(share_large(holder.git, joint, linked.large));
  }
  return {};
}

// What the joint repository needs of the parts besides their trees.
Status borrow_from(const Git& joint, const std::vector<RepositoryPart>& parts) {
  const auto known = borrowing_lines(joint.common_dir());
  std::set<std::string> stores(known.begin(), known.end());
  std::erase_if(stores, [&joint](const std::string& line) {
    return ::access(borrowed_store(joint.common_dir(), line).c_str(), F_OK) != 0;
  });
  std::string ignored, attributes;
  for (const RepositoryPart& part : parts) {
    stores.insert(borrowing_line(part.git.common_dir() + "/objects"));
    if (!part.source.is_address()) stores.merge(module_stores(part.git, part.start));
    ignored +=
        inherited_patterns(read_git_file(part.git, "info/exclude"), part.source.folder, part.source.name);
    ignored += patterns_above(part, ".gitignore");
    attributes += patterns_above(part, ".gitattributes");
    EZ_TRY(borrow_large(joint, part, part.start));
  }
  EZ_TRY(write_git_file(joint, "info/exclude", ignored));
  EZ_TRY(write_git_file(joint, "info/attributes", attributes));
  return write_git_file(joint, "objects/info/alternates", join_lines({stores.begin(), stores.end()}));
}

// The commit of that repository which a merge of the joint one has brought in; empty: none.
Result<std::string> foreign_commit(const Git& joint, const std::string& merge, const std::string& name) {
  EZ_ASSIGN(const std::string bodies,
            joint.text({"log", "--format=%b", std::string("--committer=<") + kForeignCommitter + ">",
                        merge + "^.." + merge, "--"}));
  for (const std::string& line : split_lines(bodies)) {
    if (line.starts_with(name + ":") && is_object_id(line.substr(name.size() + 1)))
      return line.substr(name.size() + 1);
  }
  return std::string();
}

// A tree that has the merge of part.head and `foreign` outside the part's folder.
Result<std::string> merge_around(const Git& joint, const RepositoryPart& part, const std::string& foreign) {
  if (foreign.empty() || part.source.folder.empty()) return part.head;
  GitCall call;
  call.arguments = {"merge-tree", "--write-tree", "--name-only", "--no-messages", "-z", part.head, foreign};
  call.environment = {"GIT_SHALLOW_FILE=" + part.git.common_dir() + "/shallow"};
  EZ_ASSIGN(const ProcessOutcome merged, joint.run(call));
  const std::vector<std::string> said = split_zero(merged.out);  // the tree, then what conflicts
  if (merged.cut || said.empty() || !is_object_id(said.front()))
    return Error(Code::GitFailed, "git merge-tree: " + merged.err);
  for (std::size_t i = 1; i < said.size(); ++i) {
    if (!said[i].empty() && !said[i].starts_with(part.source.folder + "/"))
      return Error(Code::PullRequestStuck, foreign + " conflicts outside the run's folder, in " + said[i]);
  }
  return said.front();
}

// The newest commit up to `head` that has `tree` at `name`; empty: none.
Result<std::string> commit_with_tree(const Git& joint, const std::string& head, const std::string& name,
                                     const std::string& tree) {
  EZ_ASSIGN(const std::string listed, joint.text({"rev-list", head, "--"}));
  GitCall call;
  call.arguments = {"cat-file", "--batch-check=%(objectname) %(rest)"};
  for (const std::string& commit : split_lines(listed))
    call.input += commit + ":" + name + " " + commit + "\n";
  EZ_ASSIGN(const std::string trees, joint.text(call));
  for (const std::string& line : split_lines(trees)) {
    if (line.starts_with(tree + " ")) return line.substr(tree.size() + 1);
  }
  return std::string();
}

// What a commit of the joint repository makes of part.head.
Result<std::string> split_commit(const Git& joint, const std::string& commit, const RepositoryPart& part,
                                 const std::string& foreign) {
  EZ_ASSIGN(const std::string inner, tree_at(joint, commit, part.source.name));
  EZ_ASSIGN(const std::string before, tree_at(joint, commit + "^", part.source.name));
  if (inner == before && foreign.empty()) return part.head;
  std::vector<std::string> parents{part.head};
  if (!foreign.empty()) parents.push_back(foreign);
  EZ_ASSIGN(const std::string outer, merge_around(joint, part, foreign));
  EZ_ASSIGN(std::string tree, graft_tree(joint, outer, part.source.folder, inner));
  if (tree.empty()) {
    EZ_ASSIGN(tree, make_tree(joint, ""));
  }
  EZ_ASSIGN(const std::string said, joint.text({"log", "-1", "--date=raw", "--format=%cd%n%B", commit}));
  const std::size_t end = said.find('\n');
  return dated_commit(joint, tree, parents, said.substr(0, end), said.substr(end + 1));
}

Status hand_over(const Git& joint, const RepositoryPart& part, const std::string& known,
                 const std::vector<std::string>& foreign) {
  EZ_ASSIGN(const std::string there, part.git.commit_of(part.head));
  if (!there.empty()) return {};
  EZ_ASSIGN(const std::string older, part.git.commit_of(known));
  std::vector<std::string> revisions{part.head, "^" + (older.empty() ? part.start : older)};
  for (const std::string& commit : foreign) revisions.push_back("^" + commit);
  EZ_ASSIGN(const auto large, find_new_large(joint, revisions));
  EZ_TRY(share_large(joint, part.git, large));
  EZ_ASSIGN(const UniqueFd pack, open_spool(joint.common_dir()));
  EZ_TRY(write_pack(joint, revisions, false, pack.get()));
  if (!part.source.is_address()) return read_pack(part.git, pack.get());
  EZ_ASSIGN(const FileLock lock, lock_transfers(part.git));
  return read_pack(part.git, pack.get());
}

}  // namespace

std::string inherited_patterns(std::string_view text, const std::string& folder, const std::string& name) {
  std::string out;
  for (std::string line : split_lines(text)) {
    if (line.ends_with('\r')) line.pop_back();
    if (line.empty() || line[0] == '#' || line[0] == ' ') continue;
    const bool negated = line[0] == '!';
    if (negated) line.erase(0, 1);
    const std::size_t end = std::min(line.find_first_of(" \t"), line.size());
    const std::string pattern = line.substr(0, end);
    const bool anchored = pattern.find('/') < pattern.size() - 1;
    const auto below = anchored ? pattern_below(pattern, folder) : "**/" + pattern;
    if (below)
      out += (negated ? "!/" : "/") + (name.empty() ? "" : name + "/") + *below + line.substr(end) + "\n";
  }
  return out;
}

Result<std::string> join_parts(const std::string& folder, const std::vector<RepositoryPart>& parts) {
  std::string tree, entries, message = "Start of the work\n\n";
  for (const RepositoryPart& part : parts) {
    if (part.start.size() != parts[0].start.size()) {
      return Error(Code::RepositoryInvalid, "one repository names its objects by SHA-1, another by SHA-256",
                   "Give each a run of its own.");
    }
    EZ_ASSIGN(tree, tree_at(part.git, part.start, part.source.folder));
    if (tree.empty()) {
      return Error(Code::RepositoryInvalid, part.source.location + " has no folder " + part.source.folder,
                   "Name a folder of that branch behind the colon.");
    }
    if (!part.source.name.empty()) entries += folder_entry(part.source.name, tree);
    message += std::string(kJoinedTrailer) + part.start + "\n";
  }
  EZ_ASSIGN(const Git joint, open_bare(folder, tree));
  EZ_ASSIGN(const FileLock lock, lock_transfers(joint));
  EZ_TRY(borrow_from(joint, parts));
  if (!entries.empty()) {
    EZ_ASSIGN(tree, make_tree(joint, entries));
  }
  return dated_commit(joint, tree, {}, kJoinedDate, message);
}

Result<std::string> join_foreign(const Git& joint, const std::string& head, const RepositoryPart& part,
                                 const std::string& foreign) {
  const config::RepositorySource& source = part.source;
  EZ_ASSIGN(const std::string theirs, tree_at(part.git, foreign, source.folder));
  if (theirs.empty()) return Error(Code::PullRequestStuck, foreign + " has no folder " + source.folder);
  EZ_TRY(merge_around(joint, part, foreign));
  // Its parent becomes the base of the merge, so it has to hold what both sides began with.
  EZ_ASSIGN(const std::string base, part.git.text({"merge-base", part.head, foreign}));
  EZ_ASSIGN(const std::string common, tree_at(part.git, base, source.folder));
  EZ_ASSIGN(const std::string parent, commit_with_tree(joint, head, source.name, common));
  if (parent.empty())
    return Error(Code::PullRequestStuck, foreign + " has to be merged by hand: it branches off at " + base +
                                             ", whose files the run never had");
  EZ_TRY(borrow_large(joint, part, foreign));
  EZ_ASSIGN(const std::string tree, graft_tree(joint, parent, source.name, theirs));
  GitCall call;
  call.arguments = {
      "commit-tree", tree, "-p", parent, "-m", "What others committed", "-m", source.name + ":" + foreign};
  call.environment = {std::string("GIT_COMMITTER_EMAIL=") + kForeignCommitter};
  return joint.text(call);
}

std::vector<std::string> joined_commits(const Git& joint, const std::string& commit) {
  std::vector<std::string> commits;
  const auto message = joint.text({"log", "--first-parent", "--max-parents=0", "--format=%B", commit, "--"});
  if (!message.ok()) return commits;
  for (const std::string& line : split_lines(*message)) {
    if (line.starts_with(kJoinedTrailer) && is_object_id(line.substr(kJoinedTrailer.size())))
      commits.push_back(line.substr(kJoinedTrailer.size()));
  }
  return commits;
}

Status split_parts(const Git& joint, const std::string& commit, std::vector<RepositoryPart>& parts) {
  const std::vector<std::string> starts = joined_commits(joint, commit);
  if (starts.size() != parts.size())
    return Error(Code::RepositoryInvalid, commit + " is no commit of " + joint.common_dir());
  EZ_ASSIGN(const FileLock lock, lock_transfers(joint));
  EZ_ASSIGN(const std::string listed, joint.text({"rev-list", "--first-parent", "--min-parents=1", commit}));
  // What an earlier call found is noted, so that each merge of a long run costs the same.
  std::vector<std::string> known = starts, newer;
  for (const std::string& each : split_lines(listed)) {
    const auto noted = split_lines(read_git_file(joint, "ez-parts/" + each));
    if (noted.size() == parts.size()) {
      known = noted;
      break;
    }
    newer.push_back(each);
  }
  std::vector<std::string> heads;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    RepositoryPart& part = parts[i];
    part.start = starts[i];
    part.head = known[i];
    std::vector<std::string> taken;
    for (auto each = newer.rbegin(); each != newer.rend(); ++each) {
      EZ_ASSIGN(const std::string foreign, foreign_commit(joint, *each, part.source.name));
      if (!foreign.empty()) taken.push_back(foreign);
      EZ_ASSIGN(part.head, split_commit(joint, *each, part, foreign));
    }
    EZ_TRY(hand_over(joint, part, known[i], taken));
    heads.push_back(part.head);
  }
  return newer.empty() ? Status() : write_git_file(joint, "ez-parts/" + newer.front(), join_lines(heads));
}

}  // namespace ez::agents
