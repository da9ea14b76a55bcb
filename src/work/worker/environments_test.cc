// Attempts on prepared environments: environments.cc, workspace_prepared.cc. Each test runs with a place, and
// with copies, as on a machine that allows none.
#include "workplace/environment/environments.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "worker/test_worker.h"

namespace ez::agents {
namespace {

using environments::Cloning;
using testing::HasSubstr;
using testing::Not;

class EnvironmentsTest : public ::testing::TestWithParam<Cloning> {
 protected:
  void SetUp() override {
    EZ_NEED_SANDBOX();
    if (is_mounted(GetParam()) && !environments::Place::probe(dir_.path(), GetParam()).ok())
      GTEST_SKIP() << "no places on this kernel";
    spill(repository_ + "/lock", "one\n");
    spill(repository_ + "/.gitignore", "deps/\n");
    user_shell(repository_, "git add -A && git commit -qm lock");
  }
  WorkspaceManager::Options options() {
    WorkspaceManager::Options options;
    options.root = dir_ / "workspaces";
    options.reserve_bytes = 1 << 20;
    options.cloning = GetParam();
    return options;
  }
  // Installs what `lock` says.
  static Value wish(
      const std::string& setup = "mkdir deps; cp lock deps/version; echo INSTALLED; echo h > ~/made") {
    return Value::Map{{"setup", setup}, {"key", Value::List{"lock"}}, {"env", Value::Map{{"LEVEL", 3}}}};
  }
  protocol::WorkItem item(const std::string& task, const std::string& command,
                          const Value& environment = wish()) {
    protocol::WorkItem item;
    item.run = "r1";
    item.task = task;
    item.attempt = 1;
    item.run_command = command;
    item.environment = environment;
    item.workspace.mode = "write";
    item.workspace.repository = repository_;
    item.workspace.run_branch = "ez/r1";
    item.workspace.branch = "ez/r1/" + task + ".1";
    return item;
  }
  protocol::TaskResult run(const protocol::WorkItem& item) {
    const std::size_t before = log_.text().size();
    const protocol::TaskResult done = runner_.run(item, log_, cancel_);
    printed_ = log_.text().substr(before);
    return done;
  }
  protocol::TaskResult merge(protocol::WorkItem item, const protocol::TaskResult& done,
                             const std::string& verify) {
    item.kind = protocol::WorkKind::kMerge;
    item.merge = {done.branch, done.commit, "ez/r1", "", verify};
    return run(item);
  }
  std::string git(const std::string& arguments) { return user_shell(repository_, "git " + arguments); }

  TempDir dir_;
  std::string repository_ = make_repository(dir_);
  Sandbox sandbox_;
  WorkspaceManager workspaces_{options()};
  Environments environments_{sandbox_, workspaces_, dir_ / "workspaces/environments"};
  FolderArtifacts artifacts_{dir_ / "blobs"};
  TestWorker runner_{{sandbox_, workspaces_, &environments_}, artifacts_};
  MemoryLog log_;
  Cancellation cancel_;
  std::string printed_;
};

TEST_P(EnvironmentsTest, IsMadeOnceAndEachAttemptChangesItsOwn) {
  const protocol::TaskResult first = run(item("a", R"x(
cat deps/version ~/made; echo "level $LEVEL"
[ -z "$(git status --porcelain)" ] && echo clean
rm -r deps src; echo more > ~/made; echo new > new; echo changed > README)x"));
  ASSERT_EQ(first.outcome, protocol::Outcome::kSucceeded) << first.error_message << log_.text();
  EXPECT_THAT(printed_, HasSubstr("INSTALLED\n"));
  EXPECT_THAT(printed_, HasSubstr("one\nh\nlevel 3\nclean\n"));
  EXPECT_EQ(git("diff --name-status main " + first.commit), "M\tREADME\nA\tnew\nD\tsrc/a.txt");
  const protocol::TaskResult second =
      run(item("b", "cat deps/version ~/made src/a.txt | tr '\\n' ' '; mkdir deps/other"));
  ASSERT_EQ(second.outcome, protocol::Outcome::kSucceeded) << second.error_message << log_.text();
  EXPECT_THAT(printed_, Not(HasSubstr("INSTALLED")));
  EXPECT_THAT(printed_, HasSubstr("one h 1 2 3 4 5"));
  EXPECT_EQ(second.commit, "");
  EXPECT_EQ(environments_.store().list().size(), 1U);
  EXPECT_FALSE(environments_.store().list()[0].in_use);
  EXPECT_EQ(user_shell(dir_.path(), "ls workspaces"), "environments");
}

TEST_P(EnvironmentsTest, AMergeIsCheckedWithWhatItsOwnLockFileAsksFor) {
  const protocol::WorkItem work = item("a", "cat deps/version; echo two > lock");
  const protocol::TaskResult done = run(work);
  ASSERT_EQ(done.outcome, protocol::Outcome::kSucceeded) << log_.text();
  EXPECT_THAT(printed_, HasSubstr("one\n"));
  const protocol::TaskResult merged = merge(work, done, "grep two deps/version");
  EXPECT_EQ(merged.outcome, protocol::Outcome::kSucceeded) << merged.error_message << log_.text();
  EXPECT_THAT(printed_, HasSubstr("INSTALLED\n"));
  // The next attempt starts on the newer commit, and needs no other environment than the check did.
  const protocol::TaskResult next = run(item("b", "cat deps/version lock"));
  EXPECT_EQ(next.outcome, protocol::Outcome::kSucceeded);
  EXPECT_THAT(printed_, HasSubstr("two\ntwo\n"));
  EXPECT_THAT(printed_, Not(HasSubstr("INSTALLED")));
}

TEST_P(EnvironmentsTest, NobodyWorksOnASetupThatFailed) {
  const protocol::TaskResult done = run(item("a", "echo WORKED", wish("echo no such package; exit 7")));
  EXPECT_EQ(done.error_code, "ENVIRONMENT_FAILED");
  EXPECT_THAT(done.error_message, HasSubstr("status 7\nno such package"));
  EXPECT_THAT(printed_, Not(HasSubstr("WORKED")));
  EXPECT_EQ(run(item("b", "true", Value::Map{{"setups", "x"}})).error_code, "REQUEST_INVALID");
}

TEST_P(EnvironmentsTest, WhatTheRepositorySaysHoldsUnlessTheTaskSaysNone) {
  spill(repository_ + "/.ez/environment.yaml", "setup: mkdir deps; touch deps/own stray\n");
  git("add -A");
  git("commit -qm environment");
  const protocol::TaskResult done = run(item("a", "ls deps; ls", Value()));
  EXPECT_EQ(done.outcome, protocol::Outcome::kSucceeded) << log_.text();
  EXPECT_THAT(printed_, HasSubstr("own\n"));
  EXPECT_THAT(printed_, HasSubstr("which are removed: stray"));
  EXPECT_EQ(done.commit, "");
  EXPECT_EQ(run(item("b", "[ ! -e deps ]", "none")).outcome, protocol::Outcome::kSucceeded) << log_.text();
}

TEST_P(EnvironmentsTest, AGuessThatFailsStopsNobody) {
  spill(repository_ + "/requirements.txt", "./missing\n");
  git("add -A");
  git("commit -qm requirements");
  EXPECT_EQ(run(item("a", "echo WORKED", Value())).outcome, protocol::Outcome::kSucceeded) << log_.text();
  EXPECT_THAT(printed_, HasSubstr("the work goes on without it"));
  EXPECT_THAT(printed_, HasSubstr("WORKED"));
  EXPECT_EQ(run(item("b", "echo WORKED", Value())).outcome, protocol::Outcome::kSucceeded);
  EXPECT_THAT(printed_, HasSubstr("could not be installed earlier"));
}

TEST_P(EnvironmentsTest, ServicesAreSeededOnceAndEachAttemptHasItsOwn) {
  const Value::Map page{
      {"run", "mkdir -p ~/site; cd ~/site; exec python3 -m http.server 9200 --bind 127.0.0.1"},
      {"ready", "curl -sf -o /dev/null http://127.0.0.1:9200/"},
      {"setup", "curl -sf http://127.0.0.1:9200/ > /dev/null; echo seeded > ~/site/page"}};
  const Value wish = Value::Map{{"services", Value::Map{{"page", page}}}};
  const std::string read = "curl -sf http://127.0.0.1:9200/page";
  protocol::WorkItem first = item("a", read + "; echo mine > ~/site/page; " + read, wish);
  first.verify = read;
  EXPECT_EQ(run(first).outcome, protocol::Outcome::kSucceeded) << log_.text();
  EXPECT_THAT(printed_, HasSubstr("seeded\nmine\n"));
  EXPECT_EQ(run(item("b", read, wish)).outcome, protocol::Outcome::kSucceeded) << log_.text();
  EXPECT_THAT(printed_, HasSubstr("\nseeded\n"));
  const protocol::TaskResult failed =
      run(item("c", "true",
               Value::Map{{"services", Value::Map{{"page", Value::Map{{"run", "echo no such thing; exit 3"},
                                                                      {"ready", "false"}}}}}}));
  EXPECT_EQ(failed.error_code, "ENVIRONMENT_FAILED");
  EXPECT_THAT(failed.error_message, HasSubstr("the service page ended: no such thing"));
}

TEST_P(EnvironmentsTest, WorkOfADeadWorkerIsKept) {
  ASSERT_EQ(run(item("a", "true")).outcome, protocol::Outcome::kSucceeded) << log_.text();
  const std::string key = environments_.store().list()[0].key;
  WorkspaceRequest request{WorkspaceMode::kWrite, "r1", "dead", 1, repository_, "", "ez/r1",
                           "ez/r1/dead.1",        ""};
  auto workspace = workspaces_.create(request, environments_.store().find(key));
  ASSERT_TRUE(workspace.ok()) << workspace.error().to_string();
  user_shell(workspace->tree(),
             "echo half > half; rm -r src; mkdir src; echo b > src/b; rm lock; echo more > deps/more; echo "
             "changed > README");
  workspaces_.leave(std::move(*workspace));
  ASSERT_TRUE(environments_.store().remove(key).ok());  // also when others needed its room
  ASSERT_TRUE(workspaces_.recover().ok());
  EXPECT_EQ(git("diff --name-status main ez/r1.tasks/dead.1"),
            "M\tREADME\nA\thalf\nD\tlock\nD\tsrc/a.txt\nA\tsrc/b");
}

INSTANTIATE_TEST_SUITE_P(With, EnvironmentsTest,
                         ::testing::Values(Cloning::kOverlay, Cloning::kFuse, Cloning::kCopy),
                         [](const auto& test) {
                           return test.param == Cloning::kFuse ? "fuse" : std::string(to_text(test.param));
                         });

}  // namespace
}  // namespace ez::agents
