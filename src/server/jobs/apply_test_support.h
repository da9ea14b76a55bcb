// A person's real repository, and jobs on it whose agent is the test. Used by *_test.cc only.
#pragma once

#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <map>
#include <set>

#include "base/json.h"
#include "base/split.h"
#include "jobs/apply_progress.h"
#include "jobs/checkout_update.h"
#include "sandbox/test_support.h"

namespace ez::jobs {

template <typename T>
T given(Result<T> result) {
  if (!result.ok()) throw std::runtime_error(result.error().to_string());
  return std::move(*result);
}

// Both halves of an apply, with `check` in place of its run. The progress passes between them as JSON.
inline Result<std::vector<Applied>> apply_offers(
    const Applying& applying, const std::vector<Offer>& offers,
    const std::function<Status(const std::string& commit, const std::vector<std::string>& runs)>& check) {
  EZ_ASSIGN(const agents::Git git, agents::Git::open(applying.repository));
  EZ_TRY(recover_checkout(git));
  ApplyProgress progress = order_apply(applying, {});
  Landing& landing = progress.landing;
  const auto hand_over = [&] {
    progress = given(read_progress(parsed_or_null(to_json(progress_value(progress)))));
  };
  std::vector<std::size_t> all;
  for (const Offer& offer : offers) {
    all.push_back(all.size());
    add_job_to_apply(progress, offer.run);
  }
  landing.offers = offers;
  EZ_TRY(queue_offers(git, landing, all));
  while (true) {
    hand_over();
    plan_next_group(git, landing);
    hand_over();
    if (!landing.plan) return landing.answers;
    std::vector<std::string> runs;
    for (const PlanStep& step : landing.plan->steps) runs.push_back(offers[step.offer].run);
    Status passed = landing.plan->is_checked ? Status() : admit_plan(git, landing);
    if (passed.ok() && !landing.plan->is_checked) passed = check(landing.plan->steps.back().merge, runs);
    if (passed.ok()) {
      land_plan(git, landing);
    } else {
      fail_group(landing, passed.error());
    }
  }
}

// Runs `work` in a child, and kills that before the given step of its update of the checkout. A step starts a
// process, or renames or removes a file. False: it has fewer steps, and has ended.
inline bool killed_at_step(const agents::Git& git, int step, const std::function<void()>& work) {
  const std::set<std::uint64_t> steps{SYS_clone, SYS_clone3, SYS_renameat, SYS_renameat2, SYS_unlinkat,
#ifdef SYS_vfork
                                      SYS_vfork, SYS_rename, SYS_unlink
#endif
  };
  const pid_t child = ::fork();
  if (child < 0) throw std::runtime_error("fork failed");
  if (child == 0) {
    if (::ptrace(PTRACE_TRACEME, 0, nullptr, nullptr) != 0) ::_exit(1);
    ::raise(SIGSTOP);
    work();
    ::_exit(0);
  }
  int status = 0;
  ::waitpid(child, &status, 0);
  ::ptrace(PTRACE_SETOPTIONS, child, nullptr, long{PTRACE_O_TRACESYSGOOD | PTRACE_O_EXITKILL});
  bool has_begun = false;
  for (long signal = 0; WIFSTOPPED(status);) {
    ::ptrace(PTRACE_SYSCALL, child, nullptr, signal);
    ::waitpid(child, &status, 0);
    signal = WSTOPSIG(status) == (SIGTRAP | 0x80) ? 0 : WSTOPSIG(status);
    __ptrace_syscall_info call{};
    ::ptrace(PTRACE_GET_SYSCALL_INFO, child, sizeof call, &call);
    if (call.op != PTRACE_SYSCALL_INFO_ENTRY || !steps.contains(call.entry.nr)) continue;
    has_begun = has_begun || ::access(stage_folder(git).c_str(), F_OK) == 0;
    if (!has_begun || step-- > 0) continue;
    ::kill(child, SIGKILL);
    ::waitpid(child, nullptr, 0);
    return true;
  }
  EXPECT_EQ(status, 0) << "the child cannot be traced, or has crashed";
  return false;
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
