// A command-line agent on a subscription says that its account has reached a limit, in words for people:
// "You've hit your session limit · resets 8pm (Europe/Paris)", "… or try again in 3 days 4 hours", "Your
// quota will reset after 8h44m7s". Here is what is known of such words. Pure but for the files of time zones.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace ez::agents {

// When the words do not say until when.
inline constexpr std::int64_t kUnknownLimitMs = 30LL * 60 * 1000;
// When they name a time that has just passed.
inline constexpr std::int64_t kPastLimitMs = 5LL * 60 * 1000;

struct UsageLimit {
  std::string words;          // the line that says it
  std::int64_t until_ms = 0;  // wall time; later than now
};

// `said`: the agent's last words. A line of its end has to be the notice itself, from its first word on: an
// agent that writes about limits has not reached one. `failed`: the agent says that it did not succeed; then
// the notice may stand anywhere in a line.
[[nodiscard]] std::optional<UsageLimit> find_usage_limit(std::string_view said, bool failed,
                                                         std::int64_t now_ms);

// The time that a text names after words like "resets" or "try again"; nullopt when it names none.
[[nodiscard]] std::optional<std::int64_t> find_reset_ms(std::string_view text, std::int64_t now_ms);

}  // namespace ez::agents
