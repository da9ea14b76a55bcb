#include "jobs/apply.h"

#include <gmock/gmock.h>

#include "git/workspace/git_changes.h"
#include "jobs/apply_draft.h"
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
               "'index.lock|ez-apply$' || true") +
           files();
  }
  // It runs in the checkout. apply_hooks_test.cc has those in the sandbox.
  void hook(const std::string& script) {
    agents::spill(repository.top + "/.git/hooks/pre-commit", "#!/bin/sh\n" + script + "\n");
    shell("chmod +x .git/hooks/pre-commit; git config ez.trustHooks true");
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

  std::string files() {
    return shell("find . -name .git -prune -o -type f -print | sort | xargs tail -vn+1");
  }
  // Gives the new tip.
  std::string commit_on(const std::string& branch, const std::string& script) {
    return shell("git worktree add -q ../own " + branch + "; (cd ../own; " + script +
                 "; git add -A; git commit -qnm own; git rev-parse HEAD); git worktree remove ../own");
  }
  // The person commits `own` after the job began, and its agent then resolves a conflict.
  std::vector<std::string> dropped_by(const std::string& own, const std::string& resolution) {
    const std::string base = shell("git rev-parse HEAD");
    shell(own + "; git add -A; git commit -qm own");
    Offer offer = repository.job(resolution);
    offer.work.conflict_base = base;
    const std::string before = state();
    std::vector<std::string> shown;
    for (const DroppedLine& line : apply(offer).dropped) shown.push_back(shown_line(line));
    EXPECT_EQ(state() == before, !shown.empty());
    shell("git reset -q --hard " + base);
    return shown;
  }
  // Kills `work` at every `stride`th step, each time in a fresh copy of the repository. Ends with it done.
  void expect_all_or_nothing(int stride, const std::function<void()>& work) {
    const auto everything = [&] {
      const std::string all = state();
      return all.substr(all.find('\n')) +
             shell("git log --format=%T; git for-each-ref --format='%(refname) %(tree)'");
    };
    const std::string nothing = everything();
    shell("rm -rf ../saved; cp -a . ../saved");
    std::set<std::string> outcomes;
    for (int step = 0; killed_at_step(repository.git(), step, work); step += stride) {
      given(recover_checkout(repository.git()));
      outcomes.insert(everything());
      // Objects stay, as ez remembers which exist.
      shell("cp -an .git/objects ../saved/.git || true; find . -mindepth 1 -delete; cp -a ../saved/. .");
    }
    EXPECT_THAT(outcomes, testing::UnorderedElementsAre(nothing, everything()));
  }
  void kill_applies_and_undos(int stride, const std::vector<Offer>& offers, const std::string& between = "") {
    shell("sed -i s/^1$/staged/ a; git add a; echo mine >> a; echo note > note");
    const std::string before = files();
    expect_all_or_nothing(stride, [&] { apply_all(offers); });
    shell(between);
    for (std::size_t i = 0; i < offers.size(); ++i) expect_all_or_nothing(stride, [&] { undo(); });
    EXPECT_EQ(files(), before);
  }
  // Tries the draft, and gives the job's final work.
  Offer tried_job(const std::string& draft_script, const std::string& script) {
    const Work early = repository.job(draft_script).work;
    Offer offer = repository.job(script);
    Offer draft{offer.run, "", given(draft_work(repository.git(), offer.run, early.base, early.tip))};
    draft.origin = offer.origin = offer.run;
    draft.is_draft = true;
    applying.commits = false;
    EXPECT_EQ(apply(draft).fate, Fate::kUncommitted);
    applying.commits = true;
    EXPECT_FALSE(is_applied(repository.top, offer.work.head));
    return offer;
  }
  Offer varied_job() { return repository.job("sed -i s/^10$/ten/ a; echo new > b; rm d/x"); }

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

TEST_F(ApplyTest, TheWorkReplacesItsDraftWhateverHasBecomeOfThat) {
  shell("git tag start");
  for (const char* since : {"true", "git add -A", "git add -A; git commit -qm tried", "git stash -qu"}) {
    for (const bool commits : {true, false}) {
      SCOPED_TRACE(since);
      const Offer offer =
          tried_job("sed -i s/^10$/tan/ a; echo 1 > b; echo 1 > c", "sed -i s/^10$/ten/ a; echo 2 > b");
      shell(std::string(since) + "; echo mine >> a");
      applying.commits = commits;
      EXPECT_EQ(apply(offer).fate, commits ? Fate::kCommitted : Fate::kUncommitted);
      EXPECT_EQ(shell("grep '[a-z]' a; cat b; test ! -e c || echo c"), "ten\nmine\n2");
      undo();
      EXPECT_EQ(shell("git diff HEAD -- a | grep '^[+-][a-z0-9]'"), "+mine");
      EXPECT_TRUE(given(list_applies(repository.git())).empty());
      shell("git reset -q --hard start; git clean -qf");
    }
  }
}

TEST_F(ApplyTest, AnUndoKeepsStagedAndUnstagedLinesRightBesideTheWork) {
  const Offer offer = repository.job("echo '- job' >> NEWS.md");
  shell("echo '- staged' >> NEWS.md; git add NEWS.md; echo '- unstaged' >> NEWS.md");
  const std::string before = shell("git diff --cached; git diff");
  EXPECT_EQ(apply(offer).fate, Fate::kCommitted);
  undo();
  EXPECT_EQ(shell("git diff --cached; git diff"), before);
}

TEST_F(ApplyTest, AnEditedDraftOutlastsAnUndoAndIsReplacedAgain) {
  const Offer offer =
      tried_job("sed -i 's/^3$/three/; s/^20$/twenty/' a; seq 9 > b; echo 1 > c",
                "sed -i 's/^3$/three/; s/^10$/ten/; s/^20$/twenty/' a; seq 0 9 > b; echo 2 > c");
  shell("echo mine | tee -a a b");
  for (int round = 0; round < 2; ++round) {
    EXPECT_EQ(apply(offer).fate, Fate::kCommitted);
    EXPECT_EQ(shell("git diff HEAD | grep '^[+-][a-z0-9]'"), "+mine\n+mine");
    undo();
    EXPECT_EQ(shell("git status --short > ../status; grep -c . ../status; grep -h mine a b"),
              "2\nmine\nmine");
  }
}

TEST_F(ApplyTest, NoOtherWorkGoesIntoTheFilesOfADraft) {
  Offer other = repository.job("sed -i s/^1$/one/ a");
  other.origin = other.run;
  const Offer tried = tried_job("sed -i s/^10$/tan/ a", "sed -i s/^10$/ten/ a");
  expect_refusal(other, "the draft of " + tried.run + " is in your a");
  shell("git stash -q");
  undo();
  EXPECT_TRUE(given(list_applies(repository.git())).empty());
  EXPECT_TRUE(apply(other).refusal.ok());
}

TEST_F(ApplyTest, AJobWhoseDraftIsInTheWayGoesFirst) {
  Offer other = repository.job("sed -i s/^1$/one/ a");
  other.origin = other.run;
  const Offer tried = tried_job("sed -i s/^10$/tan/ a", "sed -i s/^10$/ten/ a");
  for (const Applied& one : apply_all({other, tried})) EXPECT_EQ(one.fate, Fate::kCommitted);
  EXPECT_EQ(shell("git status --short; grep '[a-z]' a"), "one\nten");
}

TEST_F(ApplyTest, AnEditOfADraftsLineThatTheWorkChangesTooIsKept) {
  const Offer offer = tried_job("sed -i s/^10$/tan/ a", "sed -i s/^10$/ten/ a");
  shell("sed -i s/tan/mine/ a");
  expect_refusal(offer, "uncommitted changes conflict");
}

TEST_F(ApplyTest, ProgressThatNamesMissingOffersIsRefused) {
  ApplyProgress progress = order_apply(applying, {"r1"});
  EXPECT_TRUE(read_progress(progress_value(progress)).ok());
  progress.landing.groups.push_back({1});
  EXPECT_FALSE(read_progress(progress_value(progress)).ok());
  progress.landing.groups.clear();
  progress.next = ApplyProgress::Next::kLand;
  EXPECT_FALSE(read_progress(progress_value(progress)).ok());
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
  EXPECT_EQ(shell("git fsck --unreachable | sed -n 's/.* commit //p' | git log --stdin --no-walk "
                  "--format='%as %cs' | uniq"),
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
  EXPECT_THAT(apply_all(offers)[1].notes, ElementsAre(HasSubstr("your hooks changed or staged b")));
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

TEST_F(ApplyTest, AnUndoLeavesWhatAHookHasStagedOfThePersonsWork) {
  const Offer offer = repository.job("sed -i s/^10$/ten/ a; echo '- job' >> NEWS.md; echo new > b");
  shell("sed -i s/^1$/mine/ a; echo '- mine' >> NEWS.md; echo note > note; rm d/x");
  const std::string before = state();
  for (const char* script : {"true", "git add -u", "git add .", "git add $(git diff --cached --name-only)",
                             "sed -i 's/ten/TEN/; s/new/NEW/' a b; git add ."}) {
    outside_hook(script);
    ASSERT_EQ(apply(offer).fate, Fate::kCommitted) << script;
    EXPECT_EQ(shell("git diff --cached"), "") << script;
    undo();
    EXPECT_EQ(state(), before) << script;
  }
}

TEST_F(ApplyTest, AnUndoLeavesAStagedLineRightBesideTheWork) {
  const Offer offer = repository.job("echo '- job' >> NEWS.md");
  shell("echo '- mine' >> NEWS.md; git add NEWS.md");
  const std::string before = state();
  apply(offer);
  undo();
  EXPECT_EQ(state(), before);
}

TEST_F(ApplyTest, ARevertLeavesWhatAHookHasCommittedAndAnEditorHasSaved) {
  const Offer offer = repository.job("sed -i s/^10$/ten/ a");
  shell("echo note > note");
  outside_hook("sed -i s/^11$/saved/ a; git add .");
  apply(offer);
  shell("rm .git/hooks/pre-commit; echo later >> note; git commit -qam later");
  EXPECT_THAT(undo(), HasSubstr("reverts"));
  EXPECT_EQ(shell("git status --short; sed -n 10,11p a; cat note"), "10\nsaved\nnote\nlater");
}

TEST_F(ApplyTest, AnUndoLeavesWhatThePersonHadWrittenJustAsTheJob) {
  const Offer offer = varied_job();
  shell("sed -i s/^10$/ten/ a; echo new > b");
  const std::string before = state();
  apply(offer);
  EXPECT_THAT(undo(), HasSubstr("stay uncommitted in a, b"));
  EXPECT_EQ(state(), before);
}

TEST_F(ApplyTest, AnApplyOfAnOlderVersionIsUndoneAsSafely) {
  const Offer offer = varied_job();
  shell("echo mine >> a; echo note > note");
  const std::string before = state();
  hook("git add .");
  apply(offer);
  shell("ref=refs/ez/applied/" + offer.work.head +
        "; git update-ref $ref $(git log -1 --format=%B $ref | "
        "cut -d' ' -f-7 | git commit-tree HEAD^{tree} -p $ref^1 -p $ref^2)");
  undo();
  EXPECT_EQ(state(), before);
}

TEST_F(ApplyTest, AHookDoesNotPutOneJobIntoTheCommitOfAnother) {
  const std::vector<Offer> offers{repository.job("touch b"), repository.job("echo more >> a; touch c")};
  hook("git add -u");
  apply_all(offers);
  EXPECT_EQ(shell("git log -2 --format=tformat:- --name-only | xargs"), "- a c - b");
}

TEST_F(ApplyTest, EditsThatAreHiddenFromGitStayHidden) {
  const Offer offer = repository.job("sed -i s/^10$/ten/ a; echo y >> d/x");
  shell("echo local >> a; git update-index --skip-worktree a; git update-index --assume-unchanged d/x");
  hook("git add -u");
  apply(offer);
  EXPECT_EQ(shell("git show HEAD:a | grep '[a-z]'"), "ten");
  undo();
  EXPECT_EQ(shell("git ls-files -v a d; grep '[a-z]' a"), "S a\nh d/x\nlocal");
}

TEST_F(ApplyTest, ThePersonsCommitsOnAJobsBranchStayOnABranch) {
  Offer offer = repository.job("touch b");
  offer.work.tip = commit_on("ez/r1", "touch before");
  apply(offer);
  const std::string after = commit_on("ez/r1", "touch after");
  EXPECT_THAT(apply(offer).notes, ElementsAre(HasSubstr("leaves out the later commits on ez/r1")));
  EXPECT_THAT([&] { undo(); },
              testing::ThrowsMessage<std::runtime_error>(HasSubstr("ez/r1 has new commits")));
  shell("git branch -m ez/r1 kept");
  undo();
  EXPECT_EQ(shell("git rev-parse kept ez/r1"), after + "\n" + offer.work.tip);
  const std::string meanwhile = commit_on("ez/r1", "touch meanwhile");
  EXPECT_THAT(apply(offer).notes, testing::Contains(HasSubstr("leaves out the later commits")));
  undo();
  EXPECT_EQ(shell("git rev-parse ez/r1"), meanwhile);
}

TEST_F(ApplyTest, AResolutionIsHeldForEachNewLineOfThePersonThatItDrops) {
  EXPECT_THAT(dropped_by("sed -i '5s/.*/one\\ntwo/' a", "sed -i 's/one/job/; /two/d; /^9$/d' a"),
              ElementsAre("a:5: one", "a:6: two"));
  EXPECT_THAT(dropped_by("sed -i '3a17' a", "sed -i 4d a; echo 17 >> a"), ElementsAre("a:4: 17"));
  EXPECT_THAT(dropped_by("echo mine >> a", "rm a"), ElementsAre("a:21: mine"));
  EXPECT_THAT(dropped_by("mv a z; echo mine >> z", "sed -i '1d; $d' z"), ElementsAre("z:21: mine"));
  EXPECT_THAT(dropped_by("printf '\\0a' > d/x", "printf '\\0b' > d/x"),
              ElementsAre("d/x: your version of the file"));
  EXPECT_THAT(dropped_by("echo mine >> a", "mv a z; sed -i '$d; 1s/.*/  mine/' z"), ElementsAre());
}

TEST_F(ApplyTest, AResolutionIsHeldForALineThatThePersonCommittedOnTheJobsBranch) {
  const Work first = repository.job("echo job >> a").work;
  Offer second = repository.job("echo resolved >> a");
  second.work.earlier = {{first.base, first.head, commit_on("ez/r1", "echo mine >> a")}};
  second.work.conflict_base = first.base;
  expect_refusal(second, "drops lines of your branch: a:22: mine");
  applying.allows_dropped_lines = true;
  EXPECT_THAT(apply(second).notes, ElementsAre(HasSubstr("a:22: mine")));
}

TEST_F(ApplyTest, AKillLeavesAllOrNothing) {
  hook("git add .");
  kill_applies_and_undos(7, {varied_job()});
}

TEST_F(ApplyTest, AKillAtEachStepUnderAHookThatStages) {
  hook("git add .");
  kill_applies_and_undos(1, {varied_job()});
}

TEST_F(ApplyTest, AKillAtEachStepOfTwoJobsAndTheirReverts) {
  kill_applies_and_undos(1, {varied_job(), repository.job("touch c")},
                         "git update-ref refs/remotes/origin/main HEAD");
}

TEST_F(ApplyTest, AKillAtEachStepWithoutACommit) {
  applying.commits = false;
  kill_applies_and_undos(1, {varied_job()});
}

TEST_F(ApplyTest, ARunThatIsNoJobKeepsItsCommits) {
  Offer first = repository.job("touch b"), second = repository.job("touch c");
  first.is_job = second.is_job = false;
  const std::vector<Applied> answers = apply_all({first, second});
  EXPECT_EQ(answers.at(0).subject, "Fast-forward to " + first.branch);
  EXPECT_EQ(answers.at(1).subject, "Merge branch '" + second.branch + "'");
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
