#include "jobs/checkout.h"

#include <unistd.h>

#include "base/ascii.h"
#include "base/name_list.h"
#include "base/split.h"

namespace ez::jobs {

Result<Checkout> checkout_of(const agents::Git& git) {
  EZ_ASSIGN(std::string commit, git.commit_of("HEAD"));
  agents::GitCall call;
  call.git_dir = git.own_dir();
  call.arguments = {"symbolic-ref", "--quiet", "HEAD"};
  EZ_ASSIGN(const agents::ProcessOutcome named, git.run(call));
  return Checkout{std::move(commit), named.exit_code == 0 ? std::string(strip(named.out)) : "HEAD"};
}

std::string_view stopped_operation(const agents::Git& git) {
  constexpr std::pair<const char*, std::string_view> kMarks[] = {{"/rebase-merge", "rebase"},
                                                                 {"/rebase-apply", "rebase"},
                                                                 {"/MERGE_HEAD", "merge"},
                                                                 {"/CHERRY_PICK_HEAD", "cherry-pick"},
                                                                 {"/REVERT_HEAD", "revert"}};
  for (const auto& [file, operation] : kMarks) {
    if (::access((git.own_dir() + file).c_str(), F_OK) == 0) return operation;
  }
  return "";
}

Result<std::vector<std::string>> conflicting_files(const agents::Git& git) {
  agents::GitCall call;
  call.git_dir = git.own_dir();
  call.work_tree = git.top();
  call.arguments = {"ls-files", "--unmerged", "-z"};
  EZ_ASSIGN(const std::string listed, git.text(call));
  std::vector<std::string> paths;
  for (const std::string& entry : split_ended(listed, '\0')) {
    std::string path = entry.substr(entry.find('\t') + 1);
    if (paths.empty() || paths.back() != path) paths.push_back(std::move(path));
  }
  return paths;
}

Status refuse_stopped_operation(const agents::Git& git) {
  const std::string operation(stopped_operation(git));
  if (!operation.empty()) {
    return Error(Code::RepositoryInvalid, "a " + operation + " is under way",
                 "End it first, with `git " + operation + " --continue` or `--abort`.");
  }
  EZ_ASSIGN(const std::vector<std::string> unmerged, conflicting_files(git));
  if (unmerged.empty()) return {};
  return Error(Code::RepositoryInvalid, "conflicts are not resolved in " + name_list(unmerged),
               "Resolve them, and `git add` those files.");
}

Status move_free_branch(const agents::Git& git, const std::string& branch, const std::string& from,
                        const std::string& to) {
  constexpr std::chrono::seconds kLockWait{10};
  EZ_ASSIGN(const agents::FileLock lock, git.lock_branches(kLockWait));
  EZ_ASSIGN(const std::string tip, git.commit_of("refs/heads/" + branch));
  EZ_ASSIGN(const std::string folder, git.checked_out_at(branch, lock));
  if (tip == from && folder.empty()) EZ_TRY(git.move_branch(branch, to, from, "ez apply", lock));
  return {};
}

}  // namespace ez::jobs
