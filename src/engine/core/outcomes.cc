#include "core/outcomes.h"

#include <algorithm>

#include "core/command.pb.h"

namespace ez::core {
namespace {

// `sign`: 1 adds the record, -1 takes it out. Its checks share it equally.
void tally_checks(Experience& experience, const pb::PullRecord& pull, std::int64_t sign) {
  if (pull.outcome() == pb::PULL_OPEN) return;
  std::map<std::string, std::int64_t> odds;
  for (const pb::PullRecord::Author& author : pull.authors()) {
    if (!author.check_key().empty()) odds.try_emplace(author.check_key(), author.wrong_odds_permille());
  }
  const OutcomeWeights weights = weights_of(pull.outcome());
  for (const auto& [key, permille] : odds) {
    CheckTally& tally = experience.check_tallies[key];
    tally.pull_requests += sign;
    tally.wrong_permille += sign * weights.wrong_permille / std::ssize(odds);
    tally.expected_wrong_permille += sign * weights.right_permille * permille / 1000 / std::ssize(odds);
    if (tally.pull_requests == 0) experience.check_tallies.erase(key);
  }
}

}  // namespace

OutcomeWeights weights_of(pb::PullOutcome outcome) {
  switch (outcome) {
    case pb::PULL_MERGED:
      return {1000, 0};
    case pb::PULL_CHANGED:
      return {250, 500};
    case pb::PULL_REJECTED:  // people also close correct work
      return {0, 750};
    case pb::PULL_REVERTED:
      return {0, 1000};
    default:
      return {};
  }
}

pb::SelectAgents& facts_of(pb::Command& command) {
  command.mutable_select_agents()->set_revision(UINT64_MAX);
  return *command.mutable_select_agents();
}

void store_pull(Experience& experience, pb::PullRecord pull) {
  auto& pulls = experience.pulls;
  const std::string key = pull.key();
  auto replaced = pulls.find(key);
  if (replaced == pulls.end() && pulls.size() >= kMaxExperiences)
    replaced =
        std::ranges::min_element(pulls, {}, [](const auto& each) { return each.second->updated_ms(); });
  if (replaced != pulls.end()) {
    tally_checks(experience, *replaced->second, -1);
    experience.unlearned_pulls.erase(replaced->first);
    pulls.erase(replaced);
  }
  tally_checks(experience, pull, 1);
  if (pull.outcome() != pull.lesson().outcome()) experience.unlearned_pulls.insert(key);
  pulls[key] = std::make_shared<pb::PullRecord>(std::move(pull));
}

void store_facts(Experience& experience, const pb::SelectAgents& command) {
  for (pb::PullRecord pull : command.pulls()) {
    if (const auto known = experience.pulls.find(pull.key()); known != experience.pulls.end())
      *pull.mutable_lesson() = known->second->lesson();
    store_pull(experience, std::move(pull));
  }
  for (const pb::RepositoryPast& past : command.pasts()) {
    if (experience.pasts.size() < kMaxExperiences)
      experience.pasts[{past.namespace_(), past.repository()}] = std::make_shared<pb::RepositoryPast>(past);
  }
  for (const pb::StartingScore& start : command.starts()) {
    if (experience.starts.size() < kMaxExperiences)
      experience.starts.push_back(std::make_shared<pb::StartingScore>(start));
  }
}

// Facts may be missing here if an older server wrote the snapshot.
void store_lessons(Experience& experience, const pb::SelectAgents& command) {
  auto& starts = experience.starts;
  starts.erase(starts.begin(),
               starts.begin() + std::min<std::ptrdiff_t>(command.learned_starts(), std::ssize(starts)));
  for (const pb::PullLesson& lesson : command.lessons()) {
    const auto known = experience.pulls.find(lesson.key());
    if (known == experience.pulls.end()) continue;
    pb::PullRecord pull = *known->second;
    *pull.mutable_lesson() = lesson;
    store_pull(experience, std::move(pull));
  }
}

}  // namespace ez::core
