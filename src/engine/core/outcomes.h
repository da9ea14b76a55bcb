// What became of pull requests, and the results of comparisons: facts from which the selector learns.
//
// A record holds both its outcome and the lesson that the ratings include. The selector logs a new lesson
// together with the new ratings whenever the two differ, so each outcome counts once. Pure.
#pragma once

#include "core/experience.h"

namespace ez::core {

namespace pb {
class CheckEstimate;
class Command;
class SelectAgents;
enum PullOutcome : int;
}  // namespace pb

// How far an outcome counts as right work, and as wrong work.
struct OutcomeWeights {
  int right_permille = 0;
  int wrong_permille = 0;
};
[[nodiscard]] OutcomeWeights weights_of(pb::PullOutcome outcome);

// Makes it a command that only carries facts. A server that does not know them drops it.
[[nodiscard]] pb::SelectAgents& facts_of(pb::Command& command);

void store_facts(Experience& experience, const pb::SelectAgents& command);
void store_lessons(Experience& experience, const pb::SelectAgents& command);
// Beyond kMaxExperiences, the record that has been unchanged for longest is forgotten.
void store_pull(Experience& experience, pb::PullRecord pull);

// selection_view.cc: one sentence.
[[nodiscard]] std::string estimate_text(const pb::CheckEstimate& estimate);

}  // namespace ez::core
