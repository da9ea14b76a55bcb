// What .gitignore keeps out, from check to check of one run: workspace_ignored.cc.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "worker/test_worker.h"

namespace ez::agents {
namespace {

using testing::HasSubstr;
using testing::Not;

class WorkspaceIgnoredTest : public ::testing::Test {
 protected:
  void SetUp() override {
    EZ_NEED_SANDBOX();
    // Installs where it is missing, and fails where somebody has broken what it finds.
    spill(repository_ + "/build",
          "[ -d deps ] || { echo INSTALLED; mkdir deps; }\n[ ! -e deps/broken ] || exit 3\n");
    commit("printf 'deps/\\n*.o\\n' > .gitignore && echo x > old.c");
  }
  void commit(const std::string& script) {
    user_shell(repository_, script + " && git add -A && git commit -qm more");
  }
  // A task with this check, and its merge. What both printed.
  std::string run(const std::string& run, const std::string& task, const std::string& work,
                  const std::string& check = "sh build") {
    protocol::WorkItem item;
    item.run = run;
    item.task = task;
    item.attempt = 1;
    item.run_command = work;
    item.verify = check;
    item.workspace.mode = "write";
    item.workspace.repository = repository_;
    item.workspace.run_branch = "ez/" + run;
    item.workspace.branch = "ez/" + run + "/" + task + ".1";
    const std::size_t before = log_.text().size();
    const protocol::TaskResult done = runner_.run(item, log_, cancel_);
    EXPECT_EQ(done.outcome, protocol::Outcome::kSucceeded) << done.error_message << log_.text();
    last_ = done;
    item.kind = protocol::WorkKind::kMerge;
    item.merge = {done.branch, done.commit, "ez/" + run, "", check};
    const protocol::TaskResult merged = runner_.run(item, log_, cancel_);
    EXPECT_EQ(merged.outcome, protocol::Outcome::kSucceeded) << merged.error_message << log_.text();
    return log_.text().substr(before);
  }
  static WorkspaceManager::Options options(const TempDir& dir) {
    WorkspaceManager::Options options;
    options.root = dir / "workspaces";
    options.reserve_bytes = 1 << 20;
    return options;
  }

  TempDir dir_;
  std::string repository_ = make_repository(dir_);
  Sandbox sandbox_;
  WorkspaceManager workspaces_{options(dir_)};
  FolderArtifacts artifacts_{dir_ / "blobs"};
  TestWorker runner_{{sandbox_, workspaces_}, artifacts_};
  MemoryLog log_;
  Cancellation cancel_;
  protocol::TaskResult last_;
};

TEST_F(WorkspaceIgnoredTest, WhatTheCheckOfALandedTreeInstalledIsThereForItsRun) {
  const std::string first = run("r1", "a", "echo a > a; [ ! -e deps ]");
  EXPECT_THAT(first, HasSubstr("INSTALLED"));
  EXPECT_THAT(first, Not(HasSubstr("left by an earlier check")));  // not from the task's own workspace
  EXPECT_GE(last_.check_ms, 1);
  // Work itself begins as in a fresh checkout.
  const std::string second = run("r1", "b", "[ ! -e deps ] && echo b > b");
  EXPECT_THAT(second, HasSubstr("left by an earlier check of this run: deps"));
  EXPECT_THAT(second, Not(HasSubstr("INSTALLED")));
  EXPECT_EQ(last_.changed_files, 1);
  EXPECT_THAT(run("r2", "a", "echo a > a"), HasSubstr("INSTALLED"));
}

TEST_F(WorkspaceIgnoredTest, ACheckThatFailsWithItIsRepeatedWithoutIt) {
  const std::string check = "sh build && mkdir once.o && echo CHECKED";
  run("r1", "a", "echo a > a", check);
  // `once.o` is kept, and in the way of the next check.
  const std::string printed = run("r1", "b", "echo b > b", check);
  EXPECT_THAT(printed, HasSubstr("once more without"));
  EXPECT_THAT(printed, HasSubstr("CHECKED"));
  // One that fails both ways fails.
  protocol::WorkItem item;
  item.run = "r1";
  item.task = "c";
  item.verify = "echo LOOKED; false";
  item.workspace.mode = "write";
  item.workspace.repository = repository_;
  item.workspace.run_branch = "ez/r1";
  item.workspace.branch = "ez/r1/c.1";
  const std::size_t before = log_.text().size();
  const protocol::TaskResult failed = runner_.run(item, log_, cancel_);
  EXPECT_EQ(failed.error_code, "VERIFY_FAILED");
  EXPECT_EQ(failed.exit_code, 1);
  const std::string text = log_.text().substr(before);
  EXPECT_NE(text.find("LOOKED"), text.rfind("LOOKED"));
}

TEST_F(WorkspaceIgnoredTest, WhatWasBuiltOfARemovedFileIsNotUsed) {
  const std::string check = "[ -e old.c ] && cp old.c old.o || [ ! -e old.o ]";
  run("r1", "a", "echo a > a", check);
  // Its own check finds what is left of the file; its merge does not any more.
  const std::string printed = run("r1", "b", "rm old.c", check);
  const std::size_t once = printed.find("once more without");
  EXPECT_NE(once, std::string::npos);
  EXPECT_EQ(once, printed.rfind("once more without"));
  EXPECT_THAT(run("r1", "c", "echo c > c", check), Not(HasSubstr("once more without")));
}

TEST_F(WorkspaceIgnoredTest, WhatGitignoreLetsThroughMeanwhileIsNoWorkOfTheNextTask) {
  run("r1", "a", "echo a > a", "sh build; touch deps/file");
  run("r1", "b", "echo '*.o' > .gitignore", "true");
  EXPECT_EQ(last_.changed_files, 1);
  run("r1", "c", "echo c > c", "true");
  EXPECT_EQ(last_.changed_files, 1);
}

}  // namespace
}  // namespace ez::agents
