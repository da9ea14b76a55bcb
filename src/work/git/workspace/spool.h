// Files for what is too large for memory on its way from or to git. Errors: IO_FAILED, DISK_FULL.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"
#include "base/unique_fd.h"

namespace ez::agents {

// An empty file on the file system of that folder. It has no name, so a crash leaves nothing behind.
[[nodiscard]] Result<UniqueFd> open_spool(const std::string& folder);
[[nodiscard]] Status append_bytes(int fd, std::string_view bytes);
// By which this process, and others of its user, can open it from its start.
[[nodiscard]] std::string spool_path(const UniqueFd& file);

}  // namespace ez::agents
