// What the sources of WorkspaceManager share; nobody else includes it.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "git/workspace/workspace.h"

namespace ez::agents {

inline constexpr std::string_view kIdPrefix = "ez-";
inline constexpr std::uint64_t kMaxMeasuredEntries = 5'000'000;
inline constexpr std::size_t kMaxKnownRepositories = 1024;

// One line of a message or record.
[[nodiscard]] std::string line_safe(std::string text);

// Only what git worktree itself would have made may be removed from a repository.
[[nodiscard]] bool is_our_git_dir(const std::string& git_dir, const std::string& common_dir);

// Makes the call ignore what the owner of the repository ignores everywhere (core.excludesFile).
[[nodiscard]] Status add_owners_excludes(const Git& git, const Workspace& workspace, GitCall& call);

// A call on the files of the submodule of that number, with the index that tells what was changed in it.
[[nodiscard]] GitCall module_call(const Workspace& workspace, std::size_t number);

// Puts the large files of that submodule in the place of their pointers; `notes` is told of those that lack.
[[nodiscard]] Status fill_module_large(const Workspace& workspace, std::size_t number,
                                       std::vector<std::string>& notes);

// Makes pointers of the large files (LFS) that were changed, before git looks at the tree. Whether there are
// any.
[[nodiscard]] Result<bool> take_large(const Git& git, const Workspace& workspace, const std::string& git_dir);

}  // namespace ez::agents
