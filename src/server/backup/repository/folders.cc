#include "backup/repository/folders.h"

#include <fcntl.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <filesystem>

#include "storage/files.h"

namespace ez::backup {

Result<std::vector<std::string>> sorted_names(const std::string& folder) {
  std::vector<std::string> names;
  std::error_code failed;
  for (std::filesystem::directory_iterator at(folder, failed), end; !failed && at != end;
       at.increment(failed)) {
    std::error_code gone;
    const std::string name = at->path().filename().string();
    if (at->is_regular_file(gone)) {
      names.push_back(name);
    } else if (!gone && at->is_directory(gone) && name != "lost+found") {
      names.push_back(name + "/");
    } else if (gone && gone.value() != ENOENT && gone.value() != ENOTDIR && gone.value() != ELOOP) {
      return storage::file_error("examine", at->path().string(), gone.value());
    }
  }
  if (failed && failed != std::errc::no_such_file_or_directory)
    return storage::file_error("list", folder, failed.value());
  std::ranges::sort(names);
  return names;
}

Status walk_folder(const std::string& root, const std::string& name, const NameFilter& wanted,
                   const std::function<Status(const std::string&)>& visit) {
  if (wanted && !wanted(name)) return {};
  EZ_TRY(visit(name));
  if (!name.ends_with('/')) return {};
  EZ_ASSIGN(const auto inside, sorted_names(root + "/" + name));
  for (const std::string& next : inside) EZ_TRY(walk_folder(root, name + next, wanted, visit));
  return {};
}

Result<UniqueFd> open_if_present(const std::string& path) {
  UniqueFd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!file.valid() && errno != ENOENT) return storage::file_error("open", path, errno);
  return file;
}

bool lies_within(const std::string& path, const std::string& folder) {
  std::error_code failed;
  for (auto at = std::filesystem::weakly_canonical(path, failed); at.has_relative_path();
       at = at.parent_path()) {
    if (at == folder || std::filesystem::equivalent(at, folder, failed)) return true;
  }
  return false;
}

Result<ScratchFolder> ScratchFolder::create(const std::string& parent) {
  std::error_code failed;
  const std::string place = parent.empty() ? std::filesystem::temp_directory_path(failed).string() : parent;
  if (failed) return storage::file_error("use", "TMPDIR", failed.value());
  std::string path = std::filesystem::absolute(place + "/ez-backup-XXXXXX", failed).string();
  if (::mkdtemp(path.data()) == nullptr) return storage::file_error("create a folder in", place, errno);
  return ScratchFolder(std::move(path));
}

ScratchFolder::~ScratchFolder() {
  std::error_code failed;
  if (!path_.empty()) std::filesystem::remove_all(path_, failed);
}

}  // namespace ez::backup
