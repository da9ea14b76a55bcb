#include "base/output_file.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <sstream>
#include <thread>
#include "base/replace_file.h"

namespace ez {
namespace {

namespace fs = std::filesystem;

class OutputFileTest : public testing::Test {
 protected:
  OutputFileTest() {
    std::string name = (fs::temp_directory_path() / "ez-output-XXXXXX").string();
    folder_ = ::mkdtemp(name.data());
  }
  ~OutputFileTest() override { fs::remove_all(folder_); }

  [[nodiscard]] std::string in(const std::string& name) const { return (folder_ / name).string(); }
  void put(const std::string& name, const std::string& text) const { std::ofstream(in(name)) << text; }
  [[nodiscard]] std::string text(const std::string& name) const {
    std::ostringstream out;
    out << std::ifstream(in(name)).rdbuf();
    return out.str();
  }
  [[nodiscard]] std::size_t entries() const {
    return static_cast<std::size_t>(std::distance(fs::directory_iterator(folder_), fs::directory_iterator()));
  }
  // The code of the error, "" when all went well.
  static std::string write(const std::string& path, const std::string& text,
                           OutputFile::Existing existing = OutputFile::Existing::kReplace) {
    const auto file = OutputFile::create(path, existing);
    if (!file.ok()) return std::string(file.error().name());
    if (const Status wrote = (*file)->write(text); !wrote.ok()) return std::string(wrote.error().name());
    const Status finished = (*file)->finish();
    return finished.ok() ? "" : std::string(finished.error().name());
  }

  fs::path folder_;
};

TEST_F(OutputFileTest, AFileIsReplacedWholeOrNotAtAll) {
  EXPECT_EQ(write(in("new"), "one"), "");
  EXPECT_EQ(text("new"), "one");
  ::chmod(in("new").c_str(), 0640);
  {
    const auto file = OutputFile::create(in("new"));
    ASSERT_TRUE(file.ok());
    ASSERT_TRUE((*file)->write("half").ok());
  }
  EXPECT_EQ(text("new"), "one");
  EXPECT_EQ(write(in("new"), "two"), "");
  EXPECT_EQ(text("new"), "two");
  EXPECT_EQ(fs::status(in("new")).permissions(), fs::perms(0640));
  EXPECT_EQ(entries(), 1U);
}

TEST_F(OutputFileTest, AFileThatIsToBeKeptIsNotTouched) {
  put("there", "mine");
  EXPECT_EQ(write(in("there"), "x", OutputFile::Existing::kKeep), "INVALID_ARGUMENT");
  EXPECT_EQ(text("there"), "mine");
  EXPECT_EQ(write(in("free"), "x", OutputFile::Existing::kKeep), "");
  EXPECT_EQ(text("free"), "x");
  { const auto unfinished = OutputFile::create(in("gone"), OutputFile::Existing::kKeep); }
  EXPECT_EQ(entries(), 2U);
}

TEST_F(OutputFileTest, LinksAreFollowed) {
  put("file", "old");
  fs::create_directory(in("d"));
  fs::create_symlink("../file", in("d/link"));
  fs::create_symlink("d/link", in("further"));
  EXPECT_EQ(write(in("further"), "new"), "");
  EXPECT_EQ(text("file"), "new");
  EXPECT_TRUE(fs::is_symlink(in("further")) && fs::is_symlink(in("d/link")));
  fs::create_symlink("d/to-be", in("into-nothing"));
  EXPECT_EQ(write(in("into-nothing"), "made"), "");
  EXPECT_EQ(text("d/to-be"), "made");
  fs::create_symlink("loop", in("loop"));
  EXPECT_EQ(write(in("loop"), "x"), "IO_FAILED");
}

TEST_F(OutputFileTest, APipeStaysOneAndGetsTheBytes) {
  ASSERT_EQ(::mkfifo(in("pipe").c_str(), 0600), 0);
  fs::create_symlink("pipe", in("link"));
  const int reader = ::open(in("pipe").c_str(), O_RDWR | O_CLOEXEC);
  ASSERT_GE(reader, 0);
  for (const auto existing : {OutputFile::Existing::kReplace, OutputFile::Existing::kKeep}) {
    EXPECT_EQ(write(in("link"), "through", existing), "");
    char got[16] = {};
    EXPECT_EQ(::read(reader, got, sizeof got), 7);
    EXPECT_STREQ(got, "through");
  }
  ::close(reader);
  EXPECT_TRUE(fs::is_fifo(in("pipe")));
  EXPECT_EQ(entries(), 2U);
}

// `ez … --out /dev/stdout >> log` must not put a new file in the log's place, nor cut it.
TEST_F(OutputFileTest, ADescriptorOfThisProcessIsWrittenWhereItStands) {
  put("log", "before ");
  const int log = ::open(in("log").c_str(), O_WRONLY | O_APPEND | O_CLOEXEC);
  ASSERT_GE(log, 0);
  fs::create_symlink("/proc/self/fd/" + std::to_string(log), in("out"));
  EXPECT_EQ(write(in("out"), "after"), "");
  EXPECT_EQ(write("/dev/fd/" + std::to_string(log), " all"), "");
  ::close(log);
  EXPECT_EQ(text("log"), "before after all");
  EXPECT_EQ(entries(), 2U);
}

TEST_F(OutputFileTest, WhatCannotBeWrittenIsNamed) {
  EXPECT_EQ(write(folder_.string(), "x"), "INVALID_ARGUMENT");
  EXPECT_EQ(write(in("no/such/folder"), "x"), "IO_FAILED");
  const auto file = OutputFile::create(in("no/such/folder"));
  EXPECT_NE(file.error().message().find(in("no/such/folder")), std::string::npos);
}

TEST_F(OutputFileTest, WritersThatReplaceOneFileAtOnceAllSucceed) {
  std::vector<std::jthread> writers;
  for (const char letter : {'a', 'b', 'c', 'd'}) {
    writers.emplace_back([this, letter] {
      for (int round = 0; round < 200; ++round) {
        ASSERT_TRUE(replace_file(in("note"), std::string(5000, letter), 0644, Durability::kUntilCrash).ok());
        const std::string seen = text("note");
        ASSERT_EQ(seen, std::string(5000, seen[0]));
      }
    });
  }
  writers.clear();
  fs::create_directory(in("folder"));
  EXPECT_FALSE(replace_file(in("folder"), "", 0644, Durability::kSynced).ok());
  EXPECT_EQ(entries(), 2U);
}

}  // namespace
}  // namespace ez
