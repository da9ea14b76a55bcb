#include "project/project.h"

#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>

#include "project/commit_tree.h"
#include "project/tree_test_support.h"
#include "sandbox/files.h"

namespace ez::project {
namespace {

TEST(ProjectTest, AMakeTargetIsFoundInEverySpelling) {
  const auto check = [](const char* text) { return look_at_project(tree_of({{"Makefile", text}})).check(); };
  for (const char* text :
       {"test :\n\tx\n", "check test:\n\tx\n", "test unit:: all\r\n", "a \\\n\ttest: b",
        "test: A = 1\ntest:\n\tx", "test: $(A:.c=.o)\n", "test: ; A=1 x", "test: ## V=1 \xe4\n"})
    EXPECT_EQ(check(text), "make test") << text;
  for (const char* text : {"test := 1", "test ::= 1", ".PHONY: test", "# test:", "a:\n\techo test: b",
                           "unit-test:", "test.o:", "A = test: b", "test: A = 1", "$(info a test: b)",
                           "define HELP\n  make test: runs them\nendef\n"})
    EXPECT_EQ(check(text), "") << text;
}

TEST(ProjectTest, ACommitInABareRepositoryIsReadLikeItsFolder) {
  const agents::TemporaryFolder folder("project");
  const std::string script = "set -e; cd " + folder.path() + R"(
    echo test: > outside; git init -q tree; cd tree; mkdir -p 'apps/a b/x/y' web node_modules/z
    touch 'apps/a b/go.mod' 'apps/a b/x/y/a_test.go' node_modules/z/go.mod web/package.json
    echo check: > rules; ln -s ../rules web/Makefile; ln -s ../outside Makefile
    git add -f .; git -c user.name=a -c user.email=a@b -c commit.gpgSign=false commit -qm a
    git clone -q --bare . ../bare)";
  ASSERT_EQ(std::system(script.c_str()), 0);
  const FileTree commit = *commit_tree(*agents::Git::open(folder.path() + "/bare"), "HEAD");
  for (const FileTree& tree : {commit, folder_tree(folder.path() + "/tree")}) {
    EXPECT_EQ(look_at_project(tree).check(),
              "(cd './apps/a b' && go test ./...) && (cd './web' && make check)");
    EXPECT_EQ(tree.text("rules"), "check:\n");
  }
}

TEST(ProjectTest, ManyFoldersOfDataDoNotHideTheTests) {
  const agents::TemporaryFolder folder("project");
  for (int i = 0; i < 600; ++i)
    std::filesystem::create_directories(folder.path() + "/data/" + std::to_string(i));
  std::filesystem::create_directories(folder.path() + "/tests/unit");
  ASSERT_TRUE(agents::write_file(folder.path() + "/tests/unit/test_a.py", "").ok());
  EXPECT_EQ(look_at_project(folder.path()).language, "Python");
}

}  // namespace
}  // namespace ez::project
