// Small files that hold keys. Thread-safe: no state.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "base/result.h"

namespace ez::security {

// Mode 0600; durable on return; after a crash the file is the old one or the new one. A missing folder is
// made, with mode 0700. IO_FAILED, DISK_FULL.
[[nodiscard]] Status replace_private_file(const std::string& path, std::string_view bytes);
// IO_FAILED: absent, no regular file, or larger than max_bytes.
[[nodiscard]] Result<std::string> read_private_file(const std::string& path,
                                                    std::size_t max_bytes = 4 * 1024 * 1024);
// Nothing has that name. What cannot be looked at is not absent, so that no new key takes its place.
[[nodiscard]] bool is_absent(const std::string& path);

}  // namespace ez::security
