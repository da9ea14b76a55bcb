#include "cli/do_apply.h"

#include <unistd.h>

#include <algorithm>
#include <cstdlib>

#include "base/ascii.h"
#include "base/name_list.h"
#include "base/split.h"
#include "cli/do_hook_files.h"
#include "cli/text.h"
#include "forge/settings.h"
#include "sandbox/process.h"
#include "security/crypto/private_file.h"

namespace ez::cli {
namespace {

constexpr std::chrono::minutes kHookPatience{30};  // a pre-commit hook may run the tests
constexpr int kMaxMergeChecks = 3;
constexpr std::size_t kMaxOwnGitBytes = 256 << 20;  // the names of all files

Result<std::string> own_git(const std::string& repository, const std::vector<std::string>& arguments,
                            const std::string& input = "") {
  const char* path = std::getenv("PATH");
  agents::ProcessSpec spec;
  spec.argv = {agents::find_program("git", path == nullptr ? "/usr/bin" : path)};
  spec.argv.insert(spec.argv.end(), arguments.begin(), arguments.end());
  for (char** variable = environ; *variable != nullptr; ++variable) spec.environment.emplace_back(*variable);
  spec.directory = repository;
  spec.input = input;
  spec.timeout = kHookPatience;
  spec.max_capture_bytes = kMaxOwnGitBytes;
  EZ_ASSIGN(agents::ProcessOutcome ended, agents::run_process(spec));
  if (ended.succeeded() && !ended.cut) return std::move(ended.out);
  return Error(Code::GitFailed,
               "git " + arguments[0] + ": " + clipped(printable(strip(ended.err + ended.out)), 600));
}

bool is_ancestor_in(const std::string& repository, const std::string& older, const std::string& newer) {
  return own_git(repository, {"merge-base", "--is-ancestor", older, newer}).ok();
}

// The person's commit now, if it continues the one at which the run began.
Result<std::string> continued_head(const Applying& began) {
  Applying now = began;
  EZ_TRY(prepare_applying(now));
  if (now.ref != began.ref)
    return Error(Code::RepositoryInvalid, "--apply: you have switched branches meanwhile");
  if (!is_ancestor_in(began.repository, began.commit, now.commit))
    return Error(Code::RepositoryInvalid,
                 "--apply: the commit on which the work is based has left your branch");
  return now.commit;
}

// The tree of the person's branch with the work, once it has passed the check.
Result<std::string> checked_merge_tree(const Applying& applying, const std::string& ref,
                                       const CommitCheck& check) {
  const std::string& repository = applying.repository;
  EZ_ASSIGN(std::string head, continued_head(applying));
  if (is_ancestor_in(repository, head, ref)) return own_git_line(repository, {"rev-parse", ref + "^{tree}"});
  for (int round = 0; round < kMaxMergeChecks; ++round) {
    auto tree = own_git_line(repository, {"merge-tree", "--write-tree", head, ref});
    if (!tree.ok())
      return Error(Code::RepositoryInvalid, "--apply: the work conflicts with your new commits");
    EZ_ASSIGN(const std::string merge,
              own_git_line(repository, {"commit-tree", "--no-gpg-sign", "-p", head, "-p", ref, "-m",
                                        "Merge " + ref + " to check it", *tree}));
    EZ_TRY(check(merge));
    EZ_ASSIGN(std::string now, continued_head(applying));
    if (now == head) return tree;
    head = std::move(now);
  }
  return Error(Code::RepositoryInvalid, "--apply: your branch has moved during each check");
}

// The person's git runs outside of the sandbox, and nobody has read the work yet.
Status refuse_hooks_of_work(const std::string& repository, const std::string& tree, bool commits) {
  const auto listed = [&](const std::vector<std::string>& arguments) -> Result<std::vector<std::string>> {
    EZ_ASSIGN(const std::string out, own_git(repository, arguments));
    return split_ended(out, '\0');
  };
  HookSetting setting;
  setting.top = repository;
  setting.commits = commits;
  EZ_ASSIGN(setting.hooks, own_git_line(repository, {"rev-parse", "--git-path", "hooks"}));
  EZ_ASSIGN(setting.config, listed({"config", "--null", "--list"}));
  EZ_ASSIGN(setting.tracked, listed({"ls-files", "-z"}));
  EZ_ASSIGN(const auto changed,
            listed({"diff-tree", "-r", "-z", "--name-only", "--no-renames", "HEAD", tree, "--"}));
  const std::vector<std::string> run = files_run_by_git(setting, changed);
  if (run.empty()) return {};
  return Error(Code::RepositoryInvalid,
               "--apply: the work changes what your git hooks or filters may run outside the sandbox. Read "
               "it first: " +
                   clipped(printable(name_list(run)), 600));
}

// The messages of the work, oldest first, without the trailers that name run and task.
Result<std::string> squashed_message(const std::string& repository, const std::string& branch) {
  EZ_ASSIGN(const std::string all,
            own_git(repository, {"log", "--no-merges", "--no-show-signature", "--reverse", "--format=%B",
                                 "HEAD.." + branch, "--"}));
  std::string message;
  for (const std::string& line : split_between(all, '\n')) {
    if (!line.starts_with("Ez-")) message += line + "\n";
  }
  return message;
}

}  // namespace

Result<std::string> own_git_line(const std::string& repository, const std::vector<std::string>& arguments) {
  EZ_ASSIGN(const std::string out, own_git(repository, arguments));
  return std::string(strip(out));
}

Status prepare_applying(Applying& applying) {
  const std::string& repository = applying.repository;
  if (!own_git(repository, {"diff", "--cached", "--quiet"}).ok() ||
      own_git(repository, {"rev-parse", "--quiet", "--verify", "MERGE_HEAD"}).ok()) {
    return Error(Code::RepositoryInvalid, "--apply: changes are staged, or a merge is under way",
                 "Commit them first, or take them back.");
  }
  if (applying.squash && !own_git(repository, {"var", "GIT_COMMITTER_IDENT"}).ok()) {
    return Error(Code::RepositoryInvalid, "--squash: git does not know who commits",
                 "Set user.name and user.email with `git config`.");
  }
  EZ_ASSIGN(applying.commit, own_git_line(repository, {"rev-parse", "HEAD"}));
  EZ_ASSIGN(applying.ref, own_git_line(repository, {"rev-parse", "--symbolic-full-name", "HEAD"}));
  return {};
}

Status apply_branch(const Applying& applying, const std::string& branch, const CommitCheck& check) {
  const std::string& repository = applying.repository;
  const std::string ref = "refs/heads/" + branch;
  std::string message;  // of the commit that is still to be made
  const auto merge = [&]() -> Status {
    EZ_ASSIGN(const std::string checked, checked_merge_tree(applying, ref, check));
    const bool forward = !applying.squash && is_ancestor_in(repository, "HEAD", ref);
    EZ_ASSIGN(const std::string present, own_git_line(repository, {"rev-parse", "HEAD^{tree}"}));
    if (!forward && present == checked) return {};
    EZ_TRY(refuse_hooks_of_work(repository, checked, !forward));
    if (applying.squash) {
      EZ_ASSIGN(message, squashed_message(repository, ref));
    } else if (!forward) {
      message = "Merge branch '" + branch + "'\n";
    }
    EZ_TRY(own_git(repository, {"merge", forward ? "--ff-only" : "--ff", "--no-commit", "--no-autostash",
                                applying.squash ? "--squash" : "--no-squash", ref}));
    EZ_ASSIGN(const std::string staged, own_git_line(repository, {"write-tree"}));
    if (forward || staged == checked) return {};
    EZ_TRY(own_git(repository, {"reset", "--quiet", "--merge"}));
    return Error(Code::RepositoryInvalid,
                 "--apply: your git merges into other files than those that were checked");
  };
  if (const Status merged = merge(); !merged.ok())
    return Error(merged.error().code(), merged.error().message(),
                 "Nothing was applied; `git merge " + branch + "` takes it over.");
  if (message.empty()) return {};
  const auto made =
      own_git(repository, {"commit", "--quiet", applying.signoff ? "--signoff" : "--no-signoff", "--file=-"},
              message);
  return made.ok()
             ? Status()
             : Error(Code::GitFailed, made.error().message(), "The work is staged; `git commit` commits it.");
}

Status prepare_pull_request(const std::string& repository, const std::string& data) {
  const auto origin = own_git_line(repository, {"config", "--get", "remote.origin.url"});
  if (!origin.ok()) {
    return Error(Code::ForgeUnknown, "--pr: this repository has no remote named origin",
                 "Add it with `git remote add origin ADDRESS`, or leave --pr out.");
  }
  if (data.empty()) return {};
  const std::string file = data + "/forges.yaml";
  EZ_ASSIGN(const auto forges, forge::load_forges(security::is_absent(file) ? "" : file, true));
  const auto has_origin = [&](const auto& one) { return !forge::repository_on(one, *origin).empty(); };
  if (std::ranges::any_of(forges, has_origin)) return {};
  // What stands before an @ may be a password.
  return Error(
      Code::ForgeUnknown,
      "--pr: no forge is set up for " + clipped(printable(origin->substr(origin->rfind('@') + 1)), 200),
      "Export GH_TOKEN (`gh auth token` prints one), GITLAB_TOKEN or CODEBERG_TOKEN, run `ez forge add URL`, "
      "or name the forge in " +
          file + ".");
}

}  // namespace ez::cli
