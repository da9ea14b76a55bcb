#include "checks/run/built_files.h"

#include <fcntl.h>
#include <sys/sendfile.h>
#include <sys/stat.h>

#include <array>
#include <filesystem>

#include "git/workspace/git_diff.h"
#include "sandbox/files.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxBuiltListing = 32 << 20;
constexpr timespec kBeforeAnySource{1'000'000'000, 0};

bool append_file_part(int to, int from, std::size_t offset, std::size_t size) {
  for (auto at = static_cast<off_t>(offset); size > 0;) {
    const ssize_t sent = ::sendfile(to, from, &at, size);
    if (sent <= 0) return false;
    size -= static_cast<std::size_t>(sent);
  }
  return true;
}

}  // namespace

std::shared_ptr<const BuiltFiles> BuiltFiles::take(const Workspace& workspace) {
  GitCall list = workspace.git_call({"ls-files", "--others", "--ignored", "--exclude-standard", "-z"});
  list.max_output_bytes = kMaxBuiltListing;
  const auto listed = workspace.git()->text(list);
  if (!listed.ok() || listed->empty()) return nullptr;
  auto built = std::make_shared<BuiltFiles>();
  built->data_ = UniqueFd(::open(workspace.root().c_str(), O_TMPFILE | O_RDWR | O_CLOEXEC, 0600));
  for (const std::string& path : split_zero(*listed)) {
    std::error_code no_link;
    std::string link = std::filesystem::read_symlink(workspace.tree() + "/" + path, no_link);
    const auto file = open_beneath(workspace.tree(), path);
    struct stat info {};
    if (no_link && (!file.ok() || ::fstat(file->get(), &info) != 0)) continue;
    const auto size = static_cast<std::size_t>(info.st_size);
    built->entries_.push_back({path, std::move(link), info.st_mode & 0755, built->bytes_, size});
    built->bytes_ += size;
    if (built->bytes_ > kMaxBuiltBytes || built->count() > kMaxBuiltEntries ||
        (size > 0 && !append_file_part(built->data_.get(), file->get(), 0, size)))
      return nullptr;
  }
  return built;
}

void BuiltFiles::put_into(const std::string& tree) const {
  for (const Entry& entry : entries_) {
    const std::filesystem::path target = tree + "/" + entry.path;
    if (passes_link(tree, entry.path) || !make_folders(target.parent_path()).ok()) continue;
    if (!entry.link.empty()) {
      std::error_code exists;
      std::filesystem::create_symlink(entry.link, target, exists);
      continue;
    }
    const UniqueFd file(::open(target.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, entry.mode));
    if (file.valid() && append_file_part(file.get(), data_.get(), entry.offset, entry.size))
      ::futimens(file.get(), std::array{kBeforeAnySource, kBeforeAnySource}.data());
  }
}

}  // namespace ez::agents::checks
