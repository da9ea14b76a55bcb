#include "checks/run/bisection.h"

#include <algorithm>

#include "git/mirror/bare.h"

namespace ez::agents::checks {

Result<std::string> first_failing_commit(const Git& git, const std::string& green, const std::string& head,
                                         const FailsOn& fails_on, const std::string& suspect) {
  EZ_ASSIGN(const std::string listed,
            git.text({"rev-list", "--first-parent", "--max-count=" + std::to_string(kMaxRunMerges), head,
                      "^" + green, "--"}));
  std::vector<std::string> commits = split_lines(listed);
  commits.push_back(green);
  std::ranges::reverse(commits);
  const auto guess = static_cast<std::size_t>(std::ranges::find(commits, suspect) - commits.begin());
  // The check is red on commits[red], and green on all before `first`.
  std::size_t first = 1;
  std::size_t red = commits.size() - 1;
  while (first < red) {
    const std::size_t middle =
        first <= guess && guess <= red ? std::min(guess, red - 1) : first + (red - first) / 2;
    EZ_ASSIGN(const bool fails, fails_on(commits[middle]));
    if (fails) {
      red = middle;
    } else {
      first = middle + 1;
    }
  }
  if (red != 1) return commits[red];
  EZ_ASSIGN(const bool never_green, fails_on(green));
  return commits[never_green ? 0 : 1];
}

}  // namespace ez::agents::checks
