// The answers of the webhook, each from an AdmissionReview to an AdmissionReview. Pure.
#pragma once

#include "kube/agent_rules.h"

namespace ez::kube {

[[nodiscard]] Value validate_review(const Value& review, const AgentRules& rules);
// Writes out what an Agent leaves to the defaults.
[[nodiscard]] Value default_review(const Value& review, const AgentRules& rules);

}  // namespace ez::kube
