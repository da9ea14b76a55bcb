// What depends on the version of bubblewrap. Thread-safe.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>

#include "base/result.h"

namespace ez::agents {

// Whether it has --size (0.7 and newer). A usable program is asked once per process.
// Errors: SANDBOX_UNAVAILABLE when it is too old for any sandbox, or cannot be started.
[[nodiscard]] Result<bool> bubblewrap_limits_tmpfs(const std::string& program);

// The bytes in /dev/shm of the sandbox whose first process is `init`; 0 until it is set up.
[[nodiscard]] std::uint64_t shared_memory_bytes(pid_t init);

}  // namespace ez::agents
