// A copy of a prepared folder, for machines where it cannot be shared by an overlay.
#pragma once

#include <set>
#include <string>

#include "base/result.h"

namespace ez::environments {

inline constexpr std::size_t kMaxCopyDepth = 200;

// What `from` holds, into the folder `to`, which exists: files, folders and links with their modes and times.
// Where the file system can share blocks, files do (reflink). Files with several names stay one file each;
// pipes, sockets and devices are left out. What is there already under a name is replaced, unless it is a
// folder. `left_out`: paths below `from`. Threads: any. IO_FAILED, DISK_FULL.
[[nodiscard]] Status copy_tree(const std::string& from, const std::string& to,
                               const std::set<std::string>& left_out = {});

}  // namespace ez::environments
