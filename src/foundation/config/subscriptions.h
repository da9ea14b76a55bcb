// The terms on which a worker offers its user's subscriptions (docs/agents/command-line-agents.md).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace ez::config {

inline constexpr std::int64_t kUsualSubscriptionAgents = 4;
inline constexpr std::size_t kMaxSharedWith = 64;
inline constexpr std::size_t kMaxSharedWithBytes = 256;
inline constexpr std::string_view kShareEveryone = "everyone";
inline constexpr std::string_view kShareIssues = "issues";

struct SubscriptionTerms {
  std::int64_t agents = kUsualSubscriptionAgents;  // at once, on each
  std::vector<std::string> shared_with;  // principals, or one of the two groups with an optional @NAMESPACE
};

// Errors: INVALID_ARGUMENT.
[[nodiscard]] Status check_shared_with(const std::vector<std::string>& shared_with);

}  // namespace ez::config
