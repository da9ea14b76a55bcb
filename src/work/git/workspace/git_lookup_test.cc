#include "git/workspace/git_lookup.h"

#include <gtest/gtest.h>

#include "sandbox/test_support.h"

namespace ez::agents {
namespace {

TEST(GitLookup, AgreesWithGitOnEveryFormOfHead) {
  const TempDir dir;
  const std::string repository = make_repository(dir);
  const Git git = *Git::open(repository);
  for (const char* step :
       {"status", "commit -q --allow-empty -m more", "reset -q HEAD~", "switch -qc a/b",
        "symbolic-ref refs/heads/alias refs/heads/main", "symbolic-ref HEAD refs/heads/alias",
        "switch -q a/b", "pack-refs --all", "switch -q --detach", "switch -q --orphan new"}) {
    user_shell(repository, std::string("git ") + step);
    EXPECT_EQ(*checked_out_branch(git), user_shell(repository, "git branch --show-current")) << step;
    EXPECT_EQ(*git.commit_of("HEAD"), user_shell(repository, "git rev-parse -q --verify HEAD || true"))
        << step;
  }
}

TEST(GitLookup, KnowsTheTreesOfItsOwnCommitsOnly) {
  const TempDir dir;
  const Git git = *Git::open(make_repository(dir));
  const std::string head = *git.commit_of("HEAD"), tree = *git.text({"rev-parse", "HEAD^{tree}"});
  EXPECT_EQ(tree_ish(git, head), head);
  EXPECT_EQ(tree_ish(git, *git.text({"commit-tree", tree, "-m", "by id"})), tree);
  const std::string by_name = *git.text({"commit-tree", "HEAD^{tree}", "-m", "by name"});
  EXPECT_EQ(tree_ish(git, by_name), by_name);
}

}  // namespace
}  // namespace ez::agents
