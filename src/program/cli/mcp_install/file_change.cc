#include "cli/mcp_install/file_change.h"

#include <unistd.h>

#include <cerrno>
#include <filesystem>

#include "base/input_file.h"
#include "base/output_file.h"
#include "security/crypto/private_file.h"

namespace ez::cli::mcp_install {
namespace {

constexpr std::uint64_t kMaxChangedFileBytes =
    64ULL * 1024 * 1024;  // Claude Code keeps history in its settings

std::string folder_above(const std::string& path) {
  return std::filesystem::path(path).parent_path().string();
}

Status exchange_content(const std::string& path, const std::optional<std::string>& from,
                        const std::optional<std::string>& to) {
  if (from == to) return {};
  EZ_ASSIGN(const FileChange now, FileChange::of(path));
  if (now.before != from)
    return Error(Code::IoFailed, "another program has just written " + path,
                 "Nothing was changed. Try again.");
  EZ_ASSIGN(const NamedPlace place, follow_links(path));
  if (!to) {
    if (::unlink(place.path.c_str()) == 0) return {};
    return system_error(Code::IoFailed, Code::DiskFull, "remove " + path, errno);
  }
  if (!from) return security::replace_private_file(place.path, *to);
  return write_output_file(path, *to);
}

}  // namespace

Result<FileChange> FileChange::of(const std::string& file) {
  FileChange change;
  change.path = file;
  EZ_ASSIGN(const NamedPlace place, follow_links(file));
  if (security::is_absent(place.path)) return change;
  EZ_TRY(check_regular_file(file, kMaxChangedFileBytes));
  EZ_ASSIGN(change.before, read_input_file(file, kMaxChangedFileBytes, Code::IoFailed));
  change.after = change.before;
  return change;
}

Status apply_changes(const std::vector<FileChange>& changes) {
  std::vector<std::int64_t> made_folders;
  for (const FileChange& change : changes) {
    made_folders.push_back(missing_folders_above(change.path));
    Status written = exchange_content(change.path, change.before, change.after);
    if (written.ok()) continue;
    for (std::size_t i = made_folders.size(); i-- > 0;) {
      // The first error is the one to report.
      if (&changes[i] != &change)
        (void)exchange_content(changes[i].path, changes[i].after, changes[i].before);
      remove_empty_folders_above(changes[i].path, made_folders[i]);
    }
    return written;
  }
  return {};
}

std::int64_t missing_folders_above(const std::string& path) {
  std::int64_t count = 0;
  for (std::string at = folder_above(path); !at.empty() && security::is_absent(at); at = folder_above(at))
    ++count;
  return count;
}

void remove_empty_folders_above(const std::string& path, std::int64_t most) {
  for (std::string at = folder_above(path); most > 0 && ::rmdir(at.c_str()) == 0; --most)
    at = folder_above(at);
}

}  // namespace ez::cli::mcp_install
