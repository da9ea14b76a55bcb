// Folders as backups read and write them. Errors: IO_FAILED, DISK_FULL.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/unique_fd.h"

namespace ez::backup {

// Regular files, and folders with a final slash, in byte order; none when the folder is absent. Follows
// links.
[[nodiscard]] Result<std::vector<std::string>> sorted_names(const std::string& folder);

using NameFilter = std::function<bool(const std::string& name)>;
// Visits `name`, which ends in a slash, and what is below it in byte order. Names are relative to `root`.
// A name that `wanted` rejects is skipped with its contents.
[[nodiscard]] Status walk_folder(const std::string& root, const std::string& name, const NameFilter& wanted,
                                 const std::function<Status(const std::string& name)>& visit);

// Not valid when the file is absent.
[[nodiscard]] Result<UniqueFd> open_if_present(const std::string& path);
[[nodiscard]] bool lies_within(const std::string& path, const std::string& folder);

// A private folder that is removed with its contents.
class ScratchFolder {
 public:
  // An empty `parent` is the folder for temporary files.
  [[nodiscard]] static Result<ScratchFolder> create(const std::string& parent);
  ScratchFolder(ScratchFolder&& other) noexcept : path_(std::exchange(other.path_, {})) {}
  ~ScratchFolder();
  [[nodiscard]] const std::string& path() const { return path_; }

 private:
  explicit ScratchFolder(std::string path) : path_(std::move(path)) {}
  std::string path_;
};

}  // namespace ez::backup
