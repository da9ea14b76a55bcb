#include "project/commit_tree.h"
#include <algorithm>
#include <set>
#include "base/split.h"
#include "git/workspace/git_lookup.h"
#include "git/workspace/object_cache.h"
#include "languages/text.h"
#include "orchestration/file/environment.h"

namespace ez::project {
namespace {

constexpr std::size_t kMaxTreeListingBytes = 64 * 1024 * 1024;

}  // namespace

std::string text_in_commit(const agents::Git& git, const std::string& commit, const std::string& path) {
  if (languages::contains(path, "\n")) return "";
  agents::GitCall call;
  call.arguments = {"cat-file", "--batch=%(objecttype)", "--follow-symlinks"};
  call.input = commit + ":" + path + "\n";
  constexpr std::string_view kOfFile = "blob\n";
  Result<std::string> read = agents::text_about_objects(git, call, {commit});
  if (!read.ok()) {  // of a very large file, its start
    const auto cut = git.run(call);
    if (cut.ok()) read = cut->out;
  }
  return read.ok() && read->starts_with(kOfFile) ? read->substr(kOfFile.size(), kMaxProjectFileBytes) : "";
}

Result<FileTree> commit_tree(const agents::Git& git, const std::string& name, TreeScope scope) {
  EZ_ASSIGN(const std::string head, name == "HEAD" ? git.commit_of(name) : std::string());
  const std::string& commit = head.empty() ? name : head;
  const auto list = [&](const std::vector<std::string>& folders) -> Result<std::vector<std::string>> {
    agents::GitCall call;
    call.arguments = {"ls-tree", "-z", "--full-tree", agents::tree_ish(git, commit)};
    if (!folders.front().empty()) {
      call.arguments = {"--literal-pathspecs", "ls-tree", "-z", "--full-tree", commit, "--"};
      call.arguments.insert(call.arguments.end(), folders.begin(), folders.end());
    }
    call.max_output_bytes = kMaxTreeListingBytes;
    EZ_ASSIGN(const std::string listing, agents::text_about_objects(git, call, {commit}));
    std::vector<std::string> paths;
    for (const std::string& line : split_ended(listing, '\0')) {  // "100644 blob <id>\t<path>"
      const std::string path = line.substr(line.find('\t') + 1);
      if (line.starts_with("040")) paths.push_back(path + "/");
      if (line.starts_with("100") || (scope.follows_links && line.starts_with("120"))) paths.push_back(path);
    }
    return paths;
  };
  EZ_ASSIGN(std::vector<std::string> listed, list_levels(scope.depth, list));
  return FileTree(std::move(listed),
                  [git, commit](const std::string& path) { return text_in_commit(git, commit, path); });
}

Result<FileTree> working_tree(const agents::Git& git) {
  if (git.top().empty()) return commit_tree(git, "HEAD");
  agents::GitCall call;
  call.arguments = {"ls-files", "-z", "-t", "--cached", "--others", "--exclude-standard"};
  call.git_dir = git.own_dir();
  call.work_tree = git.top();
  call.as_owner = true;
  call.max_output_bytes = kMaxTreeListingBytes;
  EZ_ASSIGN(const std::string listing, git.text(call));
  std::set<std::string_view> known;
  for (const std::string_view line :
       split_ended<std::string_view>(listing, '\0')) {  // "H <path>", untracked: "? <path>"
    const std::string_view path = line.substr(2);
    const bool is_private =
        line.starts_with('?') && (path.ends_with(".env") || languages::file_name(path).starts_with(".env"));
    if (!is_private) known.insert(path);
  }
  const FileTree all = folder_tree(git.top());
  std::vector<std::string> paths = all.files();
  std::erase_if(paths, [&](const std::string& path) { return !known.contains(path); });
  // Folders that folder_tree() does not enter.
  std::set<std::string_view> folders;
  for (const std::string_view path : known) {
    for (std::size_t end = path.find('/'); end != path.npos; end = path.find('/', end + 1))
      folders.insert(path.substr(0, end + 1));
  }
  for (const std::string_view folder : folders) {
    if (all.has(folder)) paths.emplace_back(folder);
  }
  return FileTree(std::move(paths), [all](const std::string& path) { return all.text(path); });
}

Result<std::string> environment_file_at(const agents::Git& git, const std::string& commit) {
  EZ_ASSIGN(const FileTree top, commit_tree(git, commit, {0, true}));
  return top.has(".ez/") ? text_in_commit(git, commit, std::string(orchestration::kEnvironmentFile)) : "";
}

}  // namespace ez::project
