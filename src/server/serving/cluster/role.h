// Role: a server that runs, the leader's or a follower's. It stops when it is destroyed.
#pragma once

#include <chrono>
#include <optional>

#include "base/result.h"

namespace ez::serving {

inline constexpr std::chrono::milliseconds kFirstHousekeeping{
    1'000};  // also when a step left something to do
inline constexpr std::chrono::milliseconds kHousekeeping{60'000};

class Role {
 public:
  virtual ~Role() = default;
  [[nodiscard]] virtual std::optional<Error> failure() const = 0;
  // True: there is more to do soon.
  virtual bool keep_house() = 0;
};

}  // namespace ez::serving
