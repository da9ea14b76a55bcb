// Commits as they are published: with the team's author, co-authors and signature. Workers hold no key, so
// the server makes a twin of each commit of ez, with the same tree. The same commit gives the same twin.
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

  // The commit itself when the settings say nothing. Errors: GIT_FAILED, KEY_INVALID.
  [[nodiscard]] Result<std::string> twin_of(const std::string& commit);

 private:
  [[nodiscard]] std::string known_twin(const std::string& commit) const;
  [[nodiscard]] Result<std::string> make_twin(const std::string& commit) const;
  [[nodiscard]] Result<std::string> signature(const std::string& text) const;

  agents::Git git_;
  forge::CommitSettings settings_;
  std::string base_;
  std::map<std::string, std::string> twins_;
};

}  // namespace ez::teamwork
