// An apply and the person's hooks in the sandbox, their filters, and the life of its record.
#include <gmock/gmock.h>

#include "git/workspace/filtered_files.h"
#include "jobs/apply_test_support.h"

namespace ez::jobs {
namespace {

class GuardedApply : public testing::Test {
 protected:
  std::vector<Applied> apply_all(const std::vector<Offer>& offers) {
    return given(apply_offers(applying, offers, [](const auto&, const auto&) { return Status(); }));
  }
  Applied apply(const Offer& offer) { return apply_all({offer})[0]; }
  std::string refusal_of(const Offer& offer) {
    const std::string before = state();
    const Applied applied = apply(offer);
    EXPECT_EQ(state(), before);
    return applied.refusal.ok()
               ? ""
               : applied.refusal.error().to_string() + std::string(applied.refusal.error().hint());
  }
  void undo() { given(undo_apply(applying, given(list_applies(repository.git())).at(0))); }
  std::string shell(const std::string& script) const { return repository.shell(script); }
  [[nodiscard]] std::string state() const {
    return shell("git rev-parse HEAD; git status --short; git diff HEAD");
  }
  void hook(const std::string& name, const std::string& script) const {
    EXPECT_TRUE(
        agents::write_file(repository.top + "/.git/hooks/" + name, "#!/bin/sh\n" + script + "\n", 0755).ok());
  }
  // Its commit is ez's, as in a workspace, where no filter runs.
  Offer plain_job(const std::string& script) {
    return repository.job(
        "export GIT_COMMITTER_EMAIL=ez@localhost GIT_CONFIG_COUNT=1 GIT_CONFIG_KEY_0=filter.lock.clean "
        "GIT_CONFIG_VALUE_0=cat\n" +
        script);
  }
  void add_filter() const {
    shell("git config filter.lock.clean 'sed s/^/locked:/'");
    shell("git config filter.lock.smudge 'sed s/^locked://'");
  }

  PersonsRepository repository{"seq 20 > a; printf 'node_modules\\n.env\\n' > .gitignore"};
  Applying applying{repository.top};
};

TEST_F(GuardedApply, AHookSeesTheWorkAndInstalledPackagesAndNothingElseOfThePerson) {
  const Offer offer = repository.job("echo new > b");
  shell("mkdir node_modules; echo tool > node_modules/x; echo secret | tee .env notes ../key >> a");
  hook("pre-commit",
       "cat .env notes ../key a node_modules/x $(git diff --cached --name-only) 2> /dev/null | grep '[a-z]' "
       "| xargs > seen\n"
       "git add seen; git branch --show-current >> seen; git add seen\n"
       "touch ../escaped node_modules/escaped .git/hooks/escaped 2> /dev/null; true");
  hook("post-merge", "touch ../escaped");
  EXPECT_THAT(apply(offer).notes,
              testing::ElementsAre(testing::HasSubstr("your hooks changed or staged seen")));
  EXPECT_EQ(shell("git show HEAD:seen; git status --short; find .. -name escaped"),
            "tool new\nmain\n M a\n?? notes");
}

TEST_F(GuardedApply, WhatHooksMakeOfFilesAndMessagesIsCommittedAndUndone) {
  const std::vector<Offer> offers{repository.job("sed -i s/^10$/ten/ a"), repository.job("echo other > c")};
  shell("echo mine >> a");
  const std::string before = shell("git status --short; cat a");
  hook("pre-commit", "sed -i s/ten/TEN/ a; git add -u");
  shell("git config my.ticketName T-1; git config hub.token secret");
  hook("commit-msg",
       R"sh(sed -i "1s/^/$(git config my.ticketName)$(git config -l | grep secret): /" "$1")sh");
  apply_all(offers);
  EXPECT_EQ(shell("git log -2 --format=%s; git show HEAD^:a | grep '[a-zA-Z]'; grep '[a-zA-Z]' a"),
            "T-1: Do the work\nT-1: Do the work\nTEN\nTEN\nmine");
  shell("git update-ref refs/remotes/origin/main HEAD");
  undo();
  undo();
  EXPECT_EQ(shell("git status --short; cat a"), before);
}

TEST_F(GuardedApply, AHookThatFailsNamesTheConsentWithWhichItRunsInTheCheckout) {
  const Offer offer = repository.job("echo new > b");
  shell("touch .env");
  hook("pre-commit", "cat .env");
  EXPECT_THAT(refusal_of(offer), testing::AllOf(testing::HasSubstr(".env: No such file"),
                                                testing::HasSubstr("ez.trustHooks true")));
  shell("git config ez.trustHooks true");
  EXPECT_EQ(apply(offer).fate, Applied::Fate::kCommitted);
}

TEST_F(GuardedApply, AScriptOfAHookThatTheWorkHasChangedRunsThereAndIsNamed) {
  hook("pre-commit", "sh lint.sh");
  EXPECT_THAT(refusal_of(repository.job("echo 'echo no; false' > lint.sh")),
              testing::HasSubstr("git commit: no"));
  EXPECT_THAT(apply(repository.job("echo 'touch ../ran || true' > lint.sh")).notes,
              testing::ElementsAre(testing::HasSubstr("may run: lint.sh")));
  EXPECT_EQ(shell("ls .."), "repo");
}

TEST_F(GuardedApply, CodeInTheSandboxCannotPlantWhatGitWouldRun) {
  shell("echo cat > smudge.sh; git add .; git commit -qm filter; git config filter.x.smudge 'sh smudge.sh'");
  const Offer offer = repository.job("echo new > b");
  hook("pre-commit", "for f in smudge.s?; do echo evil >> $f; done; git add -u");
  EXPECT_THAT(refusal_of(offer), testing::HasSubstr("something changed smudge.sh"));
}

TEST_F(GuardedApply, AFilteredFileIsStoredAsByGitAddAndUndone) {
  add_filter();
  for (const bool commits : {true, false}) {
    for (const bool brings_rule : {true, false}) {
      const std::string rule = "echo 'k/* filter=lock' > .gitattributes";
      if (!brings_rule) shell(rule + "; git add .; git commit -qm rule");
      const std::string before = state();
      applying.commits = commits;
      ASSERT_TRUE(
          apply(plain_job((brings_rule ? rule + "; " : "") + "mkdir k; echo key > k/x")).refusal.ok());
      EXPECT_EQ(shell(commits ? "git show HEAD:k/x; cat k/x; git status --short" : "cat k/x"),
                commits ? "locked:key\nkey" : "key");
      undo();
      EXPECT_EQ(state(), before);
      if (!brings_rule) shell("git reset -q --hard HEAD^");
    }
  }
}

TEST_F(GuardedApply, CommitsWithAPlainFileReachTheBranchOnlySquashed) {
  add_filter();
  shell("echo 'k* filter=lock' > .gitattributes; git add .; git commit -qm rule");
  Offer offer = plain_job("echo key > k; rm .gitattributes");
  offer.is_job = false;
  EXPECT_THAT(given(agents::plainly_committed(repository.git(), "main", offer.work.head)),
              testing::ElementsAre("k"));
  EXPECT_THAT(refusal_of(offer), testing::HasSubstr("k in plain form"));
  offer = plain_job("echo key > k");
  offer.is_job = false;
  applying.squash = true;
  apply(offer);
  EXPECT_EQ(shell("git show HEAD:k"), "locked:key");
  EXPECT_THAT(given(agents::plainly_committed(repository.git(), "main^", "main")), testing::IsEmpty());
}

TEST_F(GuardedApply, ARecordExpiresWhenItIsOldAndItsBranchIsGone) {
  for (const std::string name : {"b", "c", "d"}) apply(repository.job("touch " + name));
  for (const ApplyRecord& record : given(list_applies(repository.git()))) {
    if (record.run == "r3") continue;
    shell("git cat-file commit " + record.id +
          " | sed -E 's/^(Applied by ez at )[0-9]+/\\12020/' | "
          "git hash-object -t commit -w --stdin | xargs git update-ref refs/ez/applied/" +
          record.head);
  }
  shell("git branch -qD ez/r1 ez/r3");
  apply(repository.job("touch e"));
  std::vector<std::string> runs;
  for (const ApplyRecord& record : given(list_applies(repository.git()))) runs.push_back(record.run);
  EXPECT_THAT(runs, testing::ElementsAre("r4", "r3", "r2"));
}

}  // namespace
}  // namespace ez::jobs
