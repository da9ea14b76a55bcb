#include "runners/programs/usage_turns.h"

#include <gtest/gtest.h>

#include <fstream>

#include "sandbox/files.h"

namespace ez::agents {
namespace {

class UsageTurnsTest : public testing::Test {
 protected:
  void append(const std::string& text, const std::string& name = "s") {
    std::ofstream(folder_.path() + "/" + name + ".jsonl", std::ios::app) << text;
  }
  // "calls input cached output" of each turn, with a $ for extra usage.
  static std::string told(const Value::List& turns) {
    std::string text;
    for (const Value& turn : turns) {
      for (const char* key : {"calls", "input_tokens", "cache_read_tokens", "output_tokens"})
        text += std::to_string(turn.int_or(key, -1)) + " ";
      text += turn.bool_or("extra_usage", false) ? "$;" : ";";
    }
    return text;
  }
  TemporaryFolder folder_{"usage"};
};

TEST_F(UsageTurnsTest, ClaudeCodesCallsCountOnceWithTheirFinalOutput) {
  UsageTurns turns("claude-code", "m", {folder_.path()});
  turns.line(R"({"type":"assistant","message":{"id":"a","usage":{"input_tokens":9,"output_tokens":1}}})");
  EXPECT_EQ(told(turns.take()), "");
  turns.line(R"({"type":"rate_limit_event","rate_limit_info":{"isUsingOverage":true}})");
  append(R"({"message":{"id":"a","usage":{"input_tokens":9,)");
  EXPECT_EQ(told(turns.take()), "1 9 0 1 $;");
  append("\"output_tokens\":50}}}\nnot JSON\n[]\n");
  EXPECT_EQ(told(turns.take()), "0 0 0 49 $;");
  EXPECT_EQ(told(turns.take_last(CliUsage{12, 0, 0, 50, 7})), "0 3 0 0 $;");
}

TEST_F(UsageTurnsTest, CodexsEarlierLivesAndRepeatsAreLeftOut) {
  const std::string usage = R"({"input_tokens":9,"cached_input_tokens":4,"output_tokens":2})";
  const auto counted = [&](const std::string& total) {
    append(R"({"payload":{"usage":)" + usage + R"(,"thread_token_usage":{"input_tokens":)" + total + "}}}\n");
    append(R"({"payload":{"info":{"last_token_usage":)" + usage + R"(,"total_token_usage":{"input_tokens":)" +
           total + "}}}}\n");
  };
  counted("9");
  UsageTurns turns("codex", "m", {folder_.path()});
  counted("18");
  EXPECT_EQ(told(turns.take()), "1 5 4 2 ;");
  append(R"({"payload":{"rate_limits":{"primary":{"used_percent":100.0},"credits":{"has_credits":true}}}})"
         "\n");
  counted("27");
  EXPECT_EQ(told(turns.take_last(CliUsage{15, 12, 0, 6, {}})), "1 5 4 2 $;");
}

TEST_F(UsageTurnsTest, CodexsSubagentsCountWithEqualTotalsAndEachAtItsOwnModel) {
  UsageTurns turns("codex", "m", {folder_.path()});
  const auto models_after_call = [&](const std::string& thread, const std::string& total) {
    append(R"({"payload":{"thread_id":")" + thread +
               R"(","usage":{"input_tokens":9},"thread_token_usage":{"input_tokens":)" + total + "}}}\n",
           thread);
    std::string models;
    for (const Value& turn : turns.take()) models += std::string(turn.string_or("model", "")) + ";";
    return models;
  };
  append("{\"payload\":{\"model\":\"large\"}}\n", "parent");
  EXPECT_EQ(models_after_call("parent", "9"), "large;");
  append("{\"payload\":{\"model\":\"small\"}}\n", "child");
  EXPECT_EQ(models_after_call("child", "9"), "small;");
  EXPECT_EQ(models_after_call("child", "9"), "");
  EXPECT_EQ(models_after_call("parent", "18"), "large;");
}

TEST_F(UsageTurnsTest, GeminisThoughtsAreOutputAlsoBehindAHugeLine) {
  UsageTurns turns("gemini-cli", "m", {folder_.path()});
  append(std::string(kMaxEventBytes + 5, 'x') + "\n" +
         R"({"id":"a","tokens":{"input":9,"cached":4,"output":2,"total":20}})" + "\n");
  EXPECT_EQ(told(turns.take()), "1 5 4 11 ;");
}

}  // namespace
}  // namespace ez::agents
