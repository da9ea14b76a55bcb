// Changes to a few files of the user, made all or not at all. Links are followed and stay; a file keeps its
// mode, and a new one is private. Errors: IO_FAILED, DISK_FULL.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"

namespace ez::cli::mcp_install {

struct FileChange {
  std::string path;
  std::optional<std::string> before;  // none: there is no such file
  std::optional<std::string> after;
  std::vector<std::string> details;  // for the person

  // The file as it is, with nothing changed yet.
  [[nodiscard]] static Result<FileChange> of(const std::string& file);
  [[nodiscard]] bool changes() const { return before != after; }
};

// In order. A file that is no longer as `before` is not overwritten. On a failure the earlier ones are put
// back.
[[nodiscard]] Status apply_changes(const std::vector<FileChange>& changes);

[[nodiscard]] std::int64_t missing_folders_above(const std::string& path);
void remove_empty_folders_above(const std::string& path, std::int64_t most);

}  // namespace ez::cli::mcp_install
