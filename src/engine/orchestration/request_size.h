// How long a person's request may be. Authors, reviewers and resolvers get that much uncut (ADR 301).
#pragma once

#include <cstddef>

namespace ez::orchestration {

// It has to fit into an environment variable. A text that was cut to this size is longer by the mark of the
// cut, so its length tells later steps that it is incomplete.
inline constexpr std::size_t kMaxRequestBytes = 60'000;
// A request together with its follow-ups and messages.
inline constexpr std::size_t kMaxRequestHistoryBytes = 3 * kMaxRequestBytes;

}  // namespace ez::orchestration
