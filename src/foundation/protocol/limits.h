// Bounds that several messages share; those of one message stand in its declaration.
#pragma once

#include <cstddef>
#include <cstdint>

#include "base/json.h"

namespace ez::protocol {

inline constexpr std::size_t kMaxRunBytes = 32;       // of a run's or an agent's id
inline constexpr std::size_t kMaxTaskKeyBytes = 128;  // a task, and the index of its instance
inline constexpr std::int64_t kMaxAttempt = UINT32_MAX;
inline constexpr std::int64_t kMaxFence = INT64_MAX;
inline constexpr std::size_t kMaxListed = 200'000;  // a for_each has up to 100,000 instances

// What an agent reads of a server's answer.
inline constexpr JsonLimits kAnswerLimits{64 * 1024 * 1024, 96, 10'000'000};

}  // namespace ez::protocol
