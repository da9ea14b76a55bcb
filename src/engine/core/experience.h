// What runs have taught about agents, checks and durations. Part of the primary state.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace ez::core {

namespace pb {
class AgentScore;
class AgentVerdict;
class ExperienceRecord;
class ModelOffer;
class PullRecord;
class RepositoryPast;
class StartingScore;
class VoterRecord;
}  // namespace pb
class State;

inline constexpr std::size_t kMaxExperiences = 20'000;  // of each kind; further ones are not kept
inline constexpr std::size_t kMaxBaselines = 512;
inline constexpr std::size_t kMaxOffers = 16;  // of one agent

struct UsualDuration {
  std::int64_t ms = 0;
  std::uint64_t count = 0;
};

struct UsualEffort {
  std::int64_t microusd = 0;
  std::int64_t ms = 0;
  std::uint64_t count = 0;
};

// Sums over the ended pull requests whose work one check had accepted.
struct CheckTally {
  std::int64_t pull_requests = 0;
  std::int64_t wrong_permille = 0;
  std::int64_t expected_wrong_permille = 0;  // had the check accepted all wrong work
};

struct Experience {
  using ScoreKey = std::pair<std::string, std::string>;  // namespace, agent

  std::uint64_t revision = 0;
  std::map<ScoreKey, std::shared_ptr<const pb::AgentScore>> scores;
  std::map<ScoreKey, std::shared_ptr<const pb::VoterRecord>> voters;
  std::vector<std::shared_ptr<const pb::AgentVerdict>> verdicts;  // that the leader has yet to learn from
  std::map<std::string, std::int64_t> away_until_ms;              // by agent: its provider does not serve
  std::vector<std::pair<std::string, bool>> baselines;            // whether the check passed; oldest first
  std::map<std::string, UsualDuration> durations;                 // by namespace, workflow and task
  std::map<std::string, UsualEffort> efforts;                     // by effort_key (effort.h)
  std::set<std::string> types;  // that were chosen: they stay known, like those that workflows name

  // See outcomes.h.
  std::map<std::string, std::shared_ptr<const pb::PullRecord>> pulls;
  std::map<ScoreKey, std::shared_ptr<const pb::RepositoryPast>> pasts;  // by namespace and repository
  std::vector<std::shared_ptr<const pb::StartingScore>> starts;  // that the leader has yet to learn from
  std::set<std::string> unlearned_pulls;                         // derived, like the next
  std::map<std::string, CheckTally> check_tallies;

  [[nodiscard]] bool empty() const {
    return revision == 0 && durations.empty() && voters.empty() && efforts.empty() && pulls.empty() &&
           pasts.empty() && starts.empty();
  }
};

void encode_experience(const Experience& experience, pb::ExperienceRecord& out);
void decode_experience(const pb::ExperienceRecord& in, State& state);

}  // namespace ez::core
