#include "orchestration/goal/exploration.h"

#include <algorithm>
#include <set>

#include "base/name_list.h"
#include "base/shortened.h"
#include "base/value_members.h"
#include "orchestration/goal/bookkeeping.h"
#include "orchestration/goal/failed_journeys.h"
#include "orchestration/goal/judging.h"
#include "orchestration/goal/plan_edit.h"
#include "orchestration/goal/reasons.h"

namespace ez::orchestration::goals {
namespace {

constexpr std::int64_t kMaxFinalExplorations = 2;  // for one wish
constexpr std::size_t kMaxExplorations = 100;
constexpr std::size_t kMaxLastingFindings = 100;  // of each kind

// The tasks that are done, without repairs and without those that only findings have asked for.
std::vector<const Step*> work_to_explore(const Goal& goal) {
  const auto has_test = [](const Requirement& one) { return !one.test.empty(); };
  if (!goal.products || (goal.design.stack.empty() && std::ranges::none_of(goal.requirements, has_test)))
    return {};
  std::set<std::string_view> found;
  for (const FailedJourney& failure : goal.explored.failures) found.insert(failure.requirement);
  const auto is_found = [&](Index index) { return found.contains(goal.requirements[index].id); };
  std::vector<const Step*> work;
  for (const Step& step : goal.steps) {
    if (step.role != Role::kWork || step.outcome != Outcome::kDone || step.repairs || step.is_job) continue;
    if (step.requirements.empty() ? !step.agent.empty() : !std::ranges::all_of(step.requirements, is_found))
      work.push_back(&step);
  }
  return work;
}

bool has_unexplored_work(const Goal& goal) {
  const std::vector<Exploration>& rounds = goal.explored.rounds;
  return std::ssize(work_to_explore(goal)) > (rounds.empty() ? 0 : rounds.back().work);
}

bool may_explore_again(const Goal& goal) {
  return goal.explored.final_rounds < kMaxFinalExplorations && goal.explored.rounds.size() < kMaxExplorations;
}

bool is_product_finished(const Goal& goal) {
  return std::ranges::none_of(goal.requirements, is_unmet) && first_sketch(goal) == kNone;
}

std::vector<std::string> unexplored_milestones(const Goal& goal) {
  std::set<Index> reached;
  for (const Step* step : work_to_explore(goal)) {
    if (step->milestone != kNone && !step->skeleton) reached.insert(step->milestone);
  }
  for (const Requirement& one : goal.requirements) {
    if (is_unmet(one)) reached.erase(one.milestone);
  }
  for (const Exploration& round : goal.explored.rounds) {
    for (const std::string& id : round.milestones) reached.erase(goal.find_milestone(id));
  }
  std::vector<std::string> ids;
  for (const Index index : reached) ids.push_back(goal.milestones[index].id);
  return ids;
}

bool begin_exploration(Goal& goal, const Moment& moment) {
  if (!may_explore_again(goal) || !has_unexplored_work(goal)) return false;
  Exploration round;
  round.milestones = unexplored_milestones(goal);
  round.work = std::ssize(work_to_explore(goal));
  Step& step = goal.steps[add_own_step(goal, Role::kExplore, "Explore the product")];
  step.agent = other_agent(goal, goal.agents.front());
  step.commit = moment.head;
  round.task = step.id;
  goal.explored.rounds.push_back(std::move(round));
  if (is_product_finished(goal)) ++goal.explored.final_rounds;
  return true;
}

Value::List tried_journeys(const Value::List& said) {
  Value::List tried;
  for (std::size_t i = 0; i < std::min(said.size(), kMaxJourneys); ++i) {
    tried.push_back(Value::Map{{"name", excerpt(said[i].string_or("name", ""))},
                               {"result", excerpt(said[i].string_or("result", ""))}});
  }
  return tried;
}

std::string number_of(std::ptrdiff_t count, const std::string& noun) {
  return std::to_string(count) + " " + noun + (count == 1 ? "" : "s");
}

}  // namespace

void take_gaps(Goal& goal, const std::string& task, const Value::List& said, Change& change) {
  std::vector<Gap>& gaps = goal.explored.gaps;
  for (std::size_t i = 0; i < std::min(said.size(), kMaxExplorerFindings); ++i) {
    Gap gap;
    gap.id = "gap-" + std::to_string(gaps.size() + 1);
    gap.task = task;
    gap.quote = finding_line(said[i], "quote");
    gap.missing = finding_line(said[i], "missing");
    const auto is_same = [&](const Gap& one) { return one.quote == gap.quote && one.missing == gap.missing; };
    if (std::ranges::any_of(gaps, is_same)) continue;
    change.lines.push_back("? " + gap.id + ": " + excerpt(gap.missing));
    add_reason(goal, "gap", task, "requirements may be missing");
    gaps.push_back(std::move(gap));
  }
}

void explore_milestone(Goal& goal, const Moment& moment) {
  const auto is_unsettled = [](const Wish& wish) {
    return wish.state == WishState::kPending || wish.state == WishState::kProposed;
  };
  const auto is_to_come = [](const Requirement& one) { return is_unmet(one) && one.milestone != kNone; };
  if (goal.stop != Stop::kNot || goal.closing || has_open(goal, Role::kExplore) ||
      std::ranges::any_of(goal.wishes, is_unsettled) || unexplored_milestones(goal).empty())
    return;
  // The last milestone waits for the rest of the work.
  if (std::ranges::any_of(goal.requirements, is_to_come) || first_sketch(goal) != kNone)
    begin_exploration(goal, moment);
}

bool explore_finished_product(Goal& goal, const Moment& moment) {
  if (!goal.products || !is_product_finished(goal)) return false;
  // Cut off by a stop, and not taken up again.
  if (std::erase_if(goal.explored.rounds, [](const Exploration& one) { return one.result.empty(); }) > 0)
    goal.explored.final_rounds = 0;
  const bool replays = begin_replay(goal, moment);
  if (begin_judgement(goal, moment) || begin_exploration(goal, moment) || replays) return true;
  if (!unfixed_journeys(goal).empty() || !judgement_shortfall(goal).empty()) stop_goal(goal, Stop::kSetAside);
  return false;
}

void end_exploration(Goal& goal, Index index, const Ending& ending, const Moment& moment) {
  if (ending.outcome == Outcome::kDropped || ending.out_of_money) return;  // the next run goes on with it
  const std::string task = goal.steps[index].id;
  const auto round = std::ranges::find(goal.explored.rounds, task, &Exploration::task);
  if (round == goal.explored.rounds.end()) return end_replay(goal, index, ending, moment);
  if (ending.output.bool_or("no_product", false) && !goal.design.is_server) {
    round->result = "no_product";
    return;
  }
  Change change{moment.now_ms, task, "", "", {}};
  if (const Value::List& journeys = list_at(ending.output, "journeys"); journeys.empty()) {
    round->result = "not_run";
    round->note = excerpt(ending.outcome == Outcome::kDone
                              ? ending.output.string_or("not_seen", "no product was started")
                              : ending.message);
  } else {
    round->result = "explored";
    round->journeys = tried_journeys(journeys);
    change.lines = take_failed_journeys(goal, task, list_at(ending.output, "failures"), moment);
    take_gaps(goal, task, list_at(ending.output, "gaps"), change);
  }
  change.why = "the exploration " + exploration_summary(goal, *round);
  add_change(goal, std::move(change));
}

Result<std::string> answer_gap(const PlanEdit& edit) {
  const auto gap = std::ranges::find(edit.goal.explored.gaps, edit.id, &Gap::id);
  if (gap == edit.goal.explored.gaps.end()) return refused_edit("there is no gap " + excerpt(edit.id));
  const std::string requirement = edit.text("requirement");
  if (!requirement.empty()) EZ_TRY(edit.requirement_named(requirement));
  gap->requirement = requirement;
  gap->answer = edit.text("reason");
  return "= " + gap->id + (requirement.empty() ? " gets no requirement" : " is covered by " + requirement) +
         ": " + excerpt(gap->answer);
}

std::vector<std::string> unanswered_gaps(const Goal& goal) {
  std::vector<std::string> ids;
  for (const Gap& gap : goal.explored.gaps) {
    if (gap.answer.empty()) ids.push_back(gap.id);
  }
  return ids;
}

std::string exploration_shortfall(const Goal& goal) {
  if (const auto ids = unanswered_gaps(goal); !ids.empty())
    return "the planner has not answered " + name_list(ids);
  if (const auto ids = unfixed_journeys(goal); !ids.empty())
    return "the journey of " + name_list(ids) + " failed when it was last replayed";
  if (std::string rest = judgement_shortfall(goal); !rest.empty()) return rest;
  const bool is_due = (may_explore_again(goal) && has_unexplored_work(goal)) ||
                      std::ranges::count(goal.explored.rounds, "", &Exploration::result) != 0;
  return is_due && is_product_finished(goal) ? "the product is not explored yet" : "";
}

std::string unexplored_text(const Goal& goal) {
  if (std::string text = unjudged_text(goal); !text.empty()) return text;
  for (const FailedJourney& failure : goal.explored.failures) {
    if (state_of(goal, failure) == "not_replayed")
      return "the journey of " + failure.requirement + " stops at another step after its fix";
  }
  if (goal.explored.rounds.empty()) return "";
  const Exploration& last = goal.explored.rounds.back();
  if (last.result == "not_run") return "the product could not be explored";
  const bool is_left = last.result == "explored" && !may_explore_again(goal) && has_unexplored_work(goal);
  return is_left ? "the work after " + last.task + " was not explored" : "";
}

std::string exploration_summary(const Goal& goal, const Exploration& round) {
  if (round.result == "not_run") return "could not run: " + round.note;
  if (!round.journeys.is_list()) return round.result.empty() ? "has not ended" : "found no product to start";
  const auto count = [&](std::string_view result) {
    return std::ranges::count(round.journeys.as_list(), result,
                              [](const Value& one) { return one.string_or("result", ""); });
  };
  const std::ptrdiff_t tried = std::ssize(round.journeys.as_list()) - count("looked"),
                       undecided = tried - count("holds") - count("reproduced");
  if (tried == 0 && goal.knows_jobs) return "looked at the pages";
  return "tried " + number_of(tried, "journey") + ": " + std::to_string(count("holds")) + " held, " +
         std::to_string(count("reproduced")) + " showed a fault" +
         (undecided == 0 ? "" : ", " + std::to_string(undecided) + " proved nothing") + "; " +
         number_of(std::ranges::count(goal.explored.gaps, round.task, &Gap::task), "gap");
}

Explored lasting_findings(const Goal& goal) {
  Explored kept;
  const std::vector<std::string> unfixed = unfixed_journeys(goal);
  for (const FailedJourney& failure : goal.explored.failures) {
    if (std::ranges::count(unfixed, failure.requirement) != 0 || state_of(goal, failure) == "not_replayed")
      kept.failures.emplace_back(failure).state = "open";
  }
  for (Gap gap : goal.explored.gaps) {
    if (!gap.answer.empty() && (!gap.requirement.empty() || kept.gaps.size() >= kMaxLastingFindings))
      continue;
    gap.id = "gap-" + std::to_string(kept.gaps.size() + 1);
    gap.task.clear();
    kept.gaps.push_back(std::move(gap));
  }
  kept.unwanted = goal.explored.unwanted;
  for (const Requirement& one : goal.requirements) {
    if (one.state == Standing::kDropped) kept.unwanted.insert(kept.unwanted.begin(), excerpt(one.text));
  }
  kept.unwanted.resize(std::min(kept.unwanted.size(), kMaxLastingFindings));
  return kept;
}

}  // namespace ez::orchestration::goals
