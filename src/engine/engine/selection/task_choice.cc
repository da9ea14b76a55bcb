#include "engine/selection/task_choice.h"

#include "config/text.h"
#include "core/budget.h"
#include "core/selection.pb.h"
#include "orchestration/collaboration/auction.h"
#include "orchestration/collaboration/vote.h"
#include "orchestration/file/check_rules.h"

namespace ez::engine {
namespace {

constexpr std::size_t kMaxConsidered = 8;
constexpr std::int64_t kReserveCosts = 4;
constexpr std::int64_t kLeastReserveMicrousd = 50'000;
constexpr const char* kStandingWords[] = {"fit", "too slow", "suspended", "too dear", "not worth it"};

// Agents that are paid from one attempt besides its author.
std::int64_t colleagues_of(const orchestration::Task& definition) {
  const orchestration::CheckRules rules = orchestration::check_rules_of(definition.checks);
  const std::size_t reviewers = rules.review ? std::max<std::size_t>(rules.review->agents.size(), 1) : 0;
  const orchestration::vote::Quorum quorum = orchestration::vote::quorum_of(definition.quorum);
  const std::size_t judges = quorum.by == orchestration::vote::By::kJudge ? quorum.agents.size() : 0;
  const auto authors = std::max<std::size_t>({rules.candidates.size(), quorum.agents.size() - judges, 1});
  return static_cast<std::int64_t>(authors * (1 + reviewers) - 1 + judges) + (rules.write ? 1 : 0);
}

class TaskChoice {
 public:
  using Decision = core::pb::SelectAgents::Decision;
  using Standing = selection::Standing;

  TaskChoice(Survey& survey, const core::Run& run, const core::Task& task, const Remaining& remaining,
             const Contest& contest, std::int64_t& reserved_microusd, Decision& decision)
      : survey_(survey),
        run_(run),
        definition_(run.definition_of(task)),
        past_(*task.get().selection),
        remaining_(remaining),
        contest_(contest),
        reserved_microusd_(reserved_microusd),
        decision_(decision),
        ranked_(selection::rank_agents(contest.candidates, contest.difficulty, contest.terms)) {}

  bool decide() {
    if (ranked_.empty()) return conclude(Decision::GIVE_UP, "no other agent can try it");
    const bool wanted = past_.retried() || !run_.plan->terms().agent().empty();
    const Standing standing = ranked_[0].standing;
    if (ranked_[0].may_be_chosen()) return choose(what_decided());
    if (!past_.refused().empty() || (standing == Standing::kNotWorthIt && !wanted && !needs_evidence()))
      return conclude(Decision::GIVE_UP, why_not());
    for (std::size_t i = 1; i < ranked_.size() && ranked_[i].standing == Standing::kTooDear; ++i) {
      if (cost(i) < cost(0)) std::swap(ranked_[0], ranked_[i]);
    }
    const std::int64_t need = std::min(cost(0), definition_.budget_microusd.value_or(INT64_MAX));
    const bool goes_on = wanted || run_.plan->asked_at_microusd() == run_.budget_microusd ||
                         run_.definition().when_exceeded == orchestration::WhenExceeded::kFail;
    if (to_usd(need) <= remaining_.room_usd(0) || (goes_on && need <= left_microusd()))
      return choose(standing == Standing::kTooDear ? "it is the cheapest, and money is short"
                    : wanted                       ? "a person asked for an attempt"
                                                   : "it is the best, though its result may well be wrong");
    if (reserved_microusd_ > 0) return false;
    decision_.set_budget_microusd(run_.budget_microusd);
    return conclude(Decision::ASK_FOR_MONEY, "the money will not last: " + core::dollars(left_microusd()) +
                                                 " are left for " + std::to_string(remaining_.paid_tasks()) +
                                                 " open tasks, and one attempt by " + option(0).agent +
                                                 " costs about " + core::dollars(need));
  }

 private:
  [[nodiscard]] const AgentOption& option(std::size_t place) const {
    return contest_.options[ranked_[place].candidate];
  }
  [[nodiscard]] const Scorebook::Record& record(std::size_t place) const {
    return contest_.records[ranked_[place].candidate];
  }
  [[nodiscard]] std::int64_t cost(std::size_t place) const {
    return option(place).bid != nullptr ? option(place).bid->price_microusd()
                                        : record(place)->cost_microusd();
  }
  [[nodiscard]] std::int64_t left_microusd() const { return run_.budget_microusd - run_.cost_microusd; }
  [[nodiscard]] bool is_away(std::size_t place) const {
    return survey_.away_until_ms(option(place).agent, *option(place).crew) > survey_.now_ms;
  }

  // Outcomes, comparisons and a check's author alone never prevent a first attempt: without attempts, no
  // estimate could recover.
  [[nodiscard]] bool needs_evidence() const {
    std::vector<selection::Candidate> untaught = contest_.candidates;
    for (std::size_t i = 0; i < untaught.size(); ++i) {
      if (contest_.records[i]->pull_requests() > 0 || !contest_.records[i]->comparison().empty())
        untaught[i].score.rating =
            selection::first_score(contest_.options[i].offer->solves_percent() / 100.0, 0, 0).rating;
    }
    selection::Terms terms = contest_.terms;
    terms.check = trust_in(decision_.check());
    return selection::rank_agents(untaught, contest_.difficulty, terms)[0].may_be_chosen();
  }

  [[nodiscard]] std::string what_decided() const {
    if (ranked_.size() == 1) return "no other agent can try it";
    if (ranked_[0].standing == Standing::kTooSlow) return "it is the quickest, and the deadline is near";
    if (record(0)->suspended() && ranked_[0].standing == Standing::kFit)
      return "it is suspended and gets a trial";
    for (std::size_t i = 1; i < ranked_.size(); ++i) {
      if (ranked_[i].index > ranked_[0].index)
        return option(i).agent + " is " + kStandingWords[static_cast<int>(ranked_[i].standing)];
    }
    return "it has the highest index";
  }

  [[nodiscard]] std::string why_not() const {
    const std::string best = option(0).agent + " would cost about " + core::dollars(cost(0));
    if (ranked_[0].standing == Standing::kTooDear)
      return "no money for another attempt: " + best + ", and the task's share has " +
             core::dollars(to_microusd(std::max(contest_.terms.room_usd, 0.0))) + " left";
    return std::string(past_.refused().empty() ? "not worth an attempt: " : "not worth another attempt: ") +
           best + " for a chance of " + std::to_string(static_cast<int>(100 * ranked_[0].solves)) +
           " %, and the task's `worth` is " + core::dollars(to_microusd(contest_.terms.worth_usd));
  }

  // Brings those that start to the front.
  std::size_t gather_starters() {
    std::size_t starters = 1;
    std::int64_t together = cost(0);
    for (std::size_t i = 1; i < ranked_.size() && starters < contest_.racers; ++i) {
      if (ranked_[i].standing > Standing::kTooSlow || is_away(i) ||
          to_usd(together + cost(i)) > contest_.race_usd)
        continue;
      together += cost(i);
      std::swap(ranked_[starters++], ranked_[i]);
    }
    return starters;
  }

  [[nodiscard]] std::int64_t wanted_reserve(std::size_t starters) const {
    if (definition_.budget_microusd) return *definition_.budget_microusd;
    std::int64_t reserve = 0;
    // Never by small tasks alone: the gateway sets aside the most that a call could cost.
    for (std::size_t i = 0; i < starters; ++i)
      reserve += std::max(kReserveCosts * std::max(cost(i), option(i).offer->cost_microusd()),
                          kLeastReserveMicrousd);
    reserve *= 1 + colleagues_of(definition_);
    return run_.budget_microusd != 0 ? reserve : std::max(reserve, to_microusd(contest_.terms.worth_usd));
  }

  bool award(const core::pb::Bid& bid, const std::string& because) {
    std::int64_t payment =
        to_microusd(orchestration::auction::payment_usd(to_usd(cost(0)), ranked_, contest_.terms.room_usd));
    if (run_.budget_microusd != 0) payment = std::min(payment, left_microusd() - reserved_microusd_);
    if (payment < cost(0) || is_away(0) || !take_turn(*option(0).crew, run_.workflow->name_space))
      return false;
    if (run_.budget_microusd != 0) reserved_microusd_ += payment;
    if (ranked_[0].standing != Standing::kSuspended) survey_.scores.note_chosen(record(0));
    core::pb::Choice& choice = *decision_.mutable_choice();
    choice.set_starters(1);
    choice.set_reserve_microusd(payment);
    choice.set_penalty_microusd(payment * definition_.penalty_permille / 1'000);
    *choice.mutable_contract() = bid;
    return conclude(Decision::CHOOSE, option(0).agent + " for " + core::dollars(payment) + " within " +
                                          config::format_duration_ms(bid.time_ms()) + ", because " + because);
  }

  bool choose(const std::string& because) {
    if (option(0).bid != nullptr) return award(*option(0).bid, because);
    const std::size_t starters = gather_starters();
    std::int64_t reserve = wanted_reserve(starters);
    if (run_.budget_microusd != 0) {
      const std::int64_t free = left_microusd() - reserved_microusd_;
      // Smaller reserves let more tasks work side by side.
      if (contest_.hurried && !definition_.budget_microusd)
        reserve = std::clamp(free / remaining_.paid_tasks(), reserve / 2, reserve);
      if (reserved_microusd_ > 0 && free < (contest_.hurried ? reserve * 3 / 4 : reserve)) return false;
      reserve = std::min(reserve, free);
    }
    if (is_away(0) || !take_turn(*option(0).crew, run_.workflow->name_space)) return false;
    if (run_.budget_microusd != 0) reserved_microusd_ += reserve;
    std::string names;
    for (std::size_t i = 0; i < starters; ++i) {
      if (ranked_[i].standing != Standing::kSuspended) survey_.scores.note_chosen(record(i));
      names += (i == 0 ? "" : " against ") + option(i).agent;
    }
    core::pb::Choice& choice = *decision_.mutable_choice();
    choice.set_starters(static_cast<std::uint32_t>(starters));
    choice.set_reserve_microusd(reserve);
    choice.set_after_refusal(!past_.refused().empty());
    choice.set_shared_cost(starters > 1 || colleagues_of(definition_) > 0);
    return conclude(Decision::CHOOSE, starters > 1 ? "a race of " + names : names + ", because " + because);
  }

  bool conclude(Decision::Action action, std::string reason) {
    decision_.set_action(action);
    decision_.mutable_choice()->set_reason(std::move(reason));
    for (std::size_t i = 0; i < std::min(ranked_.size(), kMaxConsidered); ++i) {
      core::pb::Considered& one = *decision_.mutable_choice()->add_agents();
      one.set_agent(option(i).agent);
      one.set_solves(ranked_[i].solves);
      one.set_accepted(ranked_[i].accepted);
      one.set_confidence(ranked_[i].confidence);
      one.set_index_microusd(to_microusd(ranked_[i].index));
      one.set_cost_microusd(cost(i));
      one.set_time_ms(option(i).bid != nullptr ? option(i).bid->time_ms() : record(i)->time_ms());
      one.set_standing(is_away(i) ? "away" : kStandingWords[static_cast<int>(ranked_[i].standing)]);
    }
    return true;
  }

  Survey& survey_;
  const core::Run& run_;
  const orchestration::Task& definition_;
  const core::pb::Selection& past_;
  const Remaining& remaining_;
  const Contest& contest_;
  std::int64_t& reserved_microusd_;
  Decision& decision_;
  std::vector<selection::Appraisal> ranked_;
};

}  // namespace

bool take_turn(Crew& crew, core::NamespaceId name_space) {
  if (!crew.in_line.insert(name_space).second && crew.free <= 0) {
    ++crew.waiting;
    return false;
  }
  --crew.free;
  return true;
}

bool decide_task(Survey& survey, const core::Run& run, const core::Task& task, const Remaining& remaining,
                 const Contest& contest, std::int64_t& reserved_microusd,
                 core::pb::SelectAgents_Decision& decision) {
  return TaskChoice(survey, run, task, remaining, contest, reserved_microusd, decision).decide();
}

}  // namespace ez::engine
