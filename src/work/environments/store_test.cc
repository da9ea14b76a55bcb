#include "environments/store.h"

#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
#include <condition_variable>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <mutex>
#include <thread>

namespace ez::environments {
namespace {

namespace fs = std::filesystem;

class StoreTest : public ::testing::Test {
 protected:
  void SetUp() override {
    std::string name = fs::temp_directory_path() / "ez-store-XXXXXX";
    ASSERT_NE(::mkdtemp(name.data()), nullptr);
    root_ = name;
  }
  void TearDown() override { fs::remove_all(root_); }

  EnvironmentStore store(std::uint64_t budget = 1000) const {
    return EnvironmentStore({root_ + "/environments", budget,
                             [](const std::string& folder) {
                               fs::remove_all(folder);
                               return Status();
                             },
                             [](const std::string& folder) {
                               return fs::exists(folder + "/size") ? fs::file_size(folder + "/size") : 1;
                             }});
  }
  // Makes an environment of so many bytes.
  static EnvironmentStore::Request request(const std::string& key, std::size_t bytes = 1) {
    EnvironmentStore::Request request;
    request.key = key;
    request.title = "title of " + key;
    request.make = [bytes](const std::string& folder) {
      std::ofstream(folder + "/size") << std::string(bytes, 'x');
      return Status();
    };
    return request;
  }
  std::string root_;
};

TEST_F(StoreTest, OnlyTheTwoNewestOfAGroupOutlastTheirGrace) {
  EnvironmentStore store = this->store();
  int age = 100;
  for (const std::string key : {"other", "1-a", "1-b", "2-b", "1-c"}) {
    EnvironmentStore::Request request = this->request(key);
    request.group = key == "other" ? "another" : "shop";
    ASSERT_TRUE(store.get(request).ok());
    std::ofstream(store.folder_of(key) + "/environment.json")
        << R"({"bytes": 1, "group": ")" << request.group << "\"}";
    fs::last_write_time(store.folder_of(key) + ".lock",
                        fs::file_time_type::clock::now() - std::chrono::minutes(--age));
    EXPECT_TRUE(store.keys_ending("-a").size() == (key == "other" || key == "1-c" ? 0U : 1U)) << key;
  }
  EXPECT_EQ(store.list().size(), 4U);
}

TEST_F(StoreTest, OneMakesItAndTheOthersWaitForIt) {
  EnvironmentStore store = this->store();
  std::atomic<int> made{0};
  std::atomic<int> waited{0};
  std::mutex mutex;
  std::condition_variable changed;
  const auto ask = [&] {
    EnvironmentStore::Request request = this->request("a");
    request.make = [&](const std::string& folder) {
      ++made;
      // It ends only when the others have been told that they wait.
      std::unique_lock lock(mutex);
      changed.wait(lock, [&] { return waited == 4; });
      std::ofstream(folder + "/size") << "x";
      return Status();
    };
    request.tell = [&](std::string_view) {
      const std::lock_guard lock(mutex);
      ++waited;
      changed.notify_all();
    };
    const auto held = store.get(request);
    ASSERT_TRUE(held.ok()) << held.error().to_string();
    EXPECT_TRUE(fs::exists(held->folder() + "/size"));
  };
  std::vector<std::thread> threads;
  for (int i = 0; i < 5; ++i) threads.emplace_back(ask);
  for (std::thread& thread : threads) thread.join();
  EXPECT_EQ(made, 1);
  EXPECT_FALSE(store.get(request("a"))->is_new());
}

TEST_F(StoreTest, WhoWaitedForAFailureGetsItsErrorAndTheNextTriesAgain) {
  EnvironmentStore store = this->store();
  std::atomic<int> made{0};
  std::atomic<bool> waits{false};
  EnvironmentStore::Request failing = request("a");
  failing.make = [&](const std::string&) -> Status {
    ++made;
    while (!waits) std::this_thread::yield();
    return Error(Code::EnvironmentFailed, "npm said no");
  };
  std::thread first([&] { EXPECT_FALSE(store.get(failing).ok()); });
  while (made == 0) std::this_thread::yield();
  EnvironmentStore::Request second = failing;
  second.tell = [&](std::string_view) { waits = true; };
  const auto told = store.get(second);
  first.join();
  ASSERT_FALSE(told.ok());
  EXPECT_EQ(told.error().code(), Code::EnvironmentFailed);
  EXPECT_EQ(told.error().message(), "npm said no");
  EXPECT_EQ(made, 1);
  EXPECT_TRUE(store.get(request("a")).ok());
}

TEST_F(StoreTest, WhatAKilledProcessWasMakingIsNeverUsed) {
  const pid_t pid = ::fork();
  if (pid == 0) {
    EnvironmentStore::Request request = this->request("a");
    request.make = [](const std::string& folder) -> Status {
      std::ofstream(folder + "/half") << "half";
      ::kill(::getpid(), SIGKILL);
      return {};
    };
    [[maybe_unused]] const auto never = store().get(request);
    ::_exit(1);
  }
  int status = 0;
  ::waitpid(pid, &status, 0);
  ASSERT_TRUE(WIFSIGNALED(status));
  EnvironmentStore store = this->store();
  EXPECT_FALSE(store.find("a"));
  EXPECT_TRUE(store.list().empty());
  {
    const auto held = store.get(request("a"));
    ASSERT_TRUE(held.ok());
    EXPECT_TRUE(held->is_new());
    EXPECT_FALSE(fs::exists(held->folder() + "/half"));
  }
  fs::create_directories(root_ + "/environments/b.new/inner");
  store.sweep();
  EXPECT_FALSE(fs::exists(root_ + "/environments/b.new"));
  EXPECT_FALSE(fs::exists(root_ + "/environments/b.lock"));
  EXPECT_TRUE(store.find("a"));
}

TEST_F(StoreTest, TheLeastRecentlyUsedGoesUnlessItIsInUse) {
  EnvironmentStore store = this->store(250);
  const auto used = store.get(request("oldest", 100));
  ASSERT_TRUE(used.ok());
  for (const char* key : {"old", "young"}) {
    ASSERT_TRUE(store.get(request(key, 100)).ok());
  }
  EXPECT_FALSE(store.find("old"));
  EXPECT_TRUE(store.find("oldest"));
  EXPECT_TRUE(store.find("young"));
  fs::last_write_time(root_ + "/environments/oldest.lock",
                      fs::file_time_type::clock::now() - std::chrono::hours(1));
  const std::vector<EnvironmentEntry> entries = store.list();
  ASSERT_EQ(entries.size(), 2U);
  EXPECT_EQ(entries[0].key, "young");
  EXPECT_EQ(entries[0].title, "title of young");
  EXPECT_EQ(entries[0].bytes, 100U);
  EXPECT_FALSE(entries[0].in_use);
  EXPECT_TRUE(entries[1].in_use);
}

TEST_F(StoreTest, RemovingIsRefusedWhileItIsInUse) {
  EnvironmentStore store = this->store();
  {
    const auto held = store.get(request("a"));
    ASSERT_TRUE(held.ok());
    const Status refused = store.remove("a");
    ASSERT_FALSE(refused.ok());
    EXPECT_EQ(refused.error().code(), Code::EnvironmentInUse);
  }
  EXPECT_TRUE(store.remove("a").ok());
  EXPECT_TRUE(fs::is_empty(root_ + "/environments"));
  EXPECT_EQ(store.remove("a").error().code(), Code::EnvironmentNotFound);
  EXPECT_EQ(store.remove("../a").error().code(), Code::EnvironmentNotFound);
}

TEST_F(StoreTest, AWaitEndsWhenTheTaskIsCancelled) {
  EnvironmentStore store = this->store();
  std::atomic<bool> done{false};
  std::atomic<bool> begun{false};
  EnvironmentStore::Request slow = request("a");
  slow.make = [&](const std::string&) {
    begun = true;
    while (!done) std::this_thread::yield();
    return Status();
  };
  std::thread maker([&] { EXPECT_TRUE(store.get(slow).ok()); });
  while (!begun) std::this_thread::yield();
  EnvironmentStore::Request waiting = request("a");
  std::atomic<int> asked{0};
  waiting.cancelled = [&] { return ++asked > 1; };
  const auto told = store.get(waiting);
  done = true;
  maker.join();
  ASSERT_FALSE(told.ok());
  EXPECT_EQ(told.error().code(), Code::TaskCancelled);
}

}  // namespace
}  // namespace ez::environments
