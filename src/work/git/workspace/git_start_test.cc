#include "git/workspace/git_start.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "git/workspace/git_changes.h"
#include "git/workspace/git_clean.h"
#include "git/workspace/git_run_branch.h"
#include "sandbox/test_support.h"

namespace ez::agents {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

class GitStartTest : public ::testing::Test {
 protected:
  std::string refused(const StartQuestion& question) {
    const auto start = check_start_point(question);
    EXPECT_FALSE(start.ok());
    return start.ok() ? "" : start.error().message() + " | " + std::string(start.error().hint());
  }
  std::string sh(const std::string& script) { return user_shell(dir_.path(), script); }
  std::string git(const std::string& arguments) { return user_shell(repository_, "git " + arguments); }
  RunBranch branch_of(const RunOrigin& origin) {
    auto opened = Git::open(repository_);
    EXPECT_TRUE(opened.ok());
    auto found = find_run_branch(*opened, origin);
    EXPECT_TRUE(found.ok()) << found.error().to_string();
    return *found;
  }

  TempDir dir_;
  std::string repository_ = make_repository(dir_);
};

TEST_F(GitStartTest, BeginsWithWhatIsCheckedOutWhereThePersonIs) {
  const std::string main = git("rev-parse main");
  EXPECT_EQ(*check_start_point({repository_, "", "", true}), main);
  EXPECT_EQ(*check_start_point({repository_ + "/src", "", "", true}), main);
  EXPECT_EQ(*check_start_point({repository_ + "/.git", "", "", true}), main);
  git("worktree add -q ../linked -b other");
  sh("cd linked && echo o > o && git add o && git commit -qm other");
  EXPECT_EQ(*check_start_point({dir_ / "linked", "", "", true}), git("rev-parse other"));
  EXPECT_EQ(*check_start_point({dir_ / "linked", "main", "", true}), main);
  git("tag main other");  // a branch comes first
  EXPECT_EQ(*check_start_point({repository_, "main", "", true}), main);
  git("tag -d main");
  sh("git clone -q --bare repo bare.git");
  EXPECT_EQ(*check_start_point({dir_ / "bare.git", "", "", true}), main);
}

TEST_F(GitStartTest, RefusesWithTheWayOut) {
  sh("mkdir nothing && git init -q -b main empty");
  EXPECT_THAT(refused({dir_ / "nothing", "", "", true}), HasSubstr("is not in a git repository | "));
  EXPECT_THAT(refused({dir_ / "absent", "", "", true}), HasSubstr("does not exist"));
  EXPECT_THAT(refused({dir_ / "empty", "", "", true}), HasSubstr("no commit yet | Make a first one"));
  EXPECT_THAT(refused({repository_, "no-such", "", true}), HasSubstr("no commit \"no-such\""));
  git("branch release");
  EXPECT_THAT(refused({repository_, "", "release/one", true}), HasSubstr("one called release | Rename"));
  git("branch deep/er/x");
  EXPECT_THAT(refused({repository_, "", "deep/er", true}), HasSubstr("one called deep/er/x"));
  EXPECT_THAT(refused({repository_, "", "main", true}), HasSubstr("is checked out at " + repository_));
  EXPECT_TRUE(check_start_point({repository_, "", "main", false}).ok());
  EXPECT_TRUE(check_start_point({repository_, "", "release", true}).ok());
  EXPECT_TRUE(check_start_point({repository_, "", "releases/one", true}).ok());
  git("config core.repositoryFormatVersion 1 && git config extensions.refStorage other");
  EXPECT_THAT(refused({repository_, "", "", true}), HasSubstr("newer git"));
}

TEST_F(GitStartTest, APartialCloneIsToldWhatToFetch) {
  sh("git -C repo config uploadpack.allowFilter true; git clone -q --filter=blob:none \"file://$PWD/repo\" "
     "part; git -C part config gc.autoDetach false; "
     "cd repo && echo later > later && git add later && git commit -qm later && git -C ../part fetch -q");
  EXPECT_TRUE(check_start_point({dir_ / "part", "", "", true}).ok());
  const std::string said = refused({dir_ / "part", "origin/main", "", true});
  EXPECT_THAT(said, HasSubstr("partial clone and lacks 1 file of origin/main | Fetch them: git -C '"));
  sh(said.substr(said.find("git -C"), said.rfind('.') - said.find("git -C")));
  EXPECT_TRUE(check_start_point({dir_ / "part", "origin/main", "", true}).ok());
}

TEST_F(GitStartTest, AnotherDataDirectorysRunKeepsItsBranch) {
  const RunOrigin mine{"r1", "ez/r1", "", "", 1'766'000'000'123};
  EXPECT_EQ(branch_of(mine).name, "ez/r1");
  git("branch ez/r1");  // where this run begins: whoever made it, it holds nothing
  EXPECT_EQ(branch_of(mine).name, "ez/r1");
  sh("cd repo && git checkout -q --detach && echo x > x && git add x && git commit -qm theirs && git branch "
     "-f ez/r1 "
     "&& git checkout -q main");
  EXPECT_EQ(branch_of(mine).name, "ez/r1-" + run_mark(mine));
  EXPECT_TRUE(branch_of(mine).moved);
  EXPECT_EQ(branch_of({"r1", "ez/r1", git("rev-parse ez/r1"), "", mine.created_ms}).name, "ez/r1");
  EXPECT_EQ(branch_of({"r1", "ez/r1", "", "", 0}).name, "ez/r1");  // an older server
  git("branch -D ez/r1 && git branch ez");
  EXPECT_EQ(branch_of(mine).name, "ez-r1");
  EXPECT_TRUE(branch_of(mine).barred);
  EXPECT_EQ(created_trailer(mine), "Ez-Run-Created: 2025-12-17T19:33:20.123Z\n");
}

TEST_F(GitStartTest, ChangesThatAreInNoCommitAreTakenAlong) {
  const std::string head = git("rev-parse HEAD");
  EXPECT_EQ(*commit_changes(repository_, head, ""), head);
  sh("cd repo && echo more >> README && git rm -q src/a.txt && mkdir new && echo n > 'new/a b' && echo i > "
     "i.o && echo "
     "'*.o' > .gitignore && git add .gitignore");
  const std::string before =
      git("status --porcelain -uall") + git("rev-parse HEAD") + sh("sha256sum repo/.git/index");
  const auto commit = commit_changes(repository_, head, "");
  ASSERT_TRUE(commit.ok()) << commit.error().to_string();
  EXPECT_EQ(git("ls-tree -r --name-only " + *commit), ".gitignore\nREADME\nnew/a b");
  EXPECT_EQ(git("rev-parse " + *commit + "^"), head);
  EXPECT_EQ(git("status --porcelain -uall") + git("rev-parse HEAD") + sh("sha256sum repo/.git/index"),
            before);
  EXPECT_FALSE(commit_changes(repository_, std::string(40, '1'), "").ok());
  EXPECT_FALSE(commit_changes(repository_, head, "main").ok());
}

TEST_F(GitStartTest, CleansRecordsOfWorkspacesThatAreGone) {
  sh("git -C repo worktree add -q --lock ../ez-gone -b ez/r1 && git -C repo worktree add -q ../mine -b mine "
     "&& "
     "git -C repo worktree add -q --lock ../ez-here -b ez/r2 && rm -rf ez-gone mine");
  CleanRequest request{repository_, {}, 0, false, false};
  EXPECT_EQ(clean_branches(request)->front().why, "it is checked out at " + (dir_ / "ez-gone"));
  request.record_age_s = 0;
  const auto done = clean_branches(request);
  ASSERT_TRUE(done.ok()) << done.error().to_string();
  EXPECT_EQ(git("for-each-ref --format='%(refname:short)' refs/heads"), "ez/r2\nmain\nmine");
  EXPECT_EQ(sh("ls repo/.git/worktrees"), "ez-here\nmine");
}

TEST_F(GitStartTest, CleansBranchesWhoseWorkIsElsewhere) {
  sh("cd repo && git branch ez/r1 && git checkout -q -b ez/r2 && echo x > x && git add x && git commit -qm "
     "work && "
     "git branch ez/r3.tasks/a.1 && git branch ez/mine && git branch ez-r4 main && git checkout -q main && "
     "git branch "
     "-D -q ez/mine && git branch ez/road main");
  const auto names = [](const std::vector<CleanBranch>& branches, bool removed) {
    std::vector<std::string> out;
    for (const CleanBranch& branch : branches) {
      if (branch.removed == removed) out.push_back(branch.name);
    }
    return out;
  };
  CleanRequest request{repository_, {"r4"}, 0, false, true};
  EXPECT_THAT(names(*clean_branches(request), true), ElementsAre("ez/r1"));
  request.dry_run = false;
  const auto done = clean_branches(request);
  ASSERT_TRUE(done.ok()) << done.error().to_string();
  EXPECT_THAT(names(*done, false), ElementsAre("ez-r4", "ez/r2", "ez/r3.tasks/a.1"));
  request.unmerged = true;
  request.older_than_s = 1000;
  EXPECT_THAT(names(*clean_branches(request), true), ElementsAre());
  request.older_than_s = 0;
  EXPECT_THAT(names(*clean_branches(request), true), ElementsAre("ez/r2", "ez/r3.tasks/a.1"));
  EXPECT_EQ(git("for-each-ref --format='%(refname:short)' refs/heads"), "ez-r4\nez/road\nmain");
}

}  // namespace
}  // namespace ez::agents
