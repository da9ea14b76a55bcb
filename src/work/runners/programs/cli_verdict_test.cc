#include "runners/programs/cli_verdict.h"

#include <gtest/gtest.h>

#include "base/rfc3339.h"

namespace ez::agents {
namespace {

const std::int64_t kNow = *parse_rfc3339("2026-12-20T10:00:00Z");

CliReport said(const std::string& text, bool ended = true, bool is_failure = false) {
  CliReport report;
  report.ended = ended;
  report.failed = is_failure;
  report.text = text;
  return report;
}

std::string code_of(const CliLife& life) {
  const CliVerdict verdict = judge_cli_life(life, kNow);
  return verdict.status.ok() ? ""
                             : std::string(verdict.status.error().name()) + (verdict.final ? " final" : "");
}

TEST(CliVerdict, ALimitIsNoFinishedWorkWhateverTheStatus) {
  const CliReport notice = said("You've hit your session limit · resets 8pm (Europe/Paris)", false);
  for (const int status : {0, 1}) {
    const CliVerdict verdict = judge_cli_life({notice, true, 0, status, false, "", true}, kNow);
    ASSERT_FALSE(verdict.status.ok());
    EXPECT_EQ(verdict.status.error().code(), Code::AgentLimitReached);
    EXPECT_EQ(verdict.limited_until_ms, *parse_rfc3339("2026-12-20T19:00:00Z"));
  }
  CliReport event = said("API Error: 429", true, true);
  event.limited_until_ms = kNow + 7'000;
  EXPECT_EQ(judge_cli_life({event}, kNow).limited_until_ms, kNow + 7'000);
  // The account went on in spite of that event.
  event = said("All done.");
  event.limited_until_ms = kNow + 7'000;
  EXPECT_EQ(code_of({event}), "");
  const CliReport nothing;
  EXPECT_EQ(code_of({nothing, true, 0, 1, false,
                     "Your quota is exhausted. You exceeded your quota, try again in 2h"}),
            "AGENT_LIMIT_REACHED");
}

TEST(CliVerdict, TheGatewaysOwnRefusalsKeepTheirCode) {
  EXPECT_EQ(
      code_of({said("unexpected status 402: BUDGET_EXCEEDED: the attempt may cost $0.001", true, true)}),
      "BUDGET_EXCEEDED final");
  const CliReport nothing;
  EXPECT_EQ(code_of({nothing, true, 0, 1, false, "litellm: MODEL_NOT_ALLOWED"}), "MODEL_NOT_ALLOWED final");
  EXPECT_EQ(code_of({said("I explained BUDGET_EXCEEDED in the docs.")}), "");
}

TEST(CliVerdict, AQuestionIsNoGoodEnd) {
  EXPECT_EQ(code_of({said("Which database should I use?")}), "AGENT_ASKED");
  EXPECT_EQ(code_of({said("Which database should I use?"), false, 0, 0, false, "", true}), "AGENT_ASKED");
  EXPECT_EQ(code_of({said("Done. Shall I also write the docs?"), false, 0, 0, false, "", true}), "");
  EXPECT_EQ(code_of({said("Which database should I use?"), false, 0, 0, false, "", false, true}), "");
  CliReport tool = said("I cannot go on.");
  tool.question = "Delete the old API?\n- yes\n- no";
  EXPECT_EQ(code_of({tool}), "AGENT_ASKED");
}

TEST(CliVerdict, StatusAndResult) {
  const CliReport nothing;
  EXPECT_EQ(code_of({nothing}), "AGENT_NO_RESULT");
  EXPECT_EQ(code_of({nothing, true}), "");
  EXPECT_EQ(code_of({nothing, true, 0, 3}), "COMMAND_FAILED");
  EXPECT_EQ(code_of({said("done"), false, 0, 3}), "COMMAND_FAILED");
  EXPECT_EQ(code_of({said("done"), false, 0, 3, false, "", true}), "");  // the check decides
  EXPECT_EQ(code_of({said("done"), false, 0, 143, true}), "");
  EXPECT_EQ(code_of({said("no", true, true)}), "AGENT_FAILED");
}

}  // namespace
}  // namespace ez::agents
