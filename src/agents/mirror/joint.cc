#include "agents/mirror/joint.h"

#include <fcntl.h>
#include <fnmatch.h>
#include <unistd.h>

#include <algorithm>
#include <optional>

#include "agents/mirror/bare.h"
#include "agents/sandbox/files.h"
#include "agents/workspace/git_diff.h"
#include "agents/workspace/linked_content.h"
#include "agents/workspace/spool.h"

namespace ez::agents {
namespace {

constexpr std::string_view kJoinedTrailer = "Ez-Joined: ";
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

Result<std::string> dated_commit(const Git& git, const std::string& tree, const std::string& parent,
                                 const std::string& date, std::string message) {
  GitCall call;
  call.arguments = {"commit-tree", tree, "-F", "-"};
  if (!parent.empty()) call.arguments.insert(call.arguments.end(), {"-p", parent});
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

// What the joint repository needs of the parts besides their trees.
Status borrow_from(const Git& joint, const std::vector<RepositoryPart>& parts) {
  const auto known = split_lines(read_git_file(joint, "objects/info/alternates"));
  std::set<std::string> stores(known.begin(), known.end());
  std::erase_if(stores, [](const std::string& store) { return ::access(store.c_str(), F_OK) != 0; });
  std::string ignored, attributes;
  for (const RepositoryPart& part : parts) {
    stores.insert(part.git.common_dir() + "/objects");
    if (!part.source.is_address()) stores.merge(module_stores(part.git, part.start));
    ignored +=
        inherited_patterns(read_git_file(part.git, "info/exclude"), part.source.folder, part.source.name);
    ignored += patterns_above(part, ".gitignore");
    attributes += patterns_above(part, ".gitattributes");
    if (::access(large_files_folder(part.git).c_str(), F_OK) != 0) continue;
    EZ_TRY(make_folders(large_files_folder(joint)));
    EZ_ASSIGN(const LinkedContent linked, find_linked(part.git, "", part.start + ":" + part.source.folder));
    EZ_TRY(share_large(part.git, joint, linked.large));
  }
  EZ_TRY(write_git_file(joint, "info/exclude", ignored));
  EZ_TRY(write_git_file(joint, "info/attributes", attributes));
  return write_git_file(joint, "objects/info/alternates", join_lines({stores.begin(), stores.end()}));
}

// What a commit of the joint repository makes of `head` of one part.
Result<std::string> split_commit(const Git& joint, const std::string& commit,
                                 const orchestration::RepositorySource& source, const std::string& head) {
  EZ_ASSIGN(const std::string inner, tree_at(joint, commit, source.name));
  EZ_ASSIGN(const std::string before, tree_at(joint, commit + "^", source.name));
  if (inner == before) return head;
  EZ_ASSIGN(std::string tree, graft_tree(joint, head, source.folder, inner));
  if (tree.empty()) {
    EZ_ASSIGN(tree, make_tree(joint, ""));
  }
  EZ_ASSIGN(const std::string said, joint.text({"log", "-1", "--date=raw", "--format=%cd%n%B", commit}));
  const std::size_t end = said.find('\n');
  return dated_commit(joint, tree, head, said.substr(0, end), said.substr(end + 1));
}

Status hand_over(const Git& joint, const RepositoryPart& part, const std::string& known) {
  EZ_ASSIGN(const std::string there, part.git.commit_of(part.head));
  if (!there.empty()) return {};
  EZ_ASSIGN(const std::string older, part.git.commit_of(known));
  const std::vector<std::string> revisions{part.head, "^" + (older.empty() ? part.start : older)};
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
  return dated_commit(joint, tree, "", kJoinedDate, message);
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
    for (auto each = newer.rbegin(); each != newer.rend(); ++each) {
      EZ_ASSIGN(part.head, split_commit(joint, *each, part.source, part.head));
    }
    EZ_TRY(hand_over(joint, part, known[i]));
    heads.push_back(part.head);
  }
  return newer.empty() ? Status() : write_git_file(joint, "ez-parts/" + newer.front(), join_lines(heads));
}

}  // namespace ez::agents
