#include "cluster/member/change_tap.h"

#include <gtest/gtest.h>

#include <future>

#include "backup/repository/folders.h"
#include "backup/repository/scratch_store.h"
#include "base/clock.h"
#include "base/random.h"
#include "cluster/objects/store_objects.h"

namespace ez::backup {
namespace {

struct SlowBucketWatcher final : cluster::ChangeWatcher {
  void before_commit(const cluster::Transaction&) override {}
  void before_remove(const std::string&) override {
    began.set_value();
    may_end.get_future().wait();
  }
  std::promise<void> began, may_end;
};

TEST(ChangeTap, CommitsGoOnWhileTheEndOfAWatchWaitsForTheBucket) {
  const auto folder = ScratchFolder::create("");
  ASSERT_TRUE(folder.ok());
  auto store = open_scratch_store(folder->path() + "/store");
  ASSERT_TRUE(store.ok());
  auto objects = cluster::objects_in(**store, system_clock(), system_random());
  const auto tap = cluster::ChangeTap::attach(*store, objects);
  SlowBucketWatcher watcher;
  tap->watch(&watcher);
  const auto removal = std::async(std::launch::async, [&] { EXPECT_TRUE(objects->remove("a").ok()); });
  watcher.began.get_future().wait();
  const auto ending = std::async(std::launch::async, [&] { tap->watch(nullptr); });
  EXPECT_EQ(ending.wait_for(std::chrono::milliseconds(50)), std::future_status::timeout);
  const auto commit = std::async(std::launch::async, [&] {
    EXPECT_TRUE((*store)->commit({.puts = {{"key", "value"}}}).ok());
  });
  EXPECT_EQ(commit.wait_for(std::chrono::seconds(30)), std::future_status::ready);
  watcher.may_end.set_value();
}

}  // namespace
}  // namespace ez::backup
