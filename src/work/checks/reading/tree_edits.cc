#include "checks/reading/tree_edits.h"

#include "git/workspace/git_diff.h"
#include "git/workspace/object_cache.h"
#include "sandbox/files.h"

namespace ez::agents::checks {

Result<std::string> blob_text(const Git& git, const std::string& mode, const std::string& blob) {
  constexpr std::size_t kMaxReadBlob = 4 << 20;
  if (!is_file_mode(mode)) return std::string();
  if (auto text = read_blob(git, blob, kMaxReadBlob)) return std::move(*text);
  EZ_TRY(git.text({"cat-file", "-e", blob}));
  return blob;
}

Result<std::string> stored_blob(const Git& git, std::string text) {
  GitCall store;
  store.arguments = {"hash-object", "-w", "--stdin"};
  store.input = std::move(text);
  return git.text(store);
}

std::string index_entry(const std::string& commit, const std::string& mode, const std::string& blob,
                        const std::string& path) {
  return (mode.empty() ? "0 " + std::string(commit.size(), '0') : mode + " " + blob) + "\t" + path + '\0';
}

Result<std::string> edited_commit(const Git& git, const std::string& commit, const std::string& parent,
                                  std::string entries) {
  if (entries.empty()) return commit;
  const TemporaryFolder folder("check");
  if (folder.path().empty()) return Error(Code::IoFailed, "no temporary folder for the tree of a check");
  GitCall call;
  call.index_file = folder.path() + "/index";
  call.work_tree = folder.path();
  call.arguments = {"read-tree", commit};
  EZ_TRY(git.text(call));
  call.arguments = {"update-index", "-z", "--index-info"};
  call.input = std::move(entries);
  EZ_TRY(git.text(call));
  call.input.clear();
  call.arguments = {"write-tree"};
  EZ_ASSIGN(const std::string tree, git.text(call));
  return git.text({"commit-tree", tree, "-p", parent, "-m", "a tree for a check"});
}

}  // namespace ez::agents::checks
