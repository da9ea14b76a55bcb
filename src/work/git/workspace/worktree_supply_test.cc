// Who gets which worktree: worktree_supply.cc, workspace_idle.cc.
#include "git/workspace/worktree_supply.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/file.h>
#include <unistd.h>

#include <set>
#include <thread>

#include "git/workspace/workspace.h"
#include "sandbox/test_support.h"

namespace ez::agents {
namespace {

using namespace std::chrono_literals;

// Two worktrees whose checkout took a second serve short attempts.
WorktreeDemand quick_returns() { return {2, 20, 0, 2, 1s, 100ms, 50ms, 2s}; }

TEST(WorktreeSupply, WaitsWhileWorktreesComeBackSoon) {
  WorktreeDemand demand = quick_returns();
  EXPECT_FALSE(should_check_out(demand));
  demand.since_return = 1s;
  EXPECT_TRUE(should_check_out(demand));
  demand.since_return.reset();
  EXPECT_TRUE(should_check_out(demand));
}

TEST(WorktreeSupply, ALongQueueLongWorkOrASmallTreeGetsANewOne) {
  WorktreeDemand demand = quick_returns();
  demand.waiting = 100;
  EXPECT_TRUE(should_check_out(demand));
  demand.waiting = 1;
  EXPECT_FALSE(should_check_out(demand));
  demand.work_took = 60s;
  EXPECT_TRUE(should_check_out(demand));
  demand = quick_returns();
  demand.checkout_took = 90ms;
  demand.work_took = 1ms;
  EXPECT_TRUE(should_check_out(demand));
}

TEST(WorktreeSupply, FewCheckoutsRunAtOnceButAStuckOneHoldsNobody) {
  WorktreeDemand demand;
  demand.checkouts = demand.lent = 1;
  EXPECT_FALSE(should_check_out(demand));
  demand.cores = 4;
  EXPECT_TRUE(should_check_out(demand));
  demand.checkouts = demand.lent = 2;
  EXPECT_FALSE(should_check_out(demand));
  demand.since_checkout = kStuckCheckout;
  EXPECT_TRUE(should_check_out(demand));
}

TEST(WorktreeSupply, ACancellationEndsTheWaitAndAFailedCheckoutFreesItsTurn) {
  const auto supply = std::make_shared<WorktreeSupply>();
  Cancellation cancel;
  cancel.cancel();
  const auto borrow = [&](bool idle) { return supply->borrow([idle] { return idle; }, false, &cancel); };
  std::vector<std::shared_ptr<WorktreeLoan>> running;
  auto loan = borrow(false);
  for (; loan.ok(); loan = borrow(false)) running.push_back(std::move(*loan));
  EXPECT_EQ(loan.error().code(), Code::TaskCancelled);
  EXPECT_FALSE(borrow(true).value()->is_new());
  ASSERT_FALSE(running.empty());
  running.pop_back();
  EXPECT_TRUE(borrow(false).value()->is_new());
}

TEST(WorktreeSupply, AMergePassesAnAttemptThatWaits) {
  const auto supply = std::make_shared<WorktreeSupply>();
  Cancellation over;
  over.cancel();
  const auto none = [] { return false; };
  std::vector<std::shared_ptr<WorktreeLoan>> running;
  for (auto loan = supply->borrow(none, false, &over); loan.ok(); loan = supply->borrow(none, false, &over))
    running.push_back(std::move(*loan));
  Cancellation waits;
  Cancellation leaves;
  const std::jthread attempt([&] {
    const auto look = [&] {
      waits.cancel();
      return false;
    };
    EXPECT_FALSE(supply->borrow(look, false, &leaves).ok());
  });
  EXPECT_TRUE(waits.wait_for(20s));
  const auto idle = [] { return true; };
  EXPECT_FALSE(supply->borrow(idle, false, &over).ok());
  EXPECT_TRUE(supply->borrow(idle, true, &over).ok());
  leaves.cancel();
}

class UsedWorktreeTest : public ::testing::Test {
 protected:
  WorkspaceManager::Options options(std::chrono::milliseconds spare_age = 1h) {
    WorkspaceManager::Options options;
    options.root = dir_ / "workspaces";
    options.reserve_bytes = 1 << 20;
    options.max_idle = 1;
    options.max_spare = 2;
    options.spare_age = spare_age;
    return options;
  }
  Workspace create(WorkspaceManager& manager, const std::string& task) {
    const std::string branch = "ez/r1/" + task;
    return manager.create({WorkspaceMode::kWrite, "r1", task, 1, repository_, "", "ez/r1", branch, ""})
        .value();
  }

  TempDir dir_;
  std::string repository_ = make_repository(dir_);
};

TEST_F(UsedWorktreeTest, NothingIsCarriedOverWithOrWithoutACommit) {
  const std::string list = "find . -path ./.git -o -printf '%p %y %m %n\\n' | sort; cat README src/*";
  WorkspaceManager manager(options());
  std::string fresh;
  int number = 0;
  for (const char* script :
       {"echo new > added; echo more >> README; rm src/a.txt", "mkdir -p empty/er",
        "echo '*.o' > .gitignore; touch a.o; chmod 600 a.o", "rm README; mkdir README; touch README/inner",
        "rm -r src; ln -s /etc src", "mkdir src/.git; touch src/.git/config", "chmod 755 README",
        "chmod 700 src", "ln README other", "rm README; mkfifo README", "echo x > 'git~1'",
        "echo '*.bin filter=lfs' > .gitattributes; echo large > a.bin"}) {
    for (const bool commits : {true, false}) {
      Workspace workspace = create(manager, "t" + std::to_string(++number));
      if (fresh.empty()) fresh = user_shell(workspace.tree(), list);
      user_shell(workspace.tree(), script);
      const Commit made = commits ? manager.commit(workspace, "work").value() : Commit();
      const std::string branch = workspace.branch();
      ASSERT_TRUE(manager.remove(std::move(workspace), commits ? &made : nullptr).ok());
      EXPECT_EQ(user_shell(repository_, "git for-each-ref --format='%(objectname)' refs/heads/" + branch),
                made.id);
      Workspace next = create(manager, "next");
      EXPECT_EQ(user_shell(next.tree(), list), fresh) << script << ", committed: " << commits;
      ASSERT_TRUE(manager.remove(std::move(next)).ok());
    }
  }
}

TEST_F(UsedWorktreeTest, SpareOnesServeTheNextItems) {
  WorkspaceManager manager(options());
  std::set<std::string> trees;
  for (int round = 0; round < 2; ++round) {
    std::vector<Workspace> all;
    for (const char* task : {"a", "b", "c"}) trees.insert(all.emplace_back(create(manager, task)).tree());
    for (Workspace& one : all) ASSERT_TRUE(manager.remove(std::move(one)).ok());
  }
  EXPECT_EQ(trees.size(), 3U);
}

TEST_F(UsedWorktreeTest, ASpareOneExpires) {
  WorkspaceManager manager(options(0ms));
  Workspace older = create(manager, "a");
  Workspace newer = create(manager, "b");
  const std::string older_root = older.root();
  const std::string newer_root = newer.root();
  const UniqueFd owner(::open((older_root + ".owner").c_str(), O_RDONLY | O_CLOEXEC));
  ASSERT_TRUE(manager.remove(std::move(older)).ok());
  ASSERT_TRUE(manager.remove(std::move(newer)).ok());
  ASSERT_EQ(::flock(owner.get(), LOCK_EX), 0);  // its owner lets go last
  EXPECT_NE(::access(older_root.c_str(), F_OK), 0);
  EXPECT_EQ(::access(newer_root.c_str(), F_OK), 0);
}

}  // namespace
}  // namespace ez::agents
