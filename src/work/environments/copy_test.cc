#include "environments/copy.h"

#include <gtest/gtest.h>
#include <sys/stat.h>

#include <filesystem>
#include <fstream>
#include <sstream>

namespace ez::environments {
namespace {

namespace fs = std::filesystem;

TEST(CopyTest, FilesLinksModesAndTimesAreThoseOfTheOriginal) {
  std::string root = fs::temp_directory_path() / "ez-copy-XXXXXX";
  ASSERT_NE(::mkdtemp(root.data()), nullptr);
  fs::create_directories(root + "/from/inner/closed");
  fs::create_directories(root + "/to");
  std::ofstream(root + "/from/inner/run") << std::string(200'000, 'x') + "end";
  fs::permissions(root + "/from/inner/run", fs::perms(0755));
  fs::last_write_time(root + "/from/inner/run", fs::file_time_type::clock::now() - std::chrono::hours(5));
  fs::create_symlink("../../outside", root + "/from/inner/link");
  ::mkfifo((root + "/from/pipe").c_str(), 0600);
  std::ofstream(root + "/to/link") << "in the way";
  fs::create_symlink("inner", root + "/from/link");
  fs::permissions(root + "/from/inner/closed", fs::perms(0555));

  const Status copied = copy_tree(root + "/from", root + "/to");
  ASSERT_TRUE(copied.ok()) << copied.error().to_string();
  std::ostringstream text;
  text << std::ifstream(root + "/to/inner/run").rdbuf();
  EXPECT_EQ(text.str().size(), 200'003U);
  EXPECT_TRUE(text.str().ends_with("end"));
  EXPECT_EQ(fs::status(root + "/to/inner/run").permissions(), fs::perms(0755));
  EXPECT_EQ(fs::last_write_time(root + "/to/inner/run"), fs::last_write_time(root + "/from/inner/run"));
  EXPECT_EQ(fs::read_symlink(root + "/to/inner/link"), "../../outside");
  EXPECT_EQ(fs::read_symlink(root + "/to/link"), "inner");
  EXPECT_EQ(fs::status(root + "/to/inner/closed").permissions(), fs::perms(0555));
  EXPECT_FALSE(fs::exists(root + "/to/pipe"));
  EXPECT_FALSE(copy_tree(root + "/absent", root + "/to").ok());
  fs::remove_all(root);
}

}  // namespace
}  // namespace ez::environments
