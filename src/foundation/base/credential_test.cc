#include "base/credential.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "base/file_io.h"
#include "base/unique_fd.h"
#include "base/utf16.h"

namespace ez {
namespace {

TEST(CredentialFile, FollowsItsFileAndKeepsTheLastGoodValue) {
  const std::string path = testing::TempDir() + "ez-credential-" + std::to_string(::getpid());
  const Credential credential = Credential::in_file(path);
  EXPECT_FALSE(credential.read().ok());
  const std::pair<std::string, const char*> steps[] = {{"one", "one"},
                                                       {"two", "two"},
                                                       {"", "two"},
                                                       {"a\nb", "two"},
                                                       {std::string(2'000'000, 'x'), "two"},
                                                       {"\xEF\xBB\xBF three\r\n", "three"},
                                                       {"\xFF\xFE" + to_utf16("four\r\n", false), "four"}};
  for (const auto& [content, expected] : steps) {
    std::ofstream(path) << content;
    EXPECT_EQ(credential.value(), expected);
  }
  std::filesystem::remove(path);
  EXPECT_EQ(credential.value(), "four");
}

TEST(CredentialFile, APipeIsReadOnce) {
  int ends[2];
  ASSERT_EQ(::pipe(ends), 0);
  const UniqueFd out(ends[0]);
  ASSERT_TRUE(write_fully(UniqueFd(ends[1]).get(), "piped\n"));
  const auto credential = Credential::open("/dev/fd/" + std::to_string(out.get()));
  ASSERT_TRUE(credential.ok());
  EXPECT_EQ(credential->value(), "piped");
}

}  // namespace
}  // namespace ez
