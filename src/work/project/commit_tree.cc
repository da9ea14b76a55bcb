#include "project/commit_tree.h"
#include <algorithm>
#include "base/split.h"
#include "git/workspace/object_cache.h"
#include "languages/text.h"

namespace ez::project {
namespace {

constexpr std::size_t kMaxTreeListingBytes = 64 * 1024 * 1024;

std::string text_in_commit(const agents::Git& git, const std::string& commit, const std::string& path) {
  if (languages::contains(path, "\n")) return "";
  agents::GitCall call;
  call.arguments = {"cat-file", "--batch=%(objecttype)", "--follow-symlinks"};
  call.input = commit + ":" + path + "\n";
  constexpr std::string_view kOfFile = "blob\n";
  const auto read = git.run(call);
  if (!read.ok() || !read->out.starts_with(kOfFile)) return "";
  return read->out.substr(kOfFile.size(),
                          std::min(read->out.size() - kOfFile.size() - 1, kMaxProjectFileBytes));
}

}  // namespace

Result<FileTree> commit_tree(const agents::Git& git, const std::string& commit, TreeScope scope) {
  const auto list = [&](const std::vector<std::string>& folders) -> Result<std::vector<std::string>> {
    agents::GitCall call;
    call.arguments = {"ls-tree", "-z", "--full-tree", commit};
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

}  // namespace ez::project
