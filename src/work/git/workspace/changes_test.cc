#include "git/workspace/changes.h"

#include <gtest/gtest.h>

#include "sandbox/test_support.h"

namespace ez::agents {
namespace {

class ChangesTest : public ::testing::Test {
 protected:
  // What a script of the user's changes in one commit.
  Changes changes(const std::string& script, std::optional<std::size_t> only = std::nullopt) {
    user_shell(repository_, script + "\ngit add -A && git commit -qm change");
    auto git = Git::open(repository_);
    EXPECT_TRUE(git.ok());
    auto found = read_changes(*git, user_shell(repository_, "git rev-parse HEAD~"),
                              user_shell(repository_, "git rev-parse HEAD"), only);
    EXPECT_TRUE(found.ok()) << found.error().to_string();
    return found.ok() ? std::move(*found) : Changes{};
  }

  TempDir dir_;
  std::string repository_ = make_repository(dir_);
};

TEST_F(ChangesTest, NamesWhatBecameOfEachFile) {
  const Changes found = changes(
      "printf '1\\n2\\nthree\\n4\\n5\\n' > src/a.txt\ngit mv README LIESMICH\nprintf 'a\\0b' > data\nln -s "
      "a.txt src/link\n"
      "printf 'diff --git a/x b/x\\n' > trap");
  ASSERT_EQ(found.files.size(), 5u);
  EXPECT_EQ(found.more, 0u);
  EXPECT_EQ(found.files[0].path, "LIESMICH");
  EXPECT_EQ(found.files[0].old_path, "README");
  EXPECT_EQ(found.files[0].status, 'R');
  EXPECT_EQ(found.files[0].patch, "");
  EXPECT_TRUE(found.files[1].binary);
  EXPECT_EQ(found.files[2].path, "src/a.txt");
  EXPECT_EQ(found.files[2].patch, "@@ -1,5 +1,5 @@\n 1\n 2\n-3\n+three\n 4\n 5\n");
  EXPECT_EQ(found.files[3].path, "src/link");
  EXPECT_EQ(found.files[4].patch, "@@ -0,0 +1 @@\n+diff --git a/x b/x\n");
  EXPECT_EQ(found.added, 3);
  EXPECT_EQ(found.removed, 1);
}

TEST_F(ChangesTest, AFileThatBecomesALinkIsOneFile) {
  const Changes found = changes("rm README && ln -s src/a.txt README && echo z > z");
  ASSERT_EQ(found.files.size(), 2u);
  EXPECT_EQ(found.files[0].status, 'T');
  EXPECT_EQ(found.files[0].patch,
            "@@ -1 +0,0 @@\n-hello\n@@ -0,0 +1 @@\n+src/a.txt\n\\ No newline at end of file\n");
  EXPECT_EQ(found.files[1].patch, "@@ -0,0 +1 @@\n+z\n");
}

TEST_F(ChangesTest, ALargePatchComesOnlyWhenItIsAskedForAlone) {
  const std::string script = "seq 100000 > many && echo z > z";
  const Changes all = changes(script);
  ASSERT_EQ(all.files.size(), 2u);
  EXPECT_FALSE(all.files[0].patch.has_value());
  EXPECT_EQ(all.files[0].added, 100'000);
  EXPECT_EQ(all.files[1].patch, "@@ -0,0 +1 @@\n+z\n");
  const Changes one = changes("seq 100001 > many", 0);
  ASSERT_EQ(one.files.size(), 1u);
  EXPECT_TRUE(one.files[0].patch.has_value());
  const Changes alone = changes("seq 200000 > ':(top)*'", 0);
  ASSERT_TRUE(alone.files[0].patch.has_value());
  EXPECT_GT(alone.files[0].patch->size(), 1'000'000u);
}

TEST_F(ChangesTest, ThereIsNoSuchFile) {
  auto git = Git::open(repository_);
  ASSERT_TRUE(git.ok());
  EXPECT_EQ(read_changes(*git, "HEAD", "HEAD", 0).error().code(), Code::InvalidArgument);
}

}  // namespace
}  // namespace ez::agents
