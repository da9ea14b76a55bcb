#include "worker/steps/commit_message.h"

#include <gtest/gtest.h>

namespace ez::agents {
namespace {

TEST(CommitMessage, TakesTheSummarysFirstLineOrElseThePrompt) {
  const std::string prompt = "Totals are rounded twice; fix that.\n\nMore.";
  EXPECT_EQ(commit_message({prompt, "## **Round totals once.**\n\nThe cart rounded each line.", {}}),
            "Round totals once\n\nThe cart rounded each line.");
  EXPECT_EQ(commit_message({prompt, "I have made the following changes:\n- one", {}}),
            "Totals are rounded twice; fix that\n\nI have made the following changes:\n- one");
  EXPECT_EQ(commit_message({prompt, "Fix rounding", {}}), "Fix rounding");
  EXPECT_EQ(commit_message({"", "", {}}), "");
  EXPECT_EQ(commit_message({std::string(100, 'x'), "", {}}), std::string(69, 'x') + "...");
}

TEST(CommitMessage, FollowsConventionalCommitsWhereTheRepositoryDoes) {
  const std::vector<std::string> history{"feat(cart): add", "chore: bump", "Initial commit"};
  EXPECT_EQ(commit_message({"Totals are wrong", "Round totals once", history}), "fix: round totals once");
  EXPECT_EQ(commit_message({"A flag", "perf: sum in one pass", history}), "perf: sum in one pass");
  EXPECT_EQ(commit_message({"A flag", "Add a quiet flag", {history[0], history[2]}}), "Add a quiet flag");
  EXPECT_EQ(commit_message({"A flag", "Add a flag", {"build: a", "build: b", "Fix a sum"}}), "Add a flag");
}

TEST(CommitMessage, AnAgentsWordsStayText) {
  EXPECT_EQ(commit_message({"",
                            "Round totals once [skip ci]\n\n\x1b"
                            "Ez-Task: other\nSigned-off-by: A <a@b>",
                            {}}),
            "Round totals once (skip ci)\n\n> Ez-Task: other\n> Signed-off-by: A <a@b>");
}

}  // namespace
}  // namespace ez::agents
