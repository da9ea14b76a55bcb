#include "environments/place.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include <filesystem>
#include <fstream>
#include <functional>
#include <sstream>

namespace ez::environments {
namespace {

namespace fs = std::filesystem;

void write(const std::string& path, const std::string& text) { std::ofstream(path) << text; }

std::string read(const std::string& path) {
  std::ostringstream text;
  text << std::ifstream(path).rdbuf();
  return text.str();
}

// The folders of one mount; names with what parts the options of a mount.
#ifdef __SANITIZE_THREAD__
constexpr bool kChildrenHaveThreads = true;
#else
constexpr bool kChildrenHaveThreads = false;
#endif

class PlaceTest : public ::testing::Test {
 protected:
  void SetUp() override {
    std::string name = fs::temp_directory_path() / "ez-place-XXXXXX";
    ASSERT_NE(::mkdtemp(name.data()), nullptr);
    root_ = name;
    if (const Status works = Place::probe(root_); !works.ok())
      GTEST_SKIP() << "no places on this machine: " << works.error().message();
    fs::create_directories(below_ = root_ + "/be:low, a\\b");
    write(below_ + "/kept", "old");
    fs::create_directories(below_ + "/inner");
    write(below_ + "/inner/file", "old");
  }
  void TearDown() override {
    std::error_code ignored;
    for (const auto& entry : fs::directory_iterator(root_)) clear_work(entry.path() / "work");
    fs::remove_all(root_, ignored);
  }
  PlaceMount mount(const std::string& name) const {
    const std::string base = root_ + "/" + name;
    PlaceMount mount{below_, base + "/chan:ges,", base + "/work", base + "/at"};
    for (const std::string& folder : {mount.changes, mount.work, mount.at}) fs::create_directories(folder);
    return mount;
  }
  std::string root_;
  std::string below_;
};

TEST_F(PlaceTest, ChangesStayApartAndTheSharedFolderIsNeverWritten) {
  const PlaceMount one = mount("one");
  const PlaceMount two = mount("two");
  auto first = Place::make({one});
  auto second = Place::make({two});
  ASSERT_TRUE(first.ok()) << first.error().to_string();
  ASSERT_TRUE(second.ok());
  write(first->seen(0) + "/kept", "new");
  write(first->seen(0) + "/added", "new");
  fs::remove_all(first->seen(0) + "/inner");
  EXPECT_EQ(read(second->seen(0) + "/kept"), "old");
  EXPECT_EQ(read(second->seen(0) + "/inner/file"), "old");
  EXPECT_FALSE(fs::exists(second->seen(0) + "/added"));
  EXPECT_EQ(read(below_ + "/kept"), "old");
  EXPECT_EQ(read(one.changes + "/kept"), "new");
  // Nothing of it is seen outside.
  EXPECT_TRUE(fs::is_empty(one.at));
}

// Runs `work` inside as a command of the attempt would begin; its exit status.
int inside(const Place& place, const std::function<int()>& work) {
  const pid_t pid = ::fork();
  if (pid == 0) ::_exit(enter_place(place.door()) != 0 ? 99 : work());
  int status = 0;
  ::waitpid(pid, &status, 0);
  return WEXITSTATUS(status);
}

TEST_F(PlaceTest, WhoEntersSeesTheFilesWithTheirOwners) {
  if (kChildrenHaveThreads) GTEST_SKIP() << "the thread sanitizer has a thread in each child";
  const PlaceMount one = mount("one");
  auto place = Place::make({one});
  ASSERT_TRUE(place.ok());
  const std::string path = one.at + "/kept";
  EXPECT_EQ(inside(*place,
                   [&] {
                     struct stat info {};
                     return ::stat(path.c_str(), &info) == 0 && info.st_uid == ::geteuid() ? 7 : 1;
                   }),
            7);
}

TEST_F(PlaceTest, EachHasPortsOfItsOwn) {
  if (kChildrenHaveThreads) GTEST_SKIP() << "the thread sanitizer has a thread in each child";
  auto first = Place::make({});
  auto second = Place::make({});
  ASSERT_TRUE(first.ok() && second.ok());
  const auto one = listen_in(first->door(), 3128);
  const auto other = listen_in(second->door(), 3128);
  EXPECT_TRUE(one.ok()) << one.error().message();
  EXPECT_TRUE(other.ok());
  const auto again = listen_in(first->door(), 3128);
  ASSERT_FALSE(again.ok());
  EXPECT_NE(again.error().message().find("in use"), std::string::npos) << again.error().message();
}

TEST_F(PlaceTest, ATrialEndsWhileAnotherProgramLocksItsFolder) {
  const UniqueFd held(::open(root_.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  ASSERT_EQ(::flock(held.get(), LOCK_EX), 0);
  EXPECT_TRUE(Place::probe(root_).ok());
}

TEST_F(PlaceTest, NothingOfItOutlivesItsDescriptors) {
  const PlaceMount one = mount("one");
  {
    auto place = Place::make({one});
    ASSERT_TRUE(place.ok());
    write(place->seen(0) + "/added", "work");
  }
  EXPECT_EQ(read(one.changes + "/added"), "work");
  clear_work(one.work);
  auto again = Place::make({one});
  ASSERT_TRUE(again.ok()) << again.error().message();
  EXPECT_EQ(read(again->seen(0) + "/added"), "work");
}

TEST_F(PlaceTest, WhatCannotBeMountedIsAnErrorThatNamesTheStep) {
  if (kChildrenHaveThreads) GTEST_SKIP() << "the thread sanitizer has a thread in each child";
  PlaceMount missing = mount("one");
  missing.below = root_ + "/absent";
  const auto place = Place::make({missing});
  ASSERT_FALSE(place.ok());
  EXPECT_EQ(place.error().code(), Code::SandboxUnavailable);
  EXPECT_NE(place.error().message().find("overlay"), std::string::npos) << place.error().message();
}

}  // namespace
}  // namespace ez::environments
