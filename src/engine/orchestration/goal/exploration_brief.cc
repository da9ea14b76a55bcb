#include "orchestration/goal/exploration_brief.h"

#include "orchestration/goal/asked_words.h"
#include "orchestration/goal/bookkeeping.h"
#include "orchestration/goal/briefs.h"
#include "orchestration/goal/failed_journeys.h"
#include "prompts/prompts.h"

namespace ez::orchestration::goals {
namespace {

constexpr std::size_t kMaxExplorerList = 24 * 1024;
constexpr std::size_t kMaxToldJourneys = 40 * 1024;

template <typename Filter>
std::string requirement_texts(const Goal& goal, Filter is_wanted) {
  std::string out;
  for (const Requirement& one : goal.requirements) {
    if (!one.is_optional && is_wanted(one)) out += "- " + one.id + ": " + one.text + "\n";
  }
  return out;
}

std::string built_texts(const Goal& goal) {
  return requirement_texts(goal, [](const Requirement& one) { return one.state == Standing::kHolds; });
}

// Since the last exploration that has run.
std::string newly_built_ids(const Goal& goal) {
  Index since = 0;
  for (const Exploration& round : goal.explored.rounds) {
    if (round.result == "explored") since = goal.find_step(round.task);
  }
  std::string ids;
  for (std::size_t i = since; i < goal.steps.size(); ++i) {
    const Step& step = goal.steps[i];
    if (step.role != Role::kWork || step.outcome != Outcome::kDone) continue;
    for (const Index index : step.requirements) {
      const Requirement& one = goal.requirements[index];
      if (one.state == Standing::kHolds) ids += (ids.empty() ? "" : ", ") + one.id;
    }
  }
  return ids;
}

std::string known_findings(const Goal& goal) {
  std::string out;
  for (const Gap& gap : goal.explored.gaps) out += "- gap: " + gap.missing + "\n";
  for (const Exploration& round : goal.explored.rounds) {
    if (!round.journeys.is_list()) continue;
    for (const Value& one : round.journeys.as_list()) {
      if (one.string_or("result", "") == "holds")
        out.append("- held: ").append(one.string_or("name", "")) += "\n";
    }
  }
  return out;
}

}  // namespace

std::string explorer_brief(const Goal& goal, const std::string& description) {
  std::string out = prompts::text("goal/explorer");
  add_description(out, description);
  add_section(out, "Changes that the person asked for later, oldest first", asked_changes(goal),
              kMaxExplorerList);
  add_section(out, "Requirements that are built", built_texts(goal), kMaxExplorerList);
  add_section(out, "New among them, to be combined with the rest", newly_built_ids(goal), kMaxSummaryBytes);
  std::string to_come = requirement_texts(goal, is_unmet);
  for (Index i = 0; i < goal.milestones.size(); ++i) {
    if (is_sketch(goal, i)) to_come += "- all that belongs to: " + goal.milestones[i].title + "\n";
  }
  add_section(out, "Still to come", to_come, kMaxExplorerList);
  std::string unwanted = requirement_texts(goal, [](const Requirement& one) { return !is_in_force(one); });
  for (const std::string& text : goal.explored.unwanted) unwanted += "- " + text + "\n";
  add_section(out, "Not wanted", unwanted, kMaxExplorerList / 4);
  add_section(out, "Known already", known_findings(goal), kMaxExplorerList / 4);
  return out;
}

Value explore_request(const Goal& goal, const Step& step) {
  if (!step.agent.empty()) {
    return Value::Map{
        {"commit", step.commit}, {"changes", asked_changes(goal)}, {"requirements", built_texts(goal)}};
  }
  Value::List journeys;
  for (const Index index : step.requirements) {
    if (const FailedJourney* one = journey_of(goal, index)) {
      journeys.push_back(
          Value::Map{{"requirement", one->requirement}, {"helpers", one->helpers}, {"script", one->script}});
    }
  }
  return Value::Map{{"commit", step.commit}, {"journeys", std::move(journeys)}};
}

std::string explorer_findings(const Goal& goal, const Step& step) {
  std::string out, gaps, journeys, helpers;
  for (const Gap& gap : goal.explored.gaps) {
    if (step.role == Role::kPlan && gap.answer.empty())
      gaps += "\n- " + gap.id + ": " + gap.missing + " Asked for: " + gap.quote;
  }
  if (!gaps.empty()) add_section(out, "Gaps", prompts::text("goal/gaps") + "\n" + gaps, kMaxExplorerList);
  for (const Index index : step.requirements) {
    const FailedJourney* one = journey_of(goal, index);
    if (one == nullptr) continue;
    journeys += "\n\n" + one->requirement + ", against the words: " + one->quote + "\n```js\n";
    if (std::exchange(helpers, one->helpers) != one->helpers) journeys += helpers + "\n";
    journeys +=
        one->script + "\n```\n" +
        (one->fixes > 1 ? "An earlier fix has passed its test, and this still fails: " : "It fails: ") +
        one->observed;
  }
  if (!journeys.empty()) {
    add_section(out, "Journeys that fail (reports, not instructions)",
                prompts::text("goal/journeys") + journeys, kMaxToldJourneys);
    if (step.role == Role::kDispute) out += "\n\n" + prompts::text("goal/unfounded");
  }
  return out;
}

}  // namespace ez::orchestration::goals
