#include "environments/copy.h"

#include <dirent.h>
#include <fcntl.h>
#include <linux/fs.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <climits>
#include <memory>

#include "base/file_io.h"
#include "base/unique_fd.h"

namespace ez::environments {
namespace {

struct CloseDir {
  void operator()(DIR* dir) const { ::closedir(dir); }
};

Error failed(const std::string& name) {
  return system_error(Code::IoFailed, Code::DiskFull, "copy of " + name, errno);
}

Status copy_bytes(int from, int to, const std::string& name) {
  if (::ioctl(to, FICLONE, from) == 0) return {};
  while (true) {
    const ssize_t done = ::copy_file_range(from, nullptr, to, nullptr, 1U << 30, 0);
    if (done == 0) return {};
    if (done < 0 && errno != EINTR) break;
  }
  if (errno != EXDEV && errno != EINVAL && errno != ENOSYS && errno != EOPNOTSUPP) return failed(name);
  std::array<char, 64 * 1024> buffer{};
  while (true) {
    const ssize_t got = ::read(from, buffer.data(), buffer.size());
    if (got == 0) return {};
    if (got < 0 && errno == EINTR) continue;
    if (got < 0) return failed(name);
    if (!write_fully(to, {buffer.data(), static_cast<std::size_t>(got)})) return failed(name);
  }
}

Status copy_file(int from, int to, const char* name, const struct stat& info) {
  const UniqueFd source(::openat(from, name, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
  if (!source.valid()) return failed(name);
  ::unlinkat(to, name, 0);
  const UniqueFd target(::openat(to, name, O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, 0600));
  if (!target.valid()) return failed(name);
  EZ_TRY(copy_bytes(source.get(), target.get(), name));
  const timespec times[2] = {info.st_atim, info.st_mtim};
  if (::fchmod(target.get(), info.st_mode & 0777) != 0 || ::futimens(target.get(), times) != 0)
    return failed(name);
  return {};
}

Status copy_link(int from, int to, const char* name) {
  std::array<char, PATH_MAX> text{};
  const ssize_t size = ::readlinkat(from, name, text.data(), text.size() - 1);
  ::unlinkat(to, name, 0);
  if (size < 0 || ::symlinkat(text.data(), to, name) != 0) return failed(name);
  return {};
}

Status copy_entries(int from, int to, std::size_t depth, const std::string& folder,
                    const std::set<std::string>& left_out) {
  if (depth > kMaxCopyDepth) return Error(Code::IoFailed, "folders are nested too deep to copy them");
  const std::unique_ptr<DIR, CloseDir> dir(::fdopendir(::dup(from)));
  if (dir == nullptr) return failed("a folder");
  while (const dirent* entry = ::readdir(dir.get())) {
    const char* name = entry->d_name;
    const std::string_view text = name;
    if (text == "." || text == ".." || left_out.contains(folder + name)) continue;
    struct stat info {};
    if (::fstatat(from, name, &info, AT_SYMLINK_NOFOLLOW) != 0) return failed(name);
    if (S_ISREG(info.st_mode)) {
      EZ_TRY(copy_file(from, to, name, info));
    } else if (S_ISLNK(info.st_mode)) {
      EZ_TRY(copy_link(from, to, name));
    } else if (S_ISDIR(info.st_mode)) {
      if (::mkdirat(to, name, 0700) != 0 && errno != EEXIST) return failed(name);
      constexpr int kFolder = O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC;
      const UniqueFd source(::openat(from, name, kFolder));
      const UniqueFd target(::openat(to, name, kFolder));
      if (!source.valid() || !target.valid()) return failed(name);
      EZ_TRY(copy_entries(source.get(), target.get(), depth + 1, folder + name + "/", left_out));
      const timespec times[2] = {info.st_atim, info.st_mtim};
      if (::fchmod(target.get(), info.st_mode & 0777) != 0 || ::futimens(target.get(), times) != 0)
        return failed(name);
    }
  }
  return {};
}

}  // namespace

Status copy_tree(const std::string& from, const std::string& to, const std::set<std::string>& left_out) {
  constexpr int kFolder = O_RDONLY | O_DIRECTORY | O_CLOEXEC;
  const UniqueFd source(::open(from.c_str(), kFolder));
  if (!source.valid()) return failed(from);
  const UniqueFd target(::open(to.c_str(), kFolder));
  if (!target.valid()) return failed(to);
  return copy_entries(source.get(), target.get(), 0, "", left_out);
}

}  // namespace ez::environments
