// What this machine lets a worker do, found out without doing it.
#pragma once

#include <string>
#include <string_view>

namespace ez::agents {

// The command that lets bubblewrap make user namespaces, where a switch of the kernel below `sysctls` forbids
// it; empty: none does.
[[nodiscard]] std::string namespace_advice(const std::string& sysctls = "/proc/sys");

// Merges need `git merge-tree --write-tree`.
inline constexpr std::string_view kOldestGit = "2.38";
// `version`: what `git --version` prints.
[[nodiscard]] bool git_merges(std::string_view version);

}  // namespace ez::agents
