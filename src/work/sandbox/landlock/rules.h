// What the kernel's Landlock allows a sandbox: the sources of its mounts, and no other file. It also closes
// the memory, environment and descriptors of every process outside.
#pragma once

#include "sandbox/landlock/file_view.h"

namespace ez::agents::landlock {

// Linux 6.2. Before it, Landlock lets a process truncate any file of its user.
inline constexpr int kOldestAbi = 3;

// Below 1: there is no Landlock.
[[nodiscard]] int kernel_abi();

// For this process and its descendants. False, with errno set, when it fails.
[[nodiscard]] bool restrict_files(const FileView& view);

}  // namespace ez::agents::landlock
