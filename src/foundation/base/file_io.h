// Writing all of some bytes, and making a folder durable. Thread-safe: no state.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"

namespace ez {

// Goes on after short and interrupted writes. False with errno set. Safe in a signal handler.
[[nodiscard]] bool write_fully(int fd, std::string_view bytes);
// The same with an error that says `name` and the reason: IO_FAILED, DISK_FULL.
[[nodiscard]] Status write_all(int fd, std::string_view bytes, std::string_view name);

// Makes creations, renames and removals in that folder durable. Errors: IO_FAILED, DISK_FULL.
[[nodiscard]] Status sync_folder(const std::string& path);
// The same for the folder that holds `path`.
[[nodiscard]] Status sync_folder_above(const std::string& path);

}  // namespace ez
