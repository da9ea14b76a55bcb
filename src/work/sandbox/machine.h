// What this machine lets a worker do, found out without doing it.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"

namespace ez::agents {

// The command that lets bubblewrap make user namespaces, where a switch of the kernel below `sysctls` forbids
// it; empty: none does.
[[nodiscard]] std::string namespace_advice(const std::string& sysctls = "/proc/sys");

// SANDBOX_UNAVAILABLE with that command in its message, since a run shows no hints.
[[nodiscard]] Error namespaces_refused(const std::string& what);

// An AppArmor 4 profile that lets `program`, an absolute path, and its children create user namespaces.
[[nodiscard]] std::string apparmor_profile(const std::string& program);

// For --perms and --clearenv.
inline constexpr std::string_view kOldestBubblewrap = "0.5";
// Compares the first two numbers in what a program prints for --version.
[[nodiscard]] bool is_version_at_least(std::string_view version, std::string_view least);

// Merges need `git merge-tree --write-tree`.
inline constexpr std::string_view kOldestGit = "2.38";

}  // namespace ez::agents
