// Votes: the `quorum` of a task, the count, and the weights of voters (docs/workflows/reviews.md). Pure, and
// in integers, because the core keeps the weights.
#pragma once

#include <array>
#include <bitset>
#include <optional>
#include <span>

#include "base/value.h"

namespace ez::orchestration::vote {

inline constexpr std::uint32_t kMaxVoters = 13;
inline constexpr std::size_t kMaxComparedKeys = 20;
inline constexpr std::int64_t kFullWeight = 1'000;

enum class By : std::uint8_t { kOutput, kVerify, kJudge };
inline constexpr std::array<std::string_view, 3> kByWords{"output", "verify", "judge"};

struct Quorum {
  std::vector<std::string> agents;  // "type" or "type/model"; "" is the task's own
  std::uint32_t agree = 0;          // more than half of them
  By by = By::kOutput;
  std::vector<std::string> compare;  // keys of the output; empty: all of it
  std::int64_t timeout_ms = 0;       // of a voter; 0: a share of the attempt's time
};
// As definitions and work items hold it. What is beyond a bound is cut when it is read.
[[nodiscard]] Value quorum_value(const Quorum& quorum);
[[nodiscard]] Quorum quorum_of(const Value& value);

enum class Conduct : std::uint8_t { kVoted, kAgreed, kLied, kStalled, kCopied, kFailed };
inline constexpr std::array<std::string_view, 6> kConductWords{"voted",   "agreed", "lied",
                                                               "stalled", "copied", "failed"};

struct Ballot {
  std::string agent;
  std::int64_t weight = kFullWeight;
  Conduct conduct = Conduct::kVoted;  // any other: it does not count
  std::bitset<kMaxVoters> supports;   // the ballots whose result it stands behind
  std::string wording;                // what it put in its own words
  std::size_t arrival = 0;
};

struct Tally {
  std::optional<std::size_t> winner;  // the ballot whose result counts
  std::uint32_t votes = 0;            // for it; without one, the most for any
};
// A result wins with `agree` votes that weigh more than those against it. Sets the conduct of each ballot.
[[nodiscard]] Tally count(std::span<Ballot> ballots, std::uint32_t agree);

[[nodiscard]] std::int64_t weight_after(std::int64_t weight, Conduct conduct);

}  // namespace ez::orchestration::vote
