#include "core/experience.h"

#include "core/outcomes.h"
#include "core/selection.pb.h"
#include "core/state.h"

namespace ez::core {

void encode_experience(const Experience& experience, pb::ExperienceRecord& out) {
  const auto fill = [](pb::ExperienceRecord::Entry* entry, const std::string& key, std::int64_t value) {
    entry->set_key(key);
    entry->set_value(value);
    return entry;
  };
  out.set_revision(experience.revision);
  for (const auto& [key, score] : experience.scores) *out.add_scores() = *score;
  for (const auto& [key, voter] : experience.voters) *out.add_voters() = *voter;
  for (const auto& verdict : experience.verdicts) *out.add_verdicts() = *verdict;
  for (const auto& [agent, until_ms] : experience.away_until_ms) fill(out.add_away(), agent, until_ms);
  for (const auto& [key, passed] : experience.baselines) fill(out.add_baselines(), key, passed ? 1 : 0);
  for (const auto& [key, usual] : experience.durations)
    fill(out.add_durations(), key, usual.ms)->set_count(usual.count);
  for (const auto& [key, usual] : experience.efforts) {
    pb::ExperienceRecord::Entry* entry = fill(out.add_efforts(), key, usual.ms);
    entry->set_count(usual.count);
    entry->set_microusd(usual.microusd);
  }
  for (const std::string& type : experience.types) out.add_types(type);
  for (const auto& [key, pull] : experience.pulls) *out.add_pulls() = *pull;
  for (const auto& [key, past] : experience.pasts) *out.add_pasts() = *past;
  for (const auto& start : experience.starts) *out.add_starts() = *start;
}

void decode_experience(const pb::ExperienceRecord& in, State& state) {
  Experience& experience = state.experience;
  experience.revision = in.revision();
  for (const pb::AgentScore& score : in.scores())
    experience.scores[{score.namespace_(), score.agent()}] = std::make_shared<pb::AgentScore>(score);
  for (const pb::VoterRecord& voter : in.voters())
    experience.voters[{voter.namespace_(), voter.agent()}] = std::make_shared<pb::VoterRecord>(voter);
  for (const pb::AgentVerdict& verdict : in.verdicts())
    experience.verdicts.push_back(std::make_shared<pb::AgentVerdict>(verdict));
  for (const auto& entry : in.away()) experience.away_until_ms[entry.key()] = entry.value();
  for (const auto& entry : in.baselines()) experience.baselines.emplace_back(entry.key(), entry.value() != 0);
  for (const auto& entry : in.durations()) experience.durations[entry.key()] = {entry.value(), entry.count()};
  for (const auto& entry : in.efforts())
    experience.efforts[entry.key()] = {entry.microusd(), entry.value(), entry.count()};
  for (const pb::PullRecord& pull : in.pulls()) store_pull(experience, pull);
  for (const pb::RepositoryPast& past : in.pasts())
    experience.pasts[{past.namespace_(), past.repository()}] = std::make_shared<pb::RepositoryPast>(past);
  for (const pb::StartingScore& start : in.starts())
    experience.starts.push_back(std::make_shared<pb::StartingScore>(start));
  for (const std::string& type : in.types()) {
    experience.types.insert(type);
    (void)state.agent_type_of(type);
  }
}

}  // namespace ez::core
