// The session file of a Claude Code that was killed. It prints a message at once and writes it down a moment
// later, so the transcript may have turns that the file lacks; and its `last-prompt` lines may point to a
// message of an earlier life, where it would go on.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"

namespace ez::agents {

inline constexpr std::string_view kClaudeSessions = ".claude/projects";  // below its home

// Adds those turns, and drops those lines and a torn one. `folder`: its kClaudeSessions, in which nobody
// works. False: the session was never written. IO_FAILED, DISK_FULL, PAYLOAD_TOO_LARGE.
[[nodiscard]] Result<bool> complete_claude_session(const std::string& folder, const std::string& transcript);

}  // namespace ez::agents
