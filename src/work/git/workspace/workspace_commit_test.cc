// What becomes of what an attempt leaves: workspace_commit.cc, workspace_modules.cc, workspace_lfs.cc.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/sha256.h"
#include "git/workspace/workspace.h"
#include "sandbox/test_support.h"

namespace ez::agents {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

class WorkspaceCommitTest : public ::testing::Test {
 protected:
  WorkspaceManager::Options options(std::size_t idle = 0) {
    WorkspaceManager::Options options;
    options.root = dir_ / "workspaces";
    options.reserve_bytes = 1 << 20;
    options.max_idle = idle;
    return options;
  }
  Workspace create(WorkspaceManager& manager, const std::string& task = "t",
                   WorkspaceMode mode = WorkspaceMode::kWrite) {
    auto made = manager.create({mode, "r1", task, 1, repository_, "", "ez/r1", "ez/r1/" + task + ".1", ""});
    EXPECT_TRUE(made.ok()) << made.error().to_string();
    return std::move(*made);
  }
  std::string sh(const std::string& script) { return user_shell(dir_.path(), script); }
  std::string git(const std::string& arguments) { return user_shell(repository_, "git " + arguments); }
  std::string changed(const Commit& commit) { return git("diff --numstat --no-renames main " + commit.id); }

  TempDir dir_;
  std::string repository_ = make_repository(dir_);
  WorkspaceManager manager_{options()};
};

TEST_F(WorkspaceCommitTest, LineEndsOfTheRepositoryStay) {
  sh("cd repo && printf 'one\\r\\ntwo\\r\\n' > f.txt && cp f.txt g.txt && git add -A && git commit -qm crlf "
     "&& "
     "printf '*.txt text\\n*.bat text eol=crlf\\n' > .gitattributes && printf 'a\\nb\\n' > w.bat && git add "
     "-A && git "
     "commit -qm attributes && git config core.autocrlf true");
  Workspace workspace = create(manager_);
  EXPECT_EQ(slurp(workspace.tree() + "/w.bat"), "a\r\nb\r\n");
  EXPECT_EQ(slurp(workspace.tree() + "/README"), "hello\n");
  // Touched, written again, changed in one line.
  user_shell(workspace.tree(),
             "cat f.txt > x && mv x f.txt && printf 'three\\r\\n' >> g.txt && printf 'c\\r\\n' >> w.bat && "
             "echo hi > new.md");
  const auto commit = manager_.commit(workspace, "work");
  ASSERT_TRUE(commit.ok()) << commit.error().to_string();
  EXPECT_EQ(changed(*commit), "1\t0\tg.txt\n1\t0\tnew.md\n1\t0\tw.bat");
  EXPECT_EQ(git("cat-file blob " + commit->id + ":w.bat"), "a\nb\nc");
  EXPECT_TRUE(manager_.remove(std::move(workspace)).ok());
}

TEST_F(WorkspaceCommitTest, WhatGitCannotTakeIsNamedAndTheRestIsKept) {
  Workspace workspace = create(manager_);
  user_shell(workspace.tree(),
             "rm README && mkfifo README && mkfifo other && echo work > b && echo x > 'git~1'");
  const auto commit = manager_.commit(workspace, "work");
  ASSERT_TRUE(commit.ok()) << commit.error().to_string();
  EXPECT_THAT(commit->left_out, ElementsAre("README: a pipe", HasSubstr("git~1: git refuses its name")));
  EXPECT_EQ(changed(*commit), "1\t0\tb");
  EXPECT_TRUE(manager_.remove(std::move(workspace)).ok());
}

TEST_F(WorkspaceCommitTest, WhatTheOwnerIgnoresEverywhereIsNotCommitted) {
  const auto committed_by = [&](const std::string& task) {
    Workspace workspace = create(manager_, task);
    user_shell(workspace.tree(), "touch .env a.log work; echo more >> README");
    const auto commit = manager_.commit(workspace, "work");
    EXPECT_TRUE(manager_.remove(std::move(workspace)).ok());
    if (!commit.ok()) return commit.error().to_string();
    return git("diff --name-only main " + commit->id + " | xargs") + "; " + commit->notes.at(0);
  };
  spill(dir_ / "settings/git/ignore", ".env\nREADME\n");
  ::setenv("XDG_CONFIG_HOME", (dir_ / "settings").c_str(), 1);  // NOLINT(concurrency-mt-unsafe)
  EXPECT_EQ(committed_by("usual"), "README a.log work; left out by your global ignore file: .env");
  ::unsetenv("XDG_CONFIG_HOME");  // NOLINT(concurrency-mt-unsafe)
  sh("echo '*.log' > dotfile; ln -s dotfile named");
  git("config core.excludesFile " + dir_ / "named");
  EXPECT_EQ(committed_by("named"), ".env README work; left out by your global ignore file: a.log");
}

TEST_F(WorkspaceCommitTest, PythonsCacheIsNotCommitted) {
  Workspace workspace = create(manager_);
  user_shell(workspace.tree(), "mkdir __pycache__; touch a.py __pycache__/a.cpython-315.pyc sample.pyc");
  const auto commit = manager_.commit(workspace, "work");
  ASSERT_TRUE(commit.ok()) << commit.error().to_string();
  EXPECT_EQ(git("diff --name-only main " + commit->id + " | xargs"), "a.py sample.pyc");
}

TEST_F(WorkspaceCommitTest, LinksWhereFoldersAreKeptOut) {
  sh("cd repo && echo node_modules/ > .gitignore && git add -A && git commit -qm ignore");
  Workspace workspace = create(manager_);
  user_shell(workspace.tree(),
             "ln -s /opt/deps node_modules && ln -s README inside && ln -s /etc/hosts outside");
  const auto commit = manager_.commit(workspace, "work");
  ASSERT_TRUE(commit.ok()) << commit.error().to_string();
  EXPECT_EQ(git("diff --name-only main " + commit->id), "inside\noutside");
  EXPECT_THAT(commit->notes,
              ElementsAre(HasSubstr("node_modules is a link"), HasSubstr("outside is a link that leads")));
  EXPECT_EQ(user_shell(workspace.tree(), "readlink node_modules"), "/opt/deps");
  EXPECT_TRUE(manager_.remove(std::move(workspace)).ok());
}

TEST_F(WorkspaceCommitTest, ARecordThatSomebodyRemovedIsMadeAnew) {
  Workspace workspace = create(manager_);
  user_shell(workspace.tree(), "echo work > b && rm README");
  sh("mv workspaces away && git -C repo worktree prune && mv away workspaces");
  EXPECT_NE(sh("ls repo/.git/worktrees"), "");  // it is locked
  sh("rm -rf repo/.git/worktrees && git -C repo branch -D -q ez/r1.tasks/t.1");
  const auto commit = manager_.commit(workspace, "work");
  ASSERT_TRUE(commit.ok()) << commit.error().to_string();
  EXPECT_EQ(changed(*commit), "0\t1\tREADME\n1\t0\tb");
  EXPECT_EQ(git("rev-parse " + workspace.branch()), commit->id);
  EXPECT_TRUE(manager_.remove(std::move(workspace)).ok());
  EXPECT_EQ(sh("ls -A workspaces repo/.git/worktrees 2>/dev/null | grep ez- || true"), "");
}

TEST_F(WorkspaceCommitTest, WorkThatCannotBeStoredStaysUntilItCan) {
  Workspace workspace = create(manager_);
  spill(workspace.tree() + "/b", "work\n");
  const std::string tree = workspace.tree();
  sh("mv repo/.git/objects repo/.git/away");
  ASSERT_FALSE(manager_.commit(workspace, "work").ok());
  manager_.leave(std::move(workspace));
  EXPECT_EQ(slurp(tree + "/b"), "work\n");
  sh("rm -rf repo/.git/objects; mv repo/.git/away repo/.git/objects");
  EXPECT_EQ(*manager_.recover(), 1U);
  EXPECT_EQ(git("show ez/r1.tasks/t.1:b"), "work");
}

TEST_F(WorkspaceCommitTest, ABrokenLimitKeepsTheSmallFiles) {
  sh("cd repo && echo target/ > .gitignore && git add -A && git commit -qm ignore");
  Workspace workspace = create(manager_);
  user_shell(workspace.tree(),
             "mkdir target && truncate -s 50M target/x && truncate -s 11M core && echo c > src.c");
  const auto commit = manager_.commit(workspace, "work", true);
  ASSERT_TRUE(commit.ok()) << commit.error().to_string();
  EXPECT_EQ(changed(*commit), "1\t0\tsrc.c");
  EXPECT_THAT(commit->left_out, ElementsAre(HasSubstr("core: 11 MiB")));
  EXPECT_TRUE(manager_.remove(std::move(workspace)).ok());
}

TEST_F(WorkspaceCommitTest, SubmodulesAreFilledAndChangesInThemAreKeptAndNamed) {
  sh("git init -q -b main inner && (cd inner && echo i > i && git add i && git commit -qm i) && git init -q "
     "-b main lib && "
     "cd lib && echo l > l && printf '*.o\\n' > .gitignore && git add -A && git -c "
     "protocol.file.allow=always submodule "
     "--quiet add ../inner in && git commit -qm l && cd ../repo && git -c protocol.file.allow=always "
     "submodule --quiet "
     "add ../lib third/lib && git commit -qm lib && git -c protocol.file.allow=always submodule --quiet "
     "update --init "
     "--recursive");
  WorkspaceManager reusing(options(1));
  for (const bool deinit : {false, true}) {
    if (deinit) git("submodule --quiet deinit --all -f");
    Workspace workspace = create(reusing);
    EXPECT_EQ(slurp(workspace.tree() + "/third/lib/l"), "l\n");
    EXPECT_EQ(slurp(workspace.tree() + "/third/lib/in/i"), "i\n");
    EXPECT_TRUE(workspace.notes().empty());
    user_shell(workspace.tree(), "touch third/lib/l third/lib/made.o; echo mine > mine");
    auto commit = reusing.commit(workspace, "work");
    ASSERT_TRUE(commit.ok()) << commit.error().to_string();
    EXPECT_TRUE(commit->in_modules.empty());
    EXPECT_EQ(changed(*commit), "1\t0\tmine");
    user_shell(workspace.tree(), "echo n > third/lib/new.c; echo more >> third/lib/in/i");
    commit = reusing.commit(workspace, "work");
    ASSERT_TRUE(commit.ok()) << commit.error().to_string();
    EXPECT_THAT(commit->in_modules, ElementsAre("third/lib/new.c", "third/lib/in/i"));
    EXPECT_EQ(git("show " + commit->id + ":third/lib/new.c"), "n");
    EXPECT_EQ(git("show " + commit->id + ":third/lib/in/i"), "i\nmore");
    EXPECT_TRUE(reusing.remove(std::move(workspace)).ok());
    Workspace next = create(reusing, "look", WorkspaceMode::kRead);
    EXPECT_EQ(user_shell(next.tree(), "ls third/lib third/lib/in"), "third/lib:\nin\nl\n\nthird/lib/in:\ni");
    EXPECT_TRUE(reusing.remove(std::move(next)).ok());
  }
  sh("rm -rf repo/.git/modules");
  Workspace empty = create(reusing, "empty", WorkspaceMode::kRead);
  EXPECT_THAT(empty.notes(), ElementsAre(HasSubstr("the submodule third/lib is empty")));
  EXPECT_TRUE(reusing.remove(std::move(empty)).ok());
}

TEST_F(WorkspaceCommitTest, LargeFilesLieInThePlaceOfTheirPointers) {
  const auto pointer = [](const std::string& bytes) {
    return "version https://git-lfs.github.com/spec/v1\noid sha256:" + sha256_hex(bytes) + "\nsize " +
           std::to_string(bytes.size()) + "\n";
  };
  const auto object = [&](const std::string& bytes) {
    const std::string sha = sha256_hex(bytes);
    return repository_ + "/.git/lfs/objects/" + sha.substr(0, 2) + "/" + sha.substr(2, 2) + "/" + sha;
  };
  spill(repository_ + "/.gitattributes", "*.bin filter=lfs diff=lfs merge=lfs -text\n");
  for (const char* name : {"a", "b", "c"})
    spill(repository_ + "/" + name + ".bin", pointer(std::string(name) + " large"));
  spill(object("a large"), "a large");
  spill(object("b large"), "b large");
  git("add -A && git commit -qm large && git config filter.lfs.clean 'git-lfs clean -- %f' && git config "
      "filter.lfs.smudge 'git-lfs smudge -- %f' && git config filter.lfs.required true");
  Workspace workspace = create(manager_);
  EXPECT_EQ(slurp(workspace.tree() + "/a.bin"), "a large");
  EXPECT_EQ(slurp(workspace.tree() + "/c.bin"), pointer("c large"));
  EXPECT_THAT(workspace.notes(),
              ElementsAre(HasSubstr("only pointers, the clone does not have them: c.bin")));
  EXPECT_EQ(user_shell(workspace.tree(),
                       "git -c filter.lfs.required=false -c filter.lfs.clean= status --porcelain"),
            "");
  spill(workspace.tree() + "/b.bin", "b, changed");
  spill(workspace.tree() + "/new.bin", "new");
  spill(workspace.tree() + "/text", "text\n");
  const auto commit = manager_.commit(workspace, "work");
  ASSERT_TRUE(commit.ok()) << commit.error().to_string();
  EXPECT_EQ(git("diff --name-only main " + commit->id), "b.bin\nnew.bin\ntext");
  EXPECT_EQ(git("cat-file blob " + commit->id + ":b.bin") + "\n", pointer("b, changed"));
  EXPECT_EQ(git("cat-file blob " + commit->id + ":new.bin") + "\n", pointer("new"));
  EXPECT_EQ(slurp(object("b, changed")) + slurp(object("new")), "b, changednew");
  EXPECT_TRUE(manager_.remove(std::move(workspace)).ok());
}

}  // namespace
}  // namespace ez::agents
