#include "core/exploration_view.h"

#include "base/name_list.h"
#include "orchestration/goal/exploration.h"
#include "orchestration/goal/failed_journeys.h"
#include "orchestration/goal/judging.h"

namespace ez::core {

Value exploration_view(const orchestration::goals::Goal& goal) {
  const auto or_null = [](const std::string& text) { return text.empty() ? Value() : Value(text); };
  Value::List rounds, failures, gaps, notes;
  for (std::string& note : judgement_notes(goal)) notes.emplace_back(std::move(note));
  for (const auto& round : goal.explored.rounds) {
    const std::vector<std::string>& milestones = round.milestones;
    rounds.push_back(Value::Map{{"task", round.task},
                                {"milestones", Value::List(milestones.begin(), milestones.end())},
                                {"result", or_null(round.result)},
                                {"note", or_null(round.note)},
                                {"journeys", round.journeys.is_list() ? round.journeys : Value::List()}});
    if (round.result == "no_product") continue;
    notes.emplace_back("The exploration " + (milestones.empty() ? "" : "of " + name_list(milestones) + " ") +
                       exploration_summary(goal, round) + ".");
  }
  for (const auto& failure : goal.explored.failures) {
    const std::string_view state = state_of(goal, failure);
    const std::string helpers = failure.helpers.empty() ? "" : failure.helpers + "\n";
    failures.push_back(Value::Map{{"requirement", failure.requirement},
                                  {"task", failure.task},
                                  {"journey", failure.name},
                                  {"quote", failure.quote},
                                  {"observed", failure.observed},
                                  {"script", helpers + failure.script},
                                  {"state", state}});
    if (state != "not_replayed") continue;
    notes.emplace_back("The journey of " + failure.requirement +
                       " now stops at another step, so only its test shows the fix.");
  }
  for (const auto& gap : goal.explored.gaps) {
    gaps.push_back(Value::Map{{"id", gap.id},
                              {"task", or_null(gap.task)},
                              {"quote", gap.quote},
                              {"missing", gap.missing},
                              {"answer", or_null(gap.answer)},
                              {"requirement", or_null(gap.requirement)}});
    if (!gap.requirement.empty()) continue;
    notes.emplace_back("No requirement covers \"" + gap.quote +
                       "\": " + (gap.answer.empty() ? gap.missing : gap.answer));
  }
  return Value::Map{{"rounds", std::move(rounds)},
                    {"failures", std::move(failures)},
                    {"gaps", std::move(gaps)},
                    {"notes", std::move(notes)}};
}

}  // namespace ez::core
