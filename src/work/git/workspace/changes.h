// What lies between two commits, file by file, in a size that can be shown.
//
// Threads: plain functions over an immutable Git. Nothing in the repository is changed.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "git/workspace/git.h"

namespace ez::agents {

inline constexpr std::size_t kMaxChangedFiles = 2'000;     // that are named; the others are counted
inline constexpr std::size_t kMaxPatchBytes = 256 << 10;   // of one file among others
inline constexpr std::size_t kMaxPatchesBytes = 2 << 20;   // of all files together
inline constexpr std::size_t kMaxOnePatchBytes = 4 << 20;  // of a file that is asked for alone

struct FileChange {
  std::string path;
  std::string old_path;  // where it was before, when that is another path
  char status = 'M';     // as git says it: A, M, D, R (renamed), C (copied), T (another type)
  bool binary = false;
  std::int64_t added = 0, removed = 0;  // lines
  std::optional<std::string> patch;     // its hunks as git writes them; absent when it is too large
  std::string blob = "";                // the id of its new content; empty when it was deleted
  std::string old_blob = "";            // likewise; empty when it was added
};

struct Changes {
  std::vector<FileChange> files;
  std::size_t more = 0;  // files that are not named
  std::int64_t added = 0, removed = 0;
};

// `only`: the number of the one file whose patch is wanted; the answer has that file alone. Both names are
// those of commits. GIT_FAILED; INVALID_ARGUMENT when there is no such file.
[[nodiscard]] Result<Changes> read_changes(const Git& git, const std::string& from, const std::string& to,
                                           std::optional<std::size_t> only = std::nullopt);

}  // namespace ez::agents
