#include "orchestration/collaboration/vote.h"

#include <algorithm>

#include "base/value_members.h"

namespace ez::orchestration::vote {
namespace {

constexpr std::size_t kTellingWording = 200;  // bytes; shorter texts are equal by chance
constexpr std::int64_t kWeightStep = 50;

// One model may well say the same twice.
bool is_copy(const Ballot& ballot, const Ballot& of) {
  return of.conduct == Conduct::kVoted && of.arrival < ballot.arrival && of.agent != ballot.agent &&
         of.supports == ballot.supports && of.wording.size() >= kTellingWording &&
         of.wording == ballot.wording;
}

}  // namespace

Value quorum_value(const Quorum& quorum) {
  return Value::Map{{"agents", Value::List(quorum.agents.begin(), quorum.agents.end())},
                    {"agree", std::int64_t{quorum.agree}},
                    {"by", kByWords[static_cast<std::size_t>(quorum.by)]},
                    {"compare", Value::List(quorum.compare.begin(), quorum.compare.end())},
                    {"timeout_ms", quorum.timeout_ms}};
}

Quorum quorum_of(const Value& value) {
  Quorum quorum;
  quorum.agents = texts_at(value, "agents", kMaxVoters);
  quorum.agree = static_cast<std::uint32_t>(
      std::clamp<std::int64_t>(value.int_or("agree", 0), std::ssize(quorum.agents) / 2 + 1, kMaxVoters));
  const auto* by = std::find(kByWords.begin(), kByWords.end(), value.string_or("by", ""));
  if (by != kByWords.end()) quorum.by = static_cast<By>(by - kByWords.begin());
  quorum.compare = texts_at(value, "compare", kMaxComparedKeys);
  quorum.timeout_ms = value.int_or("timeout_ms", 0);
  return quorum;
}

Tally count(std::span<Ballot> ballots, std::uint32_t agree) {
  for (Ballot& ballot : ballots) {
    if (ballot.conduct == Conduct::kVoted &&
        std::any_of(ballots.begin(), ballots.end(), [&](const Ballot& of) { return is_copy(ballot, of); }))
      ballot.conduct = Conduct::kCopied;
  }
  Tally tally;
  std::pair<std::int64_t, std::int64_t> best;  // the winner's lead, and its own weight
  for (std::size_t i = 0; i < ballots.size(); ++i) {
    if (ballots[i].conduct != Conduct::kVoted) continue;
    std::uint32_t votes = 0;
    std::int64_t lead = 0;
    for (const Ballot& ballot : ballots) {
      if (ballot.conduct != Conduct::kVoted) continue;
      votes += ballot.supports[i] ? 1 : 0;
      lead += ballot.supports[i] ? ballot.weight : -ballot.weight;
    }
    if (!tally.winner) tally.votes = std::max(tally.votes, votes);
    if (votes < agree || lead <= 0 || std::pair(lead, ballots[i].weight) <= best) continue;
    best = {lead, ballots[i].weight};
    tally = {i, votes};
  }
  for (Ballot& ballot : ballots) {
    if (tally.winner && ballot.conduct == Conduct::kVoted)
      ballot.conduct = ballot.supports[*tally.winner] ? Conduct::kAgreed : Conduct::kLied;
  }
  return tally;
}

std::int64_t weight_after(std::int64_t weight, Conduct conduct) {
  if (conduct == Conduct::kAgreed) weight += kWeightStep;
  if (conduct == Conduct::kStalled) weight -= weight / 4;
  if (conduct == Conduct::kLied || conduct == Conduct::kCopied) weight /= 2;
  return std::clamp(weight, kWeightStep, kFullWeight);
}

}  // namespace ez::orchestration::vote
