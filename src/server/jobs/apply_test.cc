#include "jobs/apply.h"

#include <gmock/gmock.h>

#include "git/workspace/git_changes.h"
#include "jobs/apply_test_support.h"
#include "jobs/continuation.h"
#include "jobs/places.h"

namespace ez::jobs {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using Fate = Applied::Fate;

class ApplyTest : public testing::Test {
 protected:
  std::vector<Applied> apply_all(const std::vector<Offer>& offers) {
    return given(
        apply_offers(applying, offers, [&](const std::string& commit, const std::vector<std::string>& runs) {
          checked.push_back(join_texts(runs, " "));
          shell(std::exchange(during_check, ""));
          return shell("git ls-tree --name-only " + commit + " red").empty()
                     ? Status()
                     : Error(Code::VerifyFailed, "red");
        }));
  }
  Applied apply(const Offer& offer) { return apply_all({offer})[0]; }

  std::string shell(const std::string& script) { return repository.shell(script); }
  // All that is the person's.
  std::string state() {
    return shell(
        "git rev-parse HEAD; git ls-files -s; git status --short --ignored; ls .git | grep -E "
        "'index.lock|ez-apply$' || true;"
        "find . -name .git -prune -o -type f -print | sort | xargs tail -vn+1");
  }
  void hook(const std::string& script) {
    agents::spill(repository.top + "/.git/hooks/pre-commit", "#!/bin/sh\n" + script + "\n");
    shell("chmod +x .git/hooks/pre-commit");
  }
  // One that names no file of the work.
  void outside_hook(const std::string& script) {
    agents::spill(repository.folder / "outside", script + "\n");
    hook("exec sh ../outside");
  }
  void expect_refusal(const Offer& offer, const std::string& reason) {
    const std::string before = state();
    const Applied applied = apply(offer);
    ASSERT_EQ(applied.fate, Fate::kRefused);
    EXPECT_THAT(applied.refusal.error().message(), HasSubstr(reason));
    EXPECT_EQ(state(), before);
  }
  std::string undo() { return given(undo_apply(applying, given(list_applies(repository.git()))[0])); }

  PersonsRepository repository{
      "seq 20 > a; echo '- first' > NEWS.md; echo '*.env' > .gitignore; mkdir d; echo x > d/x"};
  Applying applying{repository.top};
  std::vector<std::string> checked;
  std::string during_check;
};

TEST_F(ApplyTest, AJobIsOneCommitOfThePersonAndItsBranchIsMerged) {
  const Offer offer = repository.job("sed -i s/^5$/five/ a; echo new > b; chmod +x b; rm -r d; ln -s a d");
  EXPECT_EQ(apply(offer).fate, Fate::kCommitted);
  EXPECT_EQ(shell("git log --format='%an %B'"), "Ada Do the work\n\nuser first");
  EXPECT_EQ(shell("git status --short; git diff " + offer.work.tip +
                  "; git branch --no-merged; ./b 2>/dev/null || readlink d"),
            "a");
  EXPECT_THAT(checked, ElementsAre());
  EXPECT_EQ(apply(offer).fate, Fate::kPresent);
}

TEST_F(ApplyTest, UncommittedAndStagedEditsOfTheSameFileStayAsTheyAre) {
  const Offer offer = repository.job("sed -i s/^10$/ten/ a");
  shell("sed -i s/^1$/staged/ a; git add a; sed -i s/^20$/unstaged/ a; echo n > note; echo k > my.env");
  EXPECT_EQ(apply(offer).fate, Fate::kCommitted);
  const auto added = [&](const std::string& sides) {
    return shell("git diff " + sides + " | grep '^+[a-z]'");
  };
  EXPECT_EQ(added("HEAD^ HEAD") + added("--cached") + added(""), "+ten+staged+unstaged");
  EXPECT_EQ(shell("git status --short --ignored"), "MM a\n?? note\n!! my.env");
}

TEST_F(ApplyTest, WhatIsInTheWayIsNamedAndKept) {
  shell("echo mine > my.env");
  expect_refusal(repository.job("sed -i 1d a; echo theirs > my.env"), "ignored files: my.env");
  expect_refusal(repository.job("sed -i 1d a; mkdir my.env; touch my.env/f"), "in the way of my.env/f");
  shell("echo key > d/key.env; ln -s d link.env");
  expect_refusal(repository.job("rm -r d; echo file > d"), "in the way of d");
  expect_refusal(repository.job("mkdir link.env; touch link.env/f"), "in the way of link.env/f");
  shell("sed -i s/^5$/mine/ a; git update-index --assume-unchanged a");
  expect_refusal(repository.job("sed -i s/^5$/five/ a"), "uncommitted changes conflict with it in a");
}

TEST_F(ApplyTest, AHookThatRefusesLeavesNothing) {
  const Offer offer = repository.job("sed -i s/^10$/ten/ a; mkdir e; echo new > e/b; rm d/x");
  shell("sed -i s/^1$/staged/ a; git add a");
  hook("grep -q ten a && echo 'no tens' && exit 1");
  expect_refusal(offer, "no tens");
  outside_hook("sed -i s/ten/TEN/ a; sed -i s/new/NEW/ e/b; exit 1");
  expect_refusal(offer, "git commit");
  EXPECT_EQ(shell("grep -c TEN .git/ez-kept/a"), "1");
}

// A commit with the time in it would be a new object in each second.
TEST_F(ApplyTest, RepeatingARefusedApplyTakesNoSpace) {
  const Offer offer = repository.job("sed -i s/^10$/ten/ a"), red = repository.job("touch red");
  shell("sed -i s/^1$/staged/ a; git add a; echo mine >> a");
  hook("exit 1");
  const auto objects_after_refusals = [&] {
    applying.commits = true;
    expect_refusal(offer, "git commit");
    applying.commits = false;
    expect_refusal(red, "red");
    return shell("git count-objects");
  };
  const std::string first = objects_after_refusals();
  EXPECT_EQ(objects_after_refusals(), first);
  EXPECT_EQ(shell("git fsck --unreachable | sed -n 's/.* commit //p' | git log --stdin --no-walk --format='%as %cs' | uniq"),
            "2000-01-01 2000-01-01");
}

TEST_F(ApplyTest, WhatAnEditorSavesDuringAHookThatRefusesStays) {
  const Offer offer = repository.job("echo work >> a");
  for (const std::string save : {"echo saved >> a", "seq 20 > a; echo saved >> a"}) {
    outside_hook(save + "; exit 1");
    EXPECT_EQ(apply(offer).fate, Fate::kRefused);
    EXPECT_EQ(shell("git diff | grep '^[-+][a-z0-9]'; git checkout -q a"), "+saved") << save;
  }
}

TEST_F(ApplyTest, WhatAHookChangesIsCommittedAndTold) {
  const std::vector<Offer> offers{repository.job("echo new > b"), repository.job("echo other > c")};
  outside_hook("sed -i s/new/NEW/ b; git add b");
  EXPECT_THAT(apply_all(offers)[1].notes, ElementsAre(HasSubstr("your hooks changed b")));
  EXPECT_EQ(shell("git show HEAD:b HEAD^:b; git status --short"), "NEW\nNEW");
}

TEST_F(ApplyTest, HooksThatTheWorkHasChangedDoNotRun) {
  shell("echo true > lint.sh; git add lint.sh; git commit -qm lint");
  const Offer offer = repository.job("echo 'touch ../ran' > lint.sh");
  hook("sh ./lint.sh");
  EXPECT_THAT(apply(offer).notes, ElementsAre(HasSubstr("hooks did not run, since it changes lint.sh")));
  EXPECT_EQ(shell("ls .."), "repo");
  applying.squash = true;
  hook("grep touch lint.sh | sh");
  expect_refusal(repository.job("echo more >> lint.sh"), "Read it first: lint.sh");
}

TEST_F(ApplyTest, CommitsAndEditsDuringTheCheckAreKept) {
  const Offer offer = repository.job("sed -i s/^10$/ten/ a");
  shell("git commit -q --amend -m reworded; touch mine; git add mine; git commit -qm mine");
  during_check = "touch later; git add later; git commit -qm later; echo saved >> a";
  EXPECT_EQ(apply(offer).fate, Fate::kCommitted);
  EXPECT_THAT(checked, ElementsAre("r1", "r1"));
  EXPECT_EQ(shell("git log --format=%s; git diff | grep '^+[a-z]'"),
            "Do the work\nlater\nmine\nreworded\n+saved");
}

TEST_F(ApplyTest, JobsAreCheckedTogetherAndInHalvesWhenThatFails) {
  std::vector<Offer> offers;
  for (const std::string name : {"b", "c", "red", "e"})
    offers.push_back(repository.job("touch " + name + "; echo '- " + name + "' >> NEWS.md"));
  const std::vector<Applied> applied = apply_all(offers);
  EXPECT_THAT(checked, ElementsAre("r1 r2 r3 r4", "r1 r2", "r3 r4", "r3", "r4"));
  EXPECT_EQ(applied[2].refusal.error().code(), Code::VerifyFailed);
  EXPECT_EQ(shell("git rev-list --count HEAD; cat NEWS.md"), "4\n- first\n- b\n- c\n- e");
}

TEST_F(ApplyTest, AHookThatRefusesOneOfSeveralJobsKeepsOnlyThatOut) {
  const std::vector<Offer> offers{repository.job("touch b"), repository.job("touch bad")};
  outside_hook("! git diff --cached --name-only | grep -q bad");
  const std::vector<Applied> applied = apply_all(offers);
  EXPECT_EQ(applied[1].fate, Fate::kRefused);
  EXPECT_EQ(shell("git log --format= --name-only -1; git status --short; git rev-list --count HEAD"), "b\n2");
}

TEST_F(ApplyTest, WorkThatBeganUncommittedEndsUncommitted) {
  shell("echo begun >> a; echo private > notes");
  const Offer offer =
      repository.job("sed -i s/begun/done/ a; touch b",
                     given(agents::commit_changes(repository.top, shell("git rev-parse HEAD"), "")));
  EXPECT_EQ(apply(offer).fate, Fate::kUncommitted);
  EXPECT_EQ(shell("git status --short; tail -1 a"), " M a\n?? b\n?? notes\ndone");
  undo();
  EXPECT_EQ(shell("git status --short; tail -1 a"), " M a\n?? notes\nbegun");
}

TEST_F(ApplyTest, AnUndoRemovesTheLastCommitOrRevertsAnEarlierOne) {
  const Offer offer = repository.job("sed -i s/^10$/ten/ a");
  shell("echo mine >> a");
  const std::string before = state();
  apply(offer);
  EXPECT_THAT(undo(), HasSubstr("removed"));
  EXPECT_EQ(state(), before);
  EXPECT_EQ(shell("git rev-parse ez/r1"), offer.work.tip);
  apply(offer);
  shell("git update-ref refs/remotes/origin/main HEAD");
  EXPECT_THAT(undo(), HasSubstr("reverts"));
  EXPECT_EQ(shell("git log -1 --format=%s; git diff HEAD~2 HEAD; tail -1 a"), "Revert \"Do the work\"\nmine");
}

TEST_F(ApplyTest, ARunThatIsNoJobKeepsItsCommits) {
  Offer first = repository.job("touch b"), second = repository.job("touch c");
  first.is_job = second.is_job = false;
  apply_all({first, second});
  EXPECT_EQ(shell("git rev-parse HEAD^1 HEAD^2; git status --short"),
            first.work.tip + "\n" + second.work.tip);
}

TEST_F(ApplyTest, LineEndsAndSparseCheckoutsAreThePersons) {
  const Offer offer = repository.job("echo more >> NEWS.md; echo y >> d/x");
  shell("git config core.autocrlf true; rm NEWS.md; git checkout -q NEWS.md; git sparse-checkout set other");
  EXPECT_EQ(apply(offer).fate, Fate::kCommitted);
  EXPECT_EQ(shell("cat NEWS.md; git show HEAD:d/x; git status --short"), "- first\r\nmore\r\nx\ny");
}

TEST_F(ApplyTest, WorkThatWasMeantForOneBranchGoesToNoOther) {
  ASSERT_TRUE(prepare_applying(applying).ok());
  const Offer offer = repository.job("touch b");
  shell("git switch -qc other");
  expect_refusal(offer, "switched branches");
}

TEST_F(ApplyTest, WhatWasDroppedOfAnEarlierRoundDoesNotComeWithALaterOne) {
  const Offer first = repository.job("echo DEBUG >> a; echo b > b");
  Offer second = repository.job("touch c", first.work.tip);
  second.work.base = first.work.base;
  second.work.earlier = {{first.work.base, first.work.head}};
  apply(first);
  shell("sed -i /DEBUG/d a; git commit -qa --amend --no-edit");
  EXPECT_THAT(apply(first).notes, ElementsAre(HasSubstr("changed of it since stays, in a")));
  apply(second);
  EXPECT_EQ(shell("git diff --name-only HEAD~2"), "b\nc");
}

TEST_F(ApplyTest, AStoppedRebaseIsNamed) {
  const Offer offer = repository.job("touch b");
  shell("GIT_SEQUENCE_EDITOR='sed -i s/pick/edit/' git rebase -qi --root 2>/dev/null");
  expect_refusal(offer, "a rebase is under way");
}

TEST_F(ApplyTest, ALineThatAnotherJobHasBroughtTooIsNotTakenForThisOne) {
  const Offer one = repository.job("echo 'import decimal' > imports; seq 5 > one");
  apply(repository.job("echo 'import decimal' > imports; seq 9 > two"));
  EXPECT_FALSE(given(continue_job(repository.git(), one.work, "")).is_taken);
  shell("git checkout -q ez/r1 -- one; git commit -qm 'Take one'");
  EXPECT_TRUE(given(continue_job(repository.git(), one.work, "")).is_taken);
}

TEST_F(ApplyTest, TheRepositoryTellsWhereWorkIs) {
  std::vector<JobRun> runs(4);
  std::vector<Offer> offers;
  for (JobRun& run : runs) {
    offers.push_back(repository.job("touch f" + std::to_string(offers.size())));
    run.facts = {"change", repository.top, offers.back().branch, offers.back().work.head};
  }
  apply(offers[0]);
  shell("git commit -q --amend -m other; git merge -q --no-edit ez/r2; git branch -qD ez/r2 ez/r3");
  ASSERT_TRUE(find_places(repository.git(), {&runs[0], &runs[1], &runs[2], &runs[3]}).ok());
  EXPECT_THAT((std::vector{runs[0].place, runs[1].place, runs[2].place, runs[3].place}),
              ElementsAre(Place::kApplied, Place::kApplied, Place::kGone, Place::kWaits));
}

}  // namespace
}  // namespace ez::jobs
