// How the worker fares that a server starts for itself.
#pragma once

#include <string>
#include <string_view>

namespace ez::healing {

inline constexpr std::string_view kOwnWorkerKind = "worker";  // of its finding
// Followed by the cause. Members of a cluster report it as their trouble.
inline constexpr std::string_view kRestartLoop = "its own worker keeps ending and is restarted: ";

struct OwnWorker {
  std::string name;       // that it registers with
  std::string trouble;    // begins with kRestartLoop; empty: none
  std::string last_line;  // of its log
};

}  // namespace ez::healing
