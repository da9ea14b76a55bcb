#include "git/workspace/git_changes.h"

#include <unistd.h>

#include <filesystem>

#include "git/workspace/git.h"
#include "git/workspace/git_diff.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::string_view kSnapshotMessage = "Changes that were not committed when the run was started";

GitCall owners_call(const Git& git, std::vector<std::string> arguments) {
  GitCall call;
  call.as_owner = true;
  call.git_dir = git.own_dir();
  call.work_tree = git.top();
  call.arguments = std::move(arguments);
  call.max_output_bytes = 256 * 1024 * 1024;
  return call;
}

// Installed packages that .gitignore does not name are no change of the person's.
std::vector<std::string> unignored_packages(const Git& git) {
  const Result<std::string> listed = git.text(owners_call(
      git, {"ls-files", "-z", "--others", "--exclude-standard", "--directory", "--no-empty-directory"}));
  std::vector<std::string> folders = split_zero(listed.ok() ? *listed : "");
  std::erase_if(folders, [&](const std::string& path) {
    return !("/" + path).ends_with("/node_modules/") && !path.ends_with(".egg-info/") &&
           !("/" + path).ends_with("/__pycache__/") &&
           ::access((git.top() + "/" + path + "pyvenv.cfg").c_str(), F_OK) != 0;
  });
  folders.resize(std::min<std::size_t>(folders.size(), 500));
  return folders;
}

// Into the index of `call`. Another working tree of the same repository is no part of this one.
Status add_edits_of_modules(const Git& git, GitCall call, const std::vector<std::string>& except, int depth) {
  call.arguments = {"ls-files", "--stage", "-z"};
  EZ_ASSIGN(const std::string entries, git.text(call));
  for (const std::string& entry : split_zero(entries)) {  // "160000 <id> 0\t<path>"
    if (!entry.starts_with(kModuleMode)) continue;
    const std::string path = entry.substr(entry.find('\t') + 1), folder = git.top() + "/" + path;
    if (::access((folder + "/.git").c_str(), F_OK) != 0) continue;  // it is not checked out
    EZ_ASSIGN(const Git module, Git::open(folder));
    call.arguments = {"update-index", "--force-remove", "--", path};
    if (module.common_dir() != git.common_dir()) {
      EZ_ASSIGN(const std::string head, module.commit_of("HEAD"));
      EZ_ASSIGN(const std::string edited, commit_changes(folder, head, "", except, depth));
      call.arguments = {"update-index", "--cacheinfo", std::string(kModuleMode), edited, path};
    }
    EZ_TRY(git.text(call));
  }
  return {};
}

}  // namespace

Result<std::string> tree_with_changes(const Git& git, const std::string& head,
                                      const std::vector<std::string>& except, int module_depth) {
  // A copy of the index, which knows what is unchanged and what a sparse checkout leaves out.
  const TemporaryFolder place("changes");
  if (place.path().empty()) return Error(Code::IoFailed, "no place for a folder in /tmp");
  const std::string index = place.path() + "/index";
  EZ_TRY(copy_index_file(git.own_dir() + "/index", index));
  GitCall call = owners_call(git, {"add", "--all", "--", "."});
  for (const std::string& folder : unignored_packages(git))
    call.arguments.push_back(":(exclude,literal)" + folder);
  call.index_file = index;
  EZ_ASSIGN(std::string said, git.text(call));
  for (const std::string& file : except) {
    if (!file.starts_with(git.top() + "/")) continue;
    call.arguments = {"reset", "--quiet", head, "--", ":(top,literal)" + file.substr(git.top().size() + 1)};
    EZ_TRY(git.text(call));
  }
  if (module_depth > 0) EZ_TRY(add_edits_of_modules(git, call, except, module_depth - 1));
  call.arguments = {"write-tree"};
  return git.text(call);
}

Result<std::string> commit_changes(const std::string& path, const std::string& start,
                                   const std::string& branch, const std::vector<std::string>& except,
                                   int module_depth) {
  EZ_ASSIGN(const Git git, Git::open(path));
  EZ_ASSIGN(const std::string head, git.commit_of("HEAD"));
  if (head != start) {
    return Error(
        Code::InvalidArgument,
        "the run begins with " + start.substr(0, 12) + ", which is not what is checked out in " + path,
        "Commit the changes, or check out the workflow's `base` first.");
  }
  if (!branch.empty()) {
    EZ_ASSIGN(const std::string there, git.commit_of("refs/heads/" + branch));
    if (!there.empty()) {
      return Error(Code::InvalidArgument,
                   "the run goes on from the branch " + branch + ", which has no place for changes",
                   "Commit them there, or give the workflow another `branch`.");
    }
  }
  if (git.top().empty()) return head;
  EZ_ASSIGN(const std::string tree, tree_with_changes(git, head, except, module_depth));
  EZ_ASSIGN(const std::string before, git.text({"rev-parse", "--verify", head + "^{tree}"}));
  if (tree == before) return head;
  GitCall write;
  write.arguments = {"commit-tree", tree, "-p", head, "-F", "-"};
  write.input = std::string(kSnapshotMessage) + "\n";
  return git.text(write);
}

Result<bool> is_snapshot(const Git& git, const std::string& commit) {
  EZ_ASSIGN(const std::string made,
            git.text({"log", "-1", "--format=%ce %s", "--end-of-options", commit, "--"}));
  return made == std::string(kGitEmail) + " " + std::string(kSnapshotMessage);
}

Status copy_index_file(const std::string& from, const std::string& to) {
  namespace fs = std::filesystem;
  std::error_code failed;
  // Git distrusts what it knows of files that are as new as the index.
  const auto written = fs::last_write_time(from, failed);
  if (failed) return {};
  if (!fs::copy_file(from, to, fs::copy_options::overwrite_existing, failed))
    return system_error(Code::IoFailed, Code::DiskFull, "copy of " + from, failed.value());
  fs::last_write_time(to, written, failed);
  return {};
}

}  // namespace ez::agents
