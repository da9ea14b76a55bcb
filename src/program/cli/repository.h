// The git repository that a person stands in, asked as they would ask it themselves.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"

namespace ez::cli {

// The top folder of the repository that holds `folder`; empty: there is none, or no git.
[[nodiscard]] std::string repository_of(const std::string& folder);

[[nodiscard]] std::vector<std::string> remote_addresses(const std::string& repository);
// Without a password; empty: there is no such remote.
[[nodiscard]] std::string remote_address(const std::string& repository, const std::string& remote);

// Whether it has a commit to work on.
[[nodiscard]] bool has_commit(const std::string& repository);
[[nodiscard]] bool has_branch(const std::string& repository, const std::string& name);
// False for a file that is changed, new or ignored.
[[nodiscard]] bool is_committed(const std::string& repository, const std::string& path);
// REPOSITORY_INVALID with the way out. `top`: as repository_of() gave it.
[[nodiscard]] Error no_commit_here(const std::string& top);
// Makes the folder a repository, unless it is one, and commits what is in it. GIT_FAILED.
[[nodiscard]] Status make_first_commit(const std::string& folder);

// Paths, from the top folder, of what differs from the last commit or is new, without `except` (absolute). At
// most kMaxChanges; nothing when git does not say so within a few seconds.
inline constexpr std::size_t kMaxChanges = 10'000;
[[nodiscard]] std::optional<std::vector<std::string>> changes_in(const std::string& repository,
                                                                 const std::string& except);

}  // namespace ez::cli
