#include "engine/selection/scorebook.h"

#include <cmath>

#include "config/text.h"
#include "core/selection.h"
#include "core/selection.pb.h"
#include "orchestration/collaboration/auction.h"

namespace ez::engine {
namespace {

std::shared_ptr<core::pb::AgentScore> with_score(const core::pb::AgentScore& record,
                                                 const selection::Score& score) {
  auto out = std::make_shared<core::pb::AgentScore>(record);
  out->set_rating(score.rating);
  out->set_attempts(score.attempts);
  out->set_cost_microusd(to_microusd(score.cost_usd));
  out->set_time_ms(to_ms(score.hours));
  out->set_doubt(score.doubt);
  out->set_sound_rating(score.sound_rating);
  out->set_suspended(score.suspended);
  out->set_last_clock(score.last_clock);
  return out;
}

void book_contract(core::pb::AgentScore& record, const core::pb::AgentVerdict& verdict,
                   const selection::Verdict& seen) {
  const auto sum = [](std::int64_t a, std::int64_t b) { return std::min(a + b, INT64_MAX / 2); };
  orchestration::auction::Credit credit{record.mean_claim(), record.credence()};
  orchestration::auction::learn_claim(credit, verdict.chance_percent() / 100.0, seen, record.verdicts());
  record.set_mean_claim(credit.mean_claim);
  record.set_credence(credit.credence);
  if (verdict.accepted()) record.set_earned_microusd(sum(record.earned_microusd(), verdict.cost_microusd()));
  if (!verdict.breached()) return;
  record.set_breaches(record.breaches() + 1);
  record.set_penalties_microusd(sum(record.penalties_microusd(), verdict.penalty_microusd()));
}

std::string agent_family(const std::string& agent) {
  return core::type_part(agent) + "/" + config::model_family(core::model_part(agent));
}

}  // namespace

std::int64_t to_microusd(double usd) { return std::llround(std::clamp(usd, -1e9, 1e9) * 1e6); }
std::int64_t to_ms(double hours) { return std::llround(std::clamp(hours, 0.0, 1e9) * 3.6e6); }

selection::Trust trust_in(int check) {
  if (check == core::pb::CHECK_NONE) return selection::kNoCheck;
  return check == core::pb::CHECK_RED ? selection::kRedCheck : selection::kGreenCheck;
}

selection::Score score_of(const core::pb::AgentScore& record) {
  return {record.rating(),
          record.attempts(),
          to_usd(record.cost_microusd()),
          to_hours(record.time_ms()),
          record.doubt(),
          record.sound_rating(),
          record.suspended(),
          record.last_clock()};
}

Scorebook::Page& Scorebook::page_of(const std::string& name_space) {
  const auto [page, added] = pages_.try_emplace(name_space);
  if (!added) return page->second;
  const auto& all = experience_.scores;
  for (auto at = all.lower_bound({name_space, ""}); at != all.end() && at->first.first == name_space; ++at) {
    page->second.records[at->first.second] = at->second;
    page->second.clock += at->second->verdicts();
  }
  return page->second;
}

std::uint64_t Scorebook::clock(const std::string& name_space) { return page_of(name_space).clock; }

Scorebook::Record Scorebook::find(const std::string& name_space, const std::string& agent) {
  const auto& records = page_of(name_space).records;
  const auto found = records.find(agent);
  return found == records.end() ? nullptr : found->second;
}

Scorebook::Record Scorebook::current(const std::string& name_space, const std::string& agent,
                                     const core::pb::ModelOffer& offer) {
  const Record own = find(name_space, agent);
  if (own && own->version() == offer.version()) return own;
  Record former = own;
  const std::string family = agent_family(agent);
  for (const auto& [name, record] : page_of(name_space).records) {
    if (!own && record->verdicts() > (former ? former->verdicts() : 0) && agent_family(name) == family)
      former = record;
  }
  selection::Score score = selection::first_score(offer.solves_percent() / 100.0,
                                                  to_usd(offer.cost_microusd()), selection::kUnknownHours);
  if (former) {
    score.rating = score.sound_rating = former->rating();
    score.hours = to_hours(former->time_ms());
  }
  const auto fresh = with_score(own ? *own : core::pb::AgentScore::default_instance(), score);
  fresh->set_namespace_(name_space);
  fresh->set_agent(agent);
  fresh->set_version(offer.version());
  return fresh;
}

void Scorebook::note_chosen(const Record& record) {
  Page& page = page_of(record->namespace_());
  selection::Score score = score_of(*record);
  score.last_clock = page.clock;  // one trial at a time
  page.records[record->agent()] = score.suspended ? with_score(*record, score) : record;
}

void Scorebook::learn(const core::pb::AgentVerdict& verdict) {
  const Record before = find(verdict.namespace_(), verdict.agent());
  if (!before) return;
  Page& page = page_of(verdict.namespace_());
  selection::Score score = score_of(*before);
  const double cost_usd = verdict.cost_microusd() < 0 ? score.cost_usd : to_usd(verdict.cost_microusd());
  // Only the quick attempts of a race come to their end, and reviewers take time of their own.
  const double hours = verdict.cost_microusd() < 0 ? score.hours : to_hours(verdict.time_ms());
  if (before->verdicts() == 0) score.hours = hours;  // what it started with rests on nothing
  selection::Verdict seen{verdict.accepted(), verdict.expected(), trust_in(verdict.check()), cost_usd, hours};
  const bool of_contract = verdict.chance_percent() != 0;
  if (of_contract && (verdict.breached() || verdict.check() == core::pb::CHECK_NONE)) {
    seen.check = selection::kPerfectCheck;  // it takes no check to see whether a bidder delivers
    seen.expected = verdict.solves();
  }
  selection::learn(score, seen, ++page.clock);
  const auto after = with_score(*before, score);
  if (of_contract) book_contract(*after, verdict, seen);
  after->set_verdicts(before->verdicts() + 1);
  after->set_accepted(before->accepted() + (verdict.accepted() ? 1 : 0));
  page.records[verdict.agent()] = after;
  for (auto& [name, record] : page.records) {
    score = score_of(*record);
    selection::review(score, page.clock);
    if (score.suspended != record->suspended()) record = with_score(*record, score);
  }
}

void Scorebook::write_changes(core::pb::SelectAgents& command) const {
  for (const auto& [name_space, page] : pages_) {
    for (const auto& [agent, record] : page.records) {
      const auto logged = experience_.scores.find({name_space, agent});
      if (logged == experience_.scores.end() || logged->second != record) *command.add_scores() = *record;
    }
  }
}

}  // namespace ez::engine
