#include "runners/llm/question.h"

#include <gtest/gtest.h>

namespace ez::agents {
namespace {

std::string asked(std::string_view text) {
  const auto found = find_question(text);
  return found ? (found->is_offer ? "offer: " : "") + found->text : "none";
}

TEST(Question, AtTheEndToWhoeverReads) {
  EXPECT_EQ(asked("I looked around. Which database should I use?"),
            "I looked around. Which database should I use?");
  EXPECT_EQ(asked("Done with half.\n\n**Should I proceed?**\n"), "**Should I proceed?");
  EXPECT_EQ(asked("Which one do you prefer?\n\n1. PostgreSQL\n2. SQLite\n"),
            "Which one do you prefer?\n1. PostgreSQL\n2. SQLite");
  EXPECT_EQ(asked("The plan is ready. Please confirm and I will begin."),
            "The plan is ready. Please confirm and I will begin.");
}

TEST(Question, AnOfferIsNoUnfinishedWork) {
  EXPECT_EQ(asked("All tests pass. Would you like me to also update the docs?"),
            "offer: All tests pass. Would you like me to also update the docs?");
  EXPECT_EQ(asked("Half is done. Shall I also continue with the rest?"),
            "Half is done. Shall I also continue with the rest?");
}

TEST(Question, OtherEndsAreNone) {
  for (const std::string_view text :
       {"", "\n\n", "All done.", "I asked myself: is it right?\nIt is.", "Why Rust?", "- a\n- b",
        "What you asked for is done.", "Do you want it? No: it was there already."}) {
    EXPECT_EQ(asked(text), "none") << text;
  }
}

}  // namespace
}  // namespace ez::agents
