#include "orchestration/goal/goal.h"

#include <algorithm>
#include <set>

#include "base/name_list.h"
#include "expression/expression.h"
#include "orchestration/file/scenarios.h"
#include "orchestration/goal/exploration.h"
#include "orchestration/goal/sync.h"

namespace ez::orchestration::goals {
namespace {

constexpr std::size_t kMaxStemBytes = 56;  // of an id, so that a number fits behind it

template <typename T>
Index index_of_id(const std::vector<T>& list, std::string_view id) {
  const auto found = std::ranges::find(list, id, &T::id);
  return found == list.end() ? kNone : static_cast<Index>(found - list.begin());
}

bool is_unplanned(const Wish& wish) {
  return wish.state == WishState::kPending || wish.state == WishState::kProposed ||
         (wish.first && wish.state != WishState::kAccepted);
}

std::string_view stop_sentence(Stop stop) {
  constexpr std::string_view kSentences[] = {"",
                                             "the budget is spent",
                                             "the deadline has passed",
                                             "three plans in a row made no requirement hold",
                                             "the limit of planning rounds is reached",
                                             "the planner sees no way to the rest",
                                             "no usable plan was made",
                                             "the plan was rejected",
                                             "the run was stopped"};
  return kSentences[static_cast<int>(stop)];
}

}  // namespace

Index Goal::find_step(std::string_view id) const { return index_of_id(steps, id); }
Index Goal::find_requirement(std::string_view id) const { return index_of_id(requirements, id); }
Index Goal::find_milestone(std::string_view id) const { return index_of_id(milestones, id); }

const Wish* Goal::wish_of(Index step) const {
  const auto found = std::ranges::find(wishes, step, &Wish::step);
  return found == wishes.end() ? nullptr : &*found;
}

Index Goal::add_step(Step step) {
  const std::string stem = step.id.substr(0, kMaxStemBytes);
  if (find_step(step.id) != kNone) {
    std::set<std::string_view> taken;
    for (const Step& other : steps) {
      if (other.id.starts_with(stem)) taken.insert(other.id);
    }
    for (int number = 2; taken.contains(step.id); ++number) step.id = stem + "-" + std::to_string(number);
  }
  steps.push_back(std::move(step));
  return static_cast<Index>(steps.size() - 1);
}

bool is_unmet(const Requirement& requirement) {
  if (requirement.state == Standing::kBroken) return true;
  return !requirement.is_optional &&
         (requirement.state == Standing::kOpen || requirement.state == Standing::kUncheckable);
}

bool is_sketch(const Goal& goal, Index milestone) {
  return std::ranges::find(goal.requirements, milestone, &Requirement::milestone) ==
             goal.requirements.end() &&
         std::ranges::find(goal.steps, milestone, &Step::milestone) == goal.steps.end();
}

Index first_sketch(const Goal& goal) {
  for (Index i = 0; i < goal.milestones.size(); ++i) {
    if (is_sketch(goal, i)) return i;
  }
  return kNone;
}

bool is_met(const Goal& goal) {
  const auto counts = [](const Requirement& one) {
    return !one.is_optional && one.state != Standing::kDropped;
  };
  return std::ranges::any_of(goal.requirements, counts) &&
         std::ranges::none_of(goal.requirements, is_unmet) &&
         std::ranges::none_of(goal.wishes, is_unplanned) && first_sketch(goal) == kNone &&
         unmerged_branch(goal) == nullptr && exploration_shortfall(goal).empty();
}

std::vector<Index> needs_of(const Goal& goal, const Step& step) {
  std::set<Index> seen;
  std::vector<Index> needs = step.drafting ? std::vector<Index>() : step.checks;
  // Where a verification has run the suite in the place of its check step, that step only holds the script.
  std::erase_if(needs, [&](Index check) {
    return goal.knows_jobs && goal.steps[check].outcome == Outcome::kDropped &&
           !goal.steps[check].verify.empty();
  });
  std::vector<Index> open(step.dependencies.rbegin(), step.dependencies.rend());
  if (step.dispute != kNone) open.push_back(step.dispute);
  while (!open.empty()) {
    const Index index = open.back();
    open.pop_back();
    if (!seen.insert(index).second) continue;
    const Step& needed = goal.steps[index];
    if (needed.outcome != Outcome::kDropped) needs.push_back(index);
    open.insert(open.end(), needed.replaced_by.rbegin(), needed.replaced_by.rend());
  }
  const Index skeleton = goal.design.skeleton;
  if (skeleton != kNone && goal.steps[skeleton].outcome != Outcome::kDropped && !seen.contains(skeleton) &&
      !step.skeleton && (step.role == Role::kWork || step.role == Role::kTests))
    needs.push_back(skeleton);
  return needs;
}

std::vector<bool> live_steps(const Goal& goal) {
  std::vector<bool> live(goal.steps.size());
  std::vector<std::vector<Index>> waiting(goal.steps.size());
  std::vector<Index> dead;
  for (Index i = 0; i < goal.steps.size(); ++i) {
    const Step& step = goal.steps[i];
    live[i] = step.outcome == Outcome::kOpen;
    if (!live[i] && step.outcome != Outcome::kDone) dead.push_back(i);
    if (!live[i]) continue;
    for (const Index needed : needs_of(goal, step)) waiting[needed].push_back(i);
  }
  while (!dead.empty()) {
    const Index index = dead.back();
    dead.pop_back();
    for (const Index waiter : waiting[index]) {
      if (live[waiter]) dead.push_back(waiter);
      live[waiter] = false;
    }
  }
  return live;
}

std::string shortfall_text(const Goal& goal) {
  std::vector<std::string> unmet;
  std::size_t holding = 0;
  for (const Requirement& requirement : goal.requirements) {
    if (is_unmet(requirement)) unmet.push_back(requirement.id);
    if (requirement.state == Standing::kHolds && !requirement.is_optional) ++holding;
  }
  std::string text(goal.stop == Stop::kNot ? "no requirement is left" : stop_sentence(goal.stop));
  if (!goal.stop_note.empty()) text += " (" + goal.stop_note + ")";
  if (const Source* branch = unmerged_branch(goal))
    text = (goal.stop == Stop::kNot ? "" : text + "; ") + "the new commits on " + branch->name +
           " could not be merged";
  if (const Index sketch = first_sketch(goal); sketch != kNone)
    text += "; milestone " + goal.milestones[sketch].id + " was never planned";
  if (std::ranges::any_of(goal.wishes, [](const Wish& wish) { return !wish.first && is_unplanned(wish); }))
    text += "; a requested change was never planned";
  if (const std::string rest = exploration_shortfall(goal); unmet.empty() && !rest.empty())
    return goal.stop == Stop::kSetAside ? rest : text + "; " + rest;
  if (unmet.empty()) return text;
  return text + "; " + std::to_string(holding) + " of " + std::to_string(holding + unmet.size()) +
         " requirements hold, not " + name_list(unmet);
}

std::string other_agent(const Goal& goal, std::string_view implementer) {
  const auto other = std::ranges::find_if(goal.agents, [&](const auto& one) { return one != implementer; });
  return other == goal.agents.end() ? goal.agents.front() : *other;
}

std::vector<std::string> scenarios_of(const Goal& goal, const std::vector<Index>& checks) {
  std::vector<std::string> all;
  for (const Index index : checks) {
    for (std::string& scenario : scenarios_of_check(goal.steps[index].run)) {
      if (std::ranges::count(all, scenario) == 0) all.push_back(std::move(scenario));
    }
  }
  return all;
}

// In a condition, `set -e` would have no effect.
std::string check_script(std::string_view label, std::string_view word) {
  std::string script = "# ";
  script.append(label).append("\nset +e\n(").append(kNameBrokenPipe).append("set -e; eval ").append(word);
  script.append(") < /dev/null\ncase $? in\n  0) ;;\n  141) echo \"").append(label).append(kBrokenPipeText);
  return script.append("\"; exit 1;;\n  *) echo \"").append(label).append(" fails\"; exit 1;;\nesac\n");
}

std::string check_script(const Requirement& requirement) {
  std::string word;
  append_shell_word(word, requirement.check);
  return check_script("the check of requirement " + requirement.id, word);
}

std::string_view to_text(Standing standing) {
  constexpr std::string_view kNames[] = {"open", "holds", "broken", "cannot_be_checked", "waived", "dropped"};
  return kNames[static_cast<int>(standing)];
}

std::string_view to_text(Example example) {
  constexpr std::string_view kNames[] = {"missing", "passes", "fails", "impossible"};
  return kNames[static_cast<int>(example)];
}

std::string_view to_text(Role role) {
  constexpr std::string_view kNames[] = {"plan",   "approve", "check", "work",    "verify",
                                         "record", "sync",    "tests", "dispute", "explore"};
  return kNames[static_cast<int>(role)];
}

std::string_view to_text(Outcome outcome) {
  constexpr std::string_view kNames[] = {"open", "done", "failed", "dropped"};
  return kNames[static_cast<int>(outcome)];
}

std::string_view to_text(WishState state) {
  constexpr std::string_view kNames[] = {"pending", "proposed", "accepted", "rejected", "failed"};
  return kNames[static_cast<int>(state)];
}

std::string_view to_text(Ruling ruling) {
  constexpr std::string_view kNames[] = {"open",     "proposed",  "upheld",    "corrected",
                                         "rejected", "undecided", "superseded"};
  return kNames[static_cast<int>(ruling)];
}

std::string_view to_text(Stop stop) {
  constexpr std::string_view kNames[] = {"",          "budget",    "deadline", "no_progress", "rounds",
                                         "set_aside", "unplanned", "rejected", "interrupted"};
  return kNames[static_cast<int>(stop)];
}

}  // namespace ez::orchestration::goals
