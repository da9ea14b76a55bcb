// The history of a base branch as a list of landings: its first-parent commits, each with what it merged.
// Blocks. Errors: GIT_FAILED.
#pragma once

#include "git/workspace/git.h"

namespace ez::teamwork {

struct LoggedCommit {
  std::string id;
  std::vector<std::string> parents;
  std::int64_t authored_ms = 0;
  std::int64_t committed_ms = 0;
  std::string author;  // the name, since a person often has several addresses
  std::string message;
  std::uint64_t mark = 0;  // the same after a rebase; 0: it is not the work of a task

  [[nodiscard]] std::string subject() const { return message.substr(0, message.find('\n')); }
};

struct Landing {
  std::vector<LoggedCommit> commits;  // its own first
  std::int64_t number = 0;            // of the pull request that its message names; 0: none
  // A hash of the files after it, less that of the files before. Those of successive landings add up, and
  // an exact undo has the negative.
  std::uint64_t effect = 0;

  [[nodiscard]] const LoggedCommit& top() const { return commits.front(); }
};
using Mainline = std::vector<Landing>;  // oldest first

// The newest commits that `tip` has and `known` (which may be empty) lacks.
[[nodiscard]] Result<std::vector<LoggedCommit>> read_commits(const agents::Git& git, const std::string& tip,
                                                             const std::string& known, std::size_t most);
[[nodiscard]] Result<Mainline> read_mainline(const agents::Git& git, const std::string& tip,
                                             const std::string& known, std::size_t most_landings);

}  // namespace ez::teamwork
