#include "runners/llm/ending.h"

#include <gtest/gtest.h>

namespace ez::agents {
namespace {

TEST(AgentEnding, IsReadAsModelsWriteIt) {
  for (const char* text : {"No key.\nEZ-OUTCOME: blocked", "No key.\r\n\r\n**EZ-OUTCOME:** Blocked.\r\n",
                           "`EZ-OUTCOME: blocked`\nNo key.", "EZ-OUTCOME: blocked - No key.",
                           "No key.\n```text\nEZ-OUTCOME: blocked\n```\n"}) {
    const Status status = read_agent_ending(text).status();
    ASSERT_FALSE(status.ok()) << text;
    EXPECT_EQ(status.error().message(), "No key.") << text;
  }
  EXPECT_EQ(read_agent_ending("EZ-OUTCOME: blocked\nEZ-OUTCOME: answered").outcome, AgentOutcome::kAnswered);
}

TEST(AgentEnding, IsNotGuessedFromProseOrQuotations) {
  const std::string asked = ending_prompt();
  for (const char* text :
       {"", "I am blocked.", "Outcome: blocked", "> EZ-OUTCOME: blocked",
        "```\nEZ-OUTCOME: blocked\n```\nThat is the log.", "EZ-OUTCOME: WORD", asked.c_str()}) {
    const AgentEnding ending = read_agent_ending(text);
    EXPECT_EQ(ending.outcome, AgentOutcome::kDone) << text;
    EXPECT_EQ(ending.summary, text);
  }
}

}  // namespace
}  // namespace ez::agents
