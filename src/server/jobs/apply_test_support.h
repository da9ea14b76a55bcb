// A person's real repository, and jobs on it whose agent is the test. Used by *_test.cc only.
#pragma once

#include <map>

#include "base/split.h"
#include "jobs/apply.h"
#include "sandbox/test_support.h"

namespace ez::jobs {

template <typename T>
T given(Result<T> result) {
  if (!result.ok()) throw std::runtime_error(result.error().to_string());
  return std::move(*result);
}

class PersonsRepository {
 public:
  using Files = std::map<std::string, std::string>;

  explicit PersonsRepository(const std::string& script) {
    EXPECT_TRUE(agents::make_folders(top).ok());
    shell("git init -q -b main . && git config user.name Ada && git config user.email ada@example.org\n" +
          script + "\ngit add -A && git commit -qm first");
  }

  std::string shell(const std::string& script) const { return agents::user_shell(top, script); }
  [[nodiscard]] agents::Git git() const { return given(agents::Git::open(top)); }

  // As the merge queue leaves it: `commit` merged onto `base`, on the next run's branch.
  Offer offer(const std::string& base, const std::string& commit, std::vector<EarlierRound> earlier = {}) {
    const std::string run = "r" + std::to_string(++runs_);
    const agents::Git opened = git();
    const std::string head =
        given(agents::write_commit(opened, commit + "^{tree}", {base, commit}, "Merge " + run));
    given(opened.text({"update-ref", "refs/heads/ez/" + run, head}));
    return {run, "ez/" + run, {base, head, head, std::move(earlier)}};
  }

  // The script is its agent, in a working tree of its own.
  Offer job(const std::string& script, const std::string& base = "HEAD") {
    const std::string start = shell("git rev-parse " + base);
    return offer(
        start,
        shell("git worktree add -q --detach ../agent " + start + " && (cd ../agent\n" + script +
              "\ngit add -Af && git -c core.hooksPath=/dev/null commit -qm 'Do the work' -m 'Ez-Run: r' && "
              "git rev-parse HEAD) && git worktree remove --force ../agent"));
  }

  agents::TempDir folder;
  std::string top = folder / "repo";

 private:
  int runs_ = 0;
};

}  // namespace ez::jobs
