#include "runners/programs/usage_limit.h"

#include <gtest/gtest.h>

#include "base/clock.h"
#include "base/rfc3339.h"

namespace ez::agents {
namespace {

constexpr std::string_view kNow = "2026-12-20T10:00:00Z";
const std::int64_t kNowMs = *parse_rfc3339(kNow);

std::string until(std::string_view said, bool failed = false) {
  const auto found = find_usage_limit(said, failed, kNowMs);
  return found ? format_time(found->until_ms).substr(0, 19) : "none";
}

TEST(UsageLimit, WordsOfProgramsAndTheTimesThatTheyName) {
  const std::pair<std::string_view, std::string_view> cases[] = {
      {"You've hit your session limit · resets 8pm (Europe/Paris)", "2026-12-20T19:00:00"},
      {"You’ve hit your limit · resets 12:50am (America/Los_Angeles)", "2026-12-21T08:50:00"},
      {"You've hit your weekly limit · resets Dec 24, 2pm (Europe/Paris)", "2026-12-24T13:00:00"},
      {"5-hour limit reached ∙ resets 3pm (UTC)", "2026-12-20T15:00:00"},
      {"Claude AI usage limit reached|1797786000", "2026-12-20T17:00:00"},
      {"Usage limit reached, resets at 3pm (UTC)", "2026-12-20T15:00:00"},
      {"You've hit your session limit · resets 8pm (Europe/Paris)\n/upgrade to increase your usage limit.",
       "2026-12-20T19:00:00"},
      {"■ You've hit your usage limit. Upgrade to Pro (https://openai.com/chatgpt/pricing) or try again in 5 "
       "days 22 "
       "hours 11 minutes.",
       "2026-12-26T08:11:00"},
      {"You've hit your usage limit. Upgrade to Plus, or try again at Jan 5th, 2027 8:19 PM.",
       "2027-01-05T20:19:00"},
      {"You have exhausted your capacity on this model. Your quota will reset after 8h44m7s.",
       "2026-12-20T18:44:07"},
      {"You've hit your session limit · resets 9:55am (UTC)", "2026-12-20T10:05:00"},  // a moment ago
      {"You've hit your monthly spend limit.", "2026-12-20T10:30:00"},  // it does not say until when
      {"You have reached your specified API usage limits. You will regain access on 2026-12-22 at 00:00 UTC.",
       "2026-12-22T00:00:00"},
  };
  for (const auto& [said, expected] : cases) EXPECT_EQ(until(said), expected) << said;
}

TEST(UsageLimit, InAnErrorTheNoticeMayStandAnywhere) {
  const std::string_view said =
      R"([API Error: [{"error": {"code": 429, "message": "You exhausted your quota. Reset in 53s."}}])";
  EXPECT_EQ(until(said, true), "2026-12-20T10:00:53");
  EXPECT_EQ(until("error: rate limit exceeded, try again in 20s", true), "2026-12-20T10:00:20");
  EXPECT_EQ(until("the test of the usage limit exceeded its time", true), "none");
}

TEST(UsageLimit, WhoWritesAboutLimitsHasNotReachedOne) {
  for (const std::string_view said :
       {"I added the message \"You've hit your usage limit\" to the page; it resets at 8pm.",
        "The usage page shows when the limit resets.", "You've reached your context window limit.",
        "You have hit your budget limit", "All done.", "",
        "You've hit your session limit\n1\n2\n3\n4\n5\nthat was long ago"}) {
    EXPECT_EQ(until(said), "none") << said;
  }
}

}  // namespace
}  // namespace ez::agents
