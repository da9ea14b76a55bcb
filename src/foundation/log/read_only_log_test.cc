#include "log/read_only_log.h"

#include <gtest/gtest.h>

#include "log/fake_disk.h"
#include "log/testing.h"

namespace ez::log {
namespace {

constexpr const char* kDirectory = "/data/log";

class ReadOnlyLogTest : public testing::Test {
 protected:
  // Several segments and a snapshot in the middle.
  void SetUp() override {
    auto opened = open_local_log(disk_, kDirectory, small_options(clock_, random_));
    ASSERT_TRUE(opened.ok());
    RecordingListener listener;
    ASSERT_TRUE((*opened)->start(LogIndex{0}, listener).ok());
    ASSERT_TRUE(poll_until(**opened, [&] { return listener.leading; }));
    for (std::uint64_t i = 1; i <= 40; ++i) {
      ASSERT_TRUE(
          (*opened)->append(listener.epoch, Ticket{i}, std::to_string(i) + std::string(600, 'r')).ok());
      (*opened)->poll(microseconds(0));
      if (i != 20) continue;
      auto writer = (*opened)->begin_snapshot((*opened)->last_index(), listener.epoch);
      ASSERT_TRUE(writer.ok());
      ASSERT_TRUE((*writer)->write("twenty").ok());
      ASSERT_TRUE((*writer)->commit().ok());
    }
  }
  std::map<std::string, std::string> everything() {
    std::map<std::string, std::string> out;
    for (const std::string& path : disk_.paths()) out[path] = disk_.contents(path);
    return out;
  }

  FakeDisk disk_{7};
  ManualClock clock_;
  SeededRandom random_{8};
};

TEST_F(ReadOnlyLogTest, GivesEveryRecordAndChangesNothing) {
  const auto before = everything();
  for (const std::uint64_t applied : {0U, 20U, 40U}) {
    auto opened = open_read_only_log(disk_, kDirectory);
    ASSERT_TRUE(opened.ok()) << opened.error().to_string();
    RecordingListener listener(applied);
    ASSERT_TRUE((*opened)->start(LogIndex{applied}, listener).ok());
    ASSERT_TRUE(poll_until(**opened, [&] { return listener.leading; }));
    ASSERT_EQ(listener.records.size(), 40 - applied);
    if (applied < 40) {
      EXPECT_TRUE(listener.records.back().bytes.starts_with("40r"));
    }
    EXPECT_EQ((*opened)->append(listener.epoch, Ticket{1}, "x").error().code(), Code::NotLeader);
    EXPECT_TRUE((*opened)->read(LogIndex{30})->starts_with("30r"));
    auto snapshot = (*opened)->newest_snapshot();
    ASSERT_TRUE(snapshot.ok() && *snapshot != nullptr);
    EXPECT_EQ((*snapshot)->index().value, 20U);
    EXPECT_TRUE((*opened)->seal(listener.epoch).ok());
  }
  EXPECT_EQ(everything(), before);
}

TEST_F(ReadOnlyLogTest, StandsBackWhenSomebodyWrites) {
  auto writer = open_local_log(disk_, kDirectory, small_options(clock_, random_));
  ASSERT_TRUE(writer.ok());
  EXPECT_EQ(open_read_only_log(disk_, kDirectory).error().code(), Code::DataDirLocked);
}

}  // namespace
}  // namespace ez::log
