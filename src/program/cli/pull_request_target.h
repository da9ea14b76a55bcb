// A pull request that a person names by its number or its address, as commits of their clone.
#pragma once

#include "cli/ports.h"

namespace ez::cli {

struct PullRequestTarget {
  std::int64_t number = 0;
  std::string base;  // the commit at which it leaves its base branch
  std::string head;
  std::string asked;    // its title and description, which anybody may have written; empty without a forge
  bool is_fork = true;  // also when no forge says otherwise
  std::string note;     // what had to be assumed, for the person; may be empty
};

// "12", "#12", "!12", or the address of its page at GitHub, GitLab or Gitea. Pure.
[[nodiscard]] bool names_pull_request(std::string_view text);

// Fetches both commits into the clone at `top` with the person's own git; no branch changes. The forge is one
// of the server, or if `api` is null of the data directory. Errors: INVALID_ARGUMENT, FORGE_NOT_FOUND,
// GIT_FAILED.
[[nodiscard]] Result<PullRequestTarget> fetch_pull_request(const std::string& top, std::string_view text,
                                                           Api* api, const std::string& data);

}  // namespace ez::cli
