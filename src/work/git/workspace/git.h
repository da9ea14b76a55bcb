// The git command over a repository that its owner, and over working trees that an agent, may have filled
// with anything.
//
// Rules, each against a known way to run code through git: the environment is ours alone (no GIT_*, no user
// or system configuration); hooks are off; filters, merge drivers, diff commands, fsmonitor, signing and
// helpers that the repository's own configuration names are overridden by harmless ones (merge drivers become
// git's own text merge); replace refs are ignored; no transport may be used; the git directory is always
// named explicitly, so a .git inside a working tree is never believed.
//
// Settings of the repository that are a matter of the machine where it was cloned, or of its owner's taste
// (line ends, executable bits, letter case, links, sparse checkouts, colours, how merges show conflicts), are
// set for each call to what a run on Linux needs. What belongs to the content (.gitattributes, .gitignore)
// holds.
//
// Threads: a Git is immutable; any thread. Objects and refs are synced before a command counts as done.
#pragma once

#include <chrono>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"
#include "git/workspace/file_lock.h"
#include "sandbox/process.h"

namespace ez::agents {

struct GitCall {
  std::vector<std::string> arguments;  // after `git`
  std::string git_dir;                 // empty: the common directory
  std::string work_tree;               // empty: none
  std::string index_file;              // empty: git's own choice
  std::string excludes;                // a file of more patterns like those of .gitignore; empty: none
  PlaceDoor place;                     // where the working tree is seen; closed: everywhere
  std::string input;
  std::size_t max_output_bytes = 8 * 1024 * 1024;
  std::chrono::milliseconds timeout{600'000};
  // For calls that write references or worktree records. Killed halfway, git leaves locks that stop every
  // later git; so when ez dies, such a call goes on to its end, and holds the repository's lock until then.
  const FileLock* lock = nullptr;
  // Looks at a person's own working tree: with that person's settings, as their git would, but without hooks.
  bool as_owner = false;
  std::vector<std::string> environment;  // NAME=value, over ours
  int input_fd = -1;                     // read in place of `input`; stays the caller's
  int output_fd = -1;                    // gets the output, however long; likewise
};

class Git {
 public:
  // Looks a repository up by the path of its working tree, a folder in it, or its git directory.
  // REPOSITORY_INVALID, with the way out: no repository, not owned by this user (and not listed in the user's
  // safe.directory), of a form that this git does not know, or no git.
  [[nodiscard]] static Result<Git> open(const std::string& repository);

  // The same for a git directory that a repository of this user has inside of its own: a submodule's.
  [[nodiscard]] static Result<Git> open_dir(const std::string& git_dir);

  // The directory that all working trees of the repository share, absolute.
  [[nodiscard]] const std::string& common_dir() const { return common_dir_; }
  // The git directory of the working tree by which it was opened: it has that tree's HEAD.
  [[nodiscard]] const std::string& own_dir() const { return own_dir_; }
  // The top of that working tree; empty for a bare repository.
  [[nodiscard]] const std::string& top() const { return top_; }
  // What the repository's own configuration says under a name in small letters, of those in git.cc:
  // kKnownSettings; empty: nothing.
  [[nodiscard]] std::string setting(std::string_view name) const;
  // Some objects may be left at another repository (`git clone --filter=…`).
  [[nodiscard]] bool is_partial() const { return partial_; }
  // A worker's copy of a server's repository (agents/remote/cache.h): the branches of runs are not in it.
  [[nodiscard]] bool is_cache() const { return !setting("ez.cache").empty(); }

  // A call that meets the lock file of a git that was killed removes it and is repeated (git_locks.h).
  // Any exit status; errors only when git could not run to its end: GIT_FAILED, TASK_CANCELLED.
  [[nodiscard]] Result<ProcessOutcome> run(const GitCall& call, const Cancellation* cancel = nullptr) const;
  // Its output without the last line end; GIT_FAILED (command and what git said) on any exit status but 0.
  [[nodiscard]] Result<std::string> text(const GitCall& call, const Cancellation* cancel = nullptr) const;
  [[nodiscard]] Result<std::string> text(std::initializer_list<std::string> arguments) const;

  // The commit that a name stands for, HEAD being that of own_dir(); empty when there is none.
  [[nodiscard]] Result<std::string> commit_of(const std::string& name) const;
  // The same for what a person names to begin with: empty is HEAD, and a branch comes before a tag of its
  // name.
  [[nodiscard]] Result<std::string> start_of(const std::string& base) const;
  [[nodiscard]] Result<bool> is_ancestor(const std::string& older, const std::string& newer) const;
  // The repository's lock, under which ez writes references and records of worktrees. REPOSITORY_BUSY.
  [[nodiscard]] Result<FileLock> lock_branches(std::chrono::milliseconds wait) const {
    return FileLock::acquire_revocable(common_dir_ + "/ez.lock", wait);
  }
  // Compare-and-swap of refs/heads/<branch>. An empty `before` means that it must not exist, an empty `after`
  // deletes it. False when it was not at `before`. GIT_FAILED otherwise (for example a branch a/b where a
  // exists). The caller holds the repository's lock.
  [[nodiscard]] Result<bool> move_branch(const std::string& branch, const std::string& after,
                                         const std::string& before, const std::string& reason,
                                         const FileLock& lock) const;
  // Where a branch is checked out; empty when nowhere. Git looks at the records of all worktrees and gives up
  // at one that is being made. Ours are made under the repository's lock, which the first of these takes only
  // when it has met such a record, and waits for at most so long (REPOSITORY_BUSY); the caller of the second
  // holds it.
  [[nodiscard]] Result<std::string> checked_out_at(const std::string& branch,
                                                   std::chrono::milliseconds wait) const;
  [[nodiscard]] Result<std::string> checked_out_at(const std::string& branch, const FileLock& lock) const;
  // INVALID_ARGUMENT when git would not take it as the name of a branch.
  [[nodiscard]] Status check_branch_name(const std::string& branch) const;

 private:
  Git() = default;
  [[nodiscard]] static Result<Git> find(const std::string& repository);
  // Of all on the disk that open() has depended on; empty: that cannot be told.
  [[nodiscard]] std::string stamp_for(const std::string& repository) const;
  [[nodiscard]] Result<ProcessOutcome> run_once(const GitCall& call, const Cancellation* cancel) const;
  [[nodiscard]] Status read_settings();
  void take_setting(const std::string& key, const std::string& value);
  std::string program_;
  std::string common_dir_;
  std::string own_dir_;
  std::string top_;
  bool partial_ = false;
  bool has_includes_ = false;  // in its configuration
  std::string stamp_;          // from before that was read
  std::map<std::string, std::string, std::less<>> settings_;
  std::vector<std::pair<std::string, std::string>> overrides_;  // configuration
};

// Whether that is the full id of an object.
[[nodiscard]] bool is_object_id(std::string_view text);

// A commit of ez itself, as author and committer.
inline constexpr std::string_view kGitName = "Ez Aigent";
inline constexpr std::string_view kGitEmail = "ez@localhost";

}  // namespace ez::agents
