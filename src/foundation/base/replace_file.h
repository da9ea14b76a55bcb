// Replaces a file in one step. Any number of threads and processes may write one path at once; the last wins.
// One that is killed leaves NAME.new-DIGITS behind.
#pragma once

#include <string>
#include <string_view>
#include "base/result.h"

namespace ez {

enum class Durability { kUntilCrash, kSynced };

// `mode` is narrowed by the umask. IO_FAILED, DISK_FULL.
[[nodiscard]] Status replace_file(const std::string& path, std::string_view bytes, unsigned mode,
                                  Durability durability);

}  // namespace ez
