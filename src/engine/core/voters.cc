#include "core/voters.h"

#include "base/json.h"
#include "core/selection.pb.h"
#include "orchestration/collaboration/vote.h"

namespace ez::core {
namespace {

namespace vote = orchestration::vote;
constexpr std::size_t kMaxVoterName = 300;

void note_conduct(Experience& experience, const Experience::ScoreKey& key, vote::Conduct conduct) {
  if (experience.voters.size() >= kMaxExperiences && !experience.voters.contains(key)) return;
  auto& kept = experience.voters[key];
  auto record = std::make_shared<pb::VoterRecord>(kept ? *kept : pb::VoterRecord::default_instance());
  record->set_namespace_(key.first);
  record->set_agent(key.second);
  record->set_weight_permille(
      vote::weight_after(kept ? kept->weight_permille() : vote::kFullWeight, conduct));
  record->set_votes(record->votes() + 1);
  if (conduct == vote::Conduct::kLied) record->set_lied(record->lied() + 1);
  if (conduct == vote::Conduct::kStalled) record->set_stalled(record->stalled() + 1);
  if (conduct == vote::Conduct::kCopied) record->set_copied(record->copied() + 1);
  kept = std::move(record);
}

}  // namespace

bool note_vote(State& state, const std::string& name_space, const std::string& evidence) {
  const auto parsed = parse_json(evidence);
  const Value* ballots = parsed.ok() ? parsed->find("ballots") : nullptr;
  if (ballots == nullptr || !ballots->is_list() || ballots->as_list().size() > vote::kMaxVoters) return false;
  const auto& words = vote::kConductWords;
  for (const Value& ballot : ballots->as_list()) {
    const std::string agent(ballot.string_or("agent", ""));
    const auto* word = std::find(words.begin(), words.end(), ballot.string_or("conduct", ""));
    if (word != words.end() && !agent.empty() && agent.size() <= kMaxVoterName)
      note_conduct(state.experience, {name_space, agent}, static_cast<vote::Conduct>(word - words.begin()));
  }
  return !ballots->as_list().empty();
}

Value::List voters_view(const State& state, const std::string& name_space) {
  Value::List items;
  const auto& all = state.experience.voters;
  for (auto at = all.lower_bound({name_space, ""}); at != all.end() && at->first.first == name_space; ++at) {
    const pb::VoterRecord& record = *at->second;
    items.emplace_back(Value::Map{{"agent", record.agent()},
                                  {"weight_permille", record.weight_permille()},
                                  {"votes", record.votes()},
                                  {"lied", record.lied()},
                                  {"stalled", record.stalled()},
                                  {"copied", record.copied()}});
  }
  return items;
}

}  // namespace ez::core
