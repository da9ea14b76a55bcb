#include "checks/plan/commit_files.h"

#include "git/workspace/git_diff.h"
#include "git/workspace/object_cache.h"

namespace ez::agents::checks {

Result<std::vector<std::string>> paths_in_commit(const Git& git, const std::string& commit,
                                                 const std::vector<std::string>& only) {
  GitCall call;
  call.arguments = {"--literal-pathspecs", "ls-tree", "-rz", "--name-only", "--full-tree", commit, "--"};
  call.arguments.insert(call.arguments.end(), only.begin(), only.end());
  call.max_output_bytes = 256 << 20;
  EZ_ASSIGN(const std::string listed, text_about_objects(git, call, {commit}));
  return split_zero(listed);
}

Result<languages::FileTree> files_in_commit(const Git& git, const std::string& commit,
                                            const std::vector<std::string>& only) {
  EZ_ASSIGN(std::vector<std::string> paths, paths_in_commit(git, commit, only));
  return languages::FileTree(std::move(paths), [git, commit](const std::string& path) {
    GitCall call;
    call.arguments = {"cat-file", "blob", commit + ":" + path};
    call.max_output_bytes = 1 << 20;
    const Result<std::string> text = text_about_objects(git, call, {commit});
    return text.ok() ? *text : "";
  });
}

}  // namespace ez::agents::checks
