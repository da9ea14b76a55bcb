// Commits as they are published: with the team's author, co-authors and signature. Workers hold no key, so
// the server makes a twin of each commit of ez, with the same tree. The same commit gives the same twin.
//
// A run's branch only grows, while people may rewrite the published one. A bridge is a commit with the tree
// of their tip, whose parents are the run's commit that they began with and that tip. Merging it applies
// exactly their changes. Its twin is the tip, and twins above it leave out the history that people replaced.
#pragma once

#include <map>

#include "forge/settings.h"
#include "git/workspace/git.h"

namespace ez::teamwork {

class PublishedCommits {
 public:
  // What `base` holds is published already.
  PublishedCommits(agents::Git git, forge::CommitSettings settings, std::string base)
      : git_(std::move(git)), settings_(std::move(settings)), base_(std::move(base)) {}

  // The commit itself when nothing calls for a twin. Errors: GIT_FAILED, KEY_INVALID.
  [[nodiscard]] Result<std::string> twin_of(const std::string& commit);
  // After twin_of() the run's head: what the run has to merge for the change from `pushed` to `tip`.
  [[nodiscard]] Result<std::string> bridge(const std::string& pushed, const std::string& tip) const;

 private:
  [[nodiscard]] bool is_plain() const;
  [[nodiscard]] Result<std::string> twin_with(const std::string& commit,
                                              const std::vector<std::string>& parents) const;
  [[nodiscard]] std::string known_twin(const std::string& commit) const;
  [[nodiscard]] Result<std::string> make_twin(const std::string& commit,
                                              const std::vector<std::string>& parents) const;
  [[nodiscard]] Result<std::string> signature(const std::string& text) const;

  agents::Git git_;
  forge::CommitSettings settings_;
  std::string base_;
  std::map<std::string, std::string> twins_;
  std::map<std::string, std::string> originals_;  // the newest of each twin
  std::map<std::string, std::string> bridges_;    // and their first parents
};

}  // namespace ez::teamwork
