// Bare repositories that ez makes for itself: mirrors, joint repositories, the caches of workers.
//
// Threads: plain functions. Errors: GIT_FAILED, IO_FAILED, DISK_FULL, REPOSITORY_BUSY.
#pragma once

#include <string>
#include <vector>

#include "git/workspace/git.h"

namespace ez::agents {

inline constexpr std::chrono::hours kLongestTransfer{2};
inline constexpr std::chrono::minutes kBranchLockWait{1};

// "sha1" or "sha256", by the length of an id.
[[nodiscard]] std::string object_format(std::string_view id);
// Those that are not empty.
[[nodiscard]] std::vector<std::string> split_lines(std::string_view text);
[[nodiscard]] std::string join_lines(const std::vector<std::string>& lines);

// Makes it, whole or not at all, when it is absent. `sample`: the id of an object that it is to hold.
[[nodiscard]] Result<Git> open_bare(const std::string& folder, const std::string& sample,
                                    bool is_cache = false);
// The turn to bring objects into it. What a transfer that was killed left is gone then.
[[nodiscard]] Result<FileLock> lock_transfers(const Git& git);
// The turn to move its branches.
[[nodiscard]] Result<FileLock> lock_branches(const Git& git);

// A small file of the git directory; empty when it is absent.
[[nodiscard]] std::string read_git_file(const Git& git, const std::string& name);
[[nodiscard]] Status write_git_file(const Git& git, const std::string& name, const std::string& text);

// Appends to the file a pack of what `revisions` ("id", "^id") reach. `thin`: it may lean on the others.
[[nodiscard]] Status write_pack(const Git& git, const std::vector<std::string>& revisions, bool thin, int fd);
// Takes in the pack that the file holds from `offset` on, whole or not at all.
[[nodiscard]] Status read_pack(const Git& git, int fd, const Cancellation* cancel = nullptr,
                               std::int64_t offset = 0);

}  // namespace ez::agents
