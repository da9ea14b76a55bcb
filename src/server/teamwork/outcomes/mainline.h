// The history of a base branch as a list of landings: its first-parent commits, each with what it merged.
// Blocks. Errors: GIT_FAILED.
#pragma once

#include <functional>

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
  // Of unfold_merges(): how many such merges it lies in; and for one of them, the landings just before it
  // that it brought.
  std::size_t depth = 0;
  std::size_t unfolded = 0;

  [[nodiscard]] const LoggedCommit& top() const { return commits.front(); }
};
using Mainline = std::vector<Landing>;  // oldest first

// The newest commits that `tip` has and `known` (which may be empty) lacks.
[[nodiscard]] Result<std::vector<LoggedCommit>> read_commits(const agents::Git& git, const std::string& tip,
                                                             const std::string& known, std::size_t most);
[[nodiscard]] Result<Mainline> read_mainline(const agents::Git& git, const std::string& tip,
                                             const std::string& known, std::size_t most_landings);
// Lists the landings of the branch that such a merge brought, followed by the merge without an effect.
[[nodiscard]] Status unfold_merges(const agents::Git& git, Mainline& line,
                                   const std::function<bool(const Landing&)>& which);
// The Landing::effect of squashing `head` onto `base`, if that has not changed its files since they parted.
[[nodiscard]] Result<std::uint64_t> effect_of_branch(const agents::Git& git, const std::string& base,
                                                     const std::string& head);

}  // namespace ez::teamwork
