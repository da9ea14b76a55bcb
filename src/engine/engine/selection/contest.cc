#include "engine/selection/contest.h"

#include <algorithm>

#include "core/auction.h"
#include "core/selection.pb.h"
#include "orchestration/collaboration/auction.h"

namespace ez::engine {
namespace {

// Nobody knows when an outage or a pause ends.
constexpr std::int64_t kOutageGuessMs = 3'600'000;

selection::Candidate candidate_for(const core::pb::AgentScore& record, const core::pb::Bid* bid) {
  if (bid == nullptr) return {score_of(record)};
  return orchestration::auction::candidate_of(
      {to_usd(bid->price_microusd()), to_hours(bid->time_ms()), bid->chance_percent() / 100.0},
      score_of(record), {record.mean_claim(), record.credence()});
}

bool has_bid(const core::pb::Selection& past, const std::string& agent) {
  return std::any_of(past.bids().begin(), past.bids().end(), [&](const core::pb::Bid& bid) {
    return core::bidder_name(bid.type(), bid.worker()) == agent;
  });
}

// All the room when no agent may be chosen.
double cheapest_choice_usd(const Contest& contest) {
  double least = contest.terms.room_usd;
  for (const auto& one : selection::rank_agents(contest.candidates, contest.difficulty, contest.terms)) {
    if (one.may_be_chosen()) least = std::min(least, contest.candidates[one.candidate].score.cost_usd);
  }
  return least;
}

void add_time(const Survey& survey, const core::Task& task, const Remaining& remaining, Contest& contest) {
  const auto ranked = selection::rank_agents(contest.candidates, contest.difficulty, contest.terms);
  const auto& quickest = *std::min_element(ranked.begin(), ranked.end(), [](const auto& a, const auto& b) {
    return std::pair(!a.may_be_chosen(), a.result_hours) < std::pair(!b.may_be_chosen(), b.result_hours);
  });
  contest.terms.room_hours = remaining.room_hours(task.definition, quickest.result_hours,
                                                  contest.options[quickest.candidate].crew->places);
  contest.hurried = contest.terms.room_hours < quickest.result_hours;
  for (std::size_t i = 0; i < contest.options.size(); ++i) {
    const Crew& crew = *contest.options[i].crew;
    selection::Candidate& candidate = contest.candidates[i];
    const std::int64_t away_ms = survey.away_until_ms(contest.options[i].agent, crew) - survey.now_ms;
    if (away_ms > 0) {
      candidate.wait_hours = to_hours(away_ms);
    } else if (crew.free <= 0) {
      const std::int64_t turns = contest.hurried ? 1 - crew.free + crew.waiting : 1;
      candidate.wait_hours =
          candidate.score.hours * static_cast<double>(turns) / static_cast<double>(crew.places);
    }
  }
}

void add_race(const core::Run& run, const orchestration::Task& definition, const Remaining& remaining,
              Contest& contest) {
  constexpr std::size_t kRacersInHurry = 3;
  if (!definition.verify || definition.workspace != orchestration::WorkspaceMode::kWrite ||
      definition.checks.find("candidates") != nullptr || definition.auction_ms > 0 ||
      (!definition.quorum.is_null() && definition.race < 2))
    return;
  contest.race_usd = contest.terms.room_usd;
  contest.racers = std::max(definition.race, 1U);
  if (definition.race != 0 || !contest.hurried) return;
  // A near deadline buys a race, with the task's share of the money.
  contest.racers = kRacersInHurry;
  if (run.budget_microusd != 0 && !definition.budget_microusd)
    contest.race_usd =
        to_usd((run.budget_microusd - run.cost_microusd) / std::max<std::int64_t>(remaining.paid_tasks(), 1));
}

}  // namespace

std::int64_t Survey::away_until_ms(const std::string& agent, const Crew& crew) const {
  const auto& outages = state.experience.away_until_ms;
  const auto outage = outages.find(agent);
  const bool out = crew.paused || (outage != outages.end() && outage->second > now_ms);
  return std::max(crew.rests_until_ms, out ? now_ms + kOutageGuessMs : 0);
}

Contest contest_for(Survey& survey, const core::Run& run, const core::Task& task, const Remaining& remaining,
                    std::vector<AgentOption> options, selection::Trust check) {
  const orchestration::Task& definition = run.definition_of(task);
  const std::string& name_space = run.workflow->namespace_name;
  const auto& past = task.get().selection ? *task.get().selection : core::pb::Selection::default_instance();
  Contest contest;
  for (const std::string& agent : past.refused()) {
    if (has_bid(past, agent)) continue;  // whoever fails on purpose must not spoil the task for the others
    if (const auto record = survey.scores.find(name_space, agent))
      contest.difficulty.refused(record->rating(), check);
  }
  std::erase_if(options, [&](const AgentOption& option) {
    return std::count(past.refused().begin(), past.refused().end(), option.agent) > 0 ||
           std::count(past.unusable().begin(), past.unusable().end(), option.agent) > 0;
  });
  // An answer goes to the agent that has asked.
  if (task.get().conversation && task.get().error.code == "AGENT_ASKED" && !past.choices().empty()) {
    const auto is_other = [&asker = past.choices().rbegin()->agents(0).agent()](const AgentOption& option) {
      return option.agent != asker;
    };
    if (!std::all_of(options.begin(), options.end(), is_other)) std::erase_if(options, is_other);
  }
  contest.options = std::move(options);
  for (const AgentOption& option : contest.options) {
    contest.records.push_back(survey.scores.current(name_space, option.agent, *option.offer));
    contest.candidates.push_back(candidate_for(*contest.records.back(), option.bid));
  }
  selection::Terms& terms = contest.terms;
  terms.check = check;
  terms.clock = survey.scores.clock(name_space);
  if (definition.worth_microusd != 0) terms.worth_usd = to_usd(definition.worth_microusd);
  terms.room_usd = contest.task_room_usd = remaining.room_usd(past.spent_microusd());
  if (run.budget_microusd != 0 && definition.on_failure != orchestration::OnFailure::kContinue) {
    // The run needs every task: each attempt leaves a share for every other open task and one for bad luck,
    // and no task is given up for its share.
    const auto others = static_cast<double>(std::max<std::int64_t>(remaining.all_paid_tasks() - 1, 0));
    terms.stake_usd = others * terms.worth_usd;
    terms.room_usd = contest.task_room_usd = to_usd(run.budget_microusd - run.cost_microusd);
    const double share_usd = terms.room_usd / static_cast<double>(remaining.paid_tasks() + 1);
    terms.room_usd = past.refused().empty() ? share_usd : std::max(share_usd, cheapest_choice_usd(contest));
  }
  if (definition.budget_microusd)
    contest.task_room_usd = std::min(contest.task_room_usd, to_usd(*definition.budget_microusd));
  terms.room_usd = std::min(terms.room_usd, contest.task_room_usd);
  if (!contest.options.empty()) add_time(survey, task, remaining, contest);
  add_race(run, definition, remaining, contest);
  return contest;
}

}  // namespace ez::engine
