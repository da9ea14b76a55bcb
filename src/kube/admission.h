// The answers of the webhook, each from an AdmissionReview to an AdmissionReview. Pure.
#pragma once

#include "base/value.h"

namespace ez::kube {

[[nodiscard]] Value validate_review(const Value& review);
// Writes out what an Agent leaves to the defaults.
[[nodiscard]] Value default_review(const Value& review);

}  // namespace ez::kube
