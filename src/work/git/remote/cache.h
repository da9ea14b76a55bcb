// A worker's copy of a repository of its server, as one item uses it.
//
// It has no branch of any run: each item is told the tip by the server, so nobody begins with a merge that
// the server has not taken. The branches of a task are here while it works, and until the server has them.
// Threads: that of the item; any number of items share a folder. Errors: those of bare.h and of the server.
#pragma once

#include <map>

#include "git/remote/repository_client.h"
#include "git/workspace/git.h"

namespace ez::agents {

class RepositoryCache {
 public:
  // With all that the lease needs. `folder`: without the ending, which tells the form of ids. `base`: as the
  // item has it. The client outlives it.
  [[nodiscard]] static Result<RepositoryCache> open(const std::string& folder, const std::string& base,
                                                    const RepositoryClient& server);
  // Removes the caches in `root` that nobody has used for a month.
  static void sweep(const std::string& root);

  [[nodiscard]] const Git& git() const { return git_; }
  [[nodiscard]] const protocol::RepositoryState& state() const { return state_; }

  // Gives the server what is new on the task's branches, and removes them here.
  [[nodiscard]] Status give_branches() const;
  // Moves the run's branch at the server. False: somebody else has moved it since open().
  [[nodiscard]] Result<bool> give_merge(const std::string& head) const;

 private:
  RepositoryCache(Git git, protocol::RepositoryState state, const RepositoryClient& server)
      : git_(std::move(git)), state_(std::move(state)), server_(server) {}
  [[nodiscard]] Status fill() const;
  [[nodiscard]] Status fetch_commits() const;
  // False: the server lacks some of it.
  [[nodiscard]] Result<bool> fetch_linked(const std::string& before, const std::string& commit,
                                          int depth) const;
  [[nodiscard]] Status take_refs() const;
  [[nodiscard]] Status remember(const std::vector<std::string>& commits) const;
  // Full name → commit, of those that no workspace stands on.
  [[nodiscard]] Result<std::map<std::string, std::string>> task_branches(const FileLock& lock) const;
  // False: one of them is neither where it was nor where it should be.
  [[nodiscard]] Result<bool> push(const std::vector<RefUpdate>& updates) const;

  Git git_;
  protocol::RepositoryState state_;
  const RepositoryClient& server_;
};

}  // namespace ez::agents
