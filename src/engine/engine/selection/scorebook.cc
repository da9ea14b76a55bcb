#include "engine/selection/scorebook.h"

#include <cmath>

#include "config/agent_name.h"
#include "config/text.h"
#include "core/outcomes.h"
#include "core/selection.h"
#include "core/selection.pb.h"
#include "engine/selection/check_trust.h"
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

core::pb::PullLesson::Shift first_shift(const core::pb::AgentScore& record, selection::Trust check) {
  const selection::Candidate alone[] = {{score_of(record)}};
  core::pb::PullLesson::Shift shift;
  shift.set_agent(record.agent());
  shift.set_confidence(selection::rank_agents(alone, selection::Difficulty(), {check})[0].confidence);
  shift.set_step(
      selection::rating_change({true, 0, selection::kPerfectCheck},
                               record.attempts() + static_cast<std::uint64_t>(record.pull_requests())));
  return shift;
}

std::string agent_family(const std::string& agent) {
  return core::type_part(agent) + "/" + config::model_family(config::agent_name(agent).model);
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
  // What it started with rests on nothing.
  if (before->verdicts() == 0 && before->comparison().empty()) score.hours = hours;
  selection::Verdict seen{verdict.accepted(), verdict.expected(), trust_in(verdict.check(), verdict.trust()),
                          cost_usd, hours};
  seen.after_refusal = verdict.after_refusal() && verdict.cost_microusd() >= 0;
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

void Scorebook::learn(const core::pb::StartingScore& start) {
  constexpr double kPublicTasks = 4;  // the weight of the public rating
  const Record before = current(start.namespace_(), start.agent(), start.offer());
  if (before->comparison() == start.comparison()) return;
  selection::Score score = selection::first_score(
      (start.solved() + kPublicTasks * start.offer().solves_percent() / 100) / (start.tasks() + kPublicTasks),
      to_usd(start.cost_microusd() < 0 ? before->cost_microusd() : start.cost_microusd()),
      to_hours(start.time_ms() < 0 ? before->time_ms() : start.time_ms()));
  score.attempts = start.tasks();
  const auto after = with_score(*before, score);
  after->set_comparison(start.comparison());
  page_of(start.namespace_()).records[start.agent()] = after;
}

core::pb::PullLesson Scorebook::learn(const core::pb::PullRecord& pull) {
  using Shift = core::pb::PullLesson::Shift;
  const auto& former = pull.lesson().shifts();
  for (const Shift& shift : former) {
    if (const Record record = find(pull.namespace_(), shift.agent()))
      shift_rating(record, -shift.rating(), -1);
  }
  core::pb::PullLesson lesson;
  lesson.set_key(pull.key());
  lesson.set_outcome(pull.outcome());
  if (pull.outcome() == core::pb::PULL_OPEN) return lesson;
  std::map<std::string, const core::pb::PullRecord::Author*> authors;
  for (const auto& author : pull.authors()) authors.try_emplace(author.agent(), &author);
  const core::OutcomeWeights weights = core::weights_of(pull.outcome());
  for (const auto& [agent, author] : authors) {
    Record record = find(pull.namespace_(), agent);
    if (!record) record = current(pull.namespace_(), agent, author->offer());
    const auto known = std::ranges::find(former, agent, &Shift::agent);
    Shift& shift = *lesson.add_shifts() =
        known != former.end()
            ? *known
            : first_shift(*record, trust_in(author->check(), estimate_check(experience_, author->check_key(),
                                                                            author->check())));
    const double surprise =
        (weights.right_permille * (1 - shift.confidence()) - weights.wrong_permille * shift.confidence()) /
        1000;
    shift.set_rating(shift.step() * surprise / static_cast<double>(authors.size()));
    shift_rating(record, shift.rating(), 1);
  }
  return lesson;
}

void Scorebook::shift_rating(const Record& record, double change, int pull_requests) {
  const auto after = std::make_shared<core::pb::AgentScore>(*record);
  after->set_rating(record->rating() + change);
  after->set_sound_rating(record->sound_rating() + change);
  after->set_pull_requests(std::max<std::int64_t>(record->pull_requests() + pull_requests, 0));
  page_of(record->namespace_()).records[record->agent()] = after;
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
