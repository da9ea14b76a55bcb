// The files of an attempt that are no part of the repository, as one text (docs/formats/session.md): its
// transcript, the session of its program, its output and artifacts so far.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "base/result.h"

namespace ez::agents {

inline constexpr std::size_t kMaxSessionBytes = 96 * 1024 * 1024;
inline constexpr std::string_view kProgramSessionFolder = "session";  // in Workplace::ez_dir()

// Regular files only; what does not fit is named. `clean` cuts secrets out of each, and may be empty.
[[nodiscard]] std::string pack_session_files(const std::string& ez_dir,
                                             const std::function<std::string(std::string)>& clean);
// Without `with_session` only output and artifacts. Gives the names of files that are missing. JSON_INVALID,
// ARTIFACT_INVALID, IO_FAILED, DISK_FULL.
[[nodiscard]] Result<std::string> unpack_session_files(std::string_view packed, const std::string& ez_dir,
                                                       bool with_session);

}  // namespace ez::agents
