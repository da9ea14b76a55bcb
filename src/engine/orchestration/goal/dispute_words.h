// What people and agents are told of a dispute. Pure.
#pragma once

#include "orchestration/goal/goal.h"

namespace ez::orchestration::goals {

// These are stored, so they change only with core::kSemantics.
[[nodiscard]] std::string objector_name(const Goal& goal, const Dispute& dispute);
[[nodiscard]] std::string ruling_headline(const Goal& goal, const Dispute& dispute);
[[nodiscard]] std::vector<std::string> ruling_lines(const Dispute& dispute);
[[nodiscard]] std::string proposal_message(const Goal& goal, const Dispute& dispute, const std::string& why);
// For a task that has waited for it, and for one that is at work with the earlier fixture.
[[nodiscard]] std::string ruling_message(const Goal& goal, const Dispute& dispute);
[[nodiscard]] std::string fixture_message(const Dispute& dispute);

// The member `disputes` of a requirement in the API and the proof.
[[nodiscard]] Value::List disputes_view(const Goal& goal, Index requirement);

}  // namespace ez::orchestration::goals
