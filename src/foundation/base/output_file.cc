#include "base/output_file.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <charconv>
#include <filesystem>

#include "base/file_io.h"

namespace ez {
namespace {

namespace fs = std::filesystem;

constexpr int kMaxLinks = 40;  // as the kernel
constexpr int kMaxNames = 100;

// A file that is a mount of its own cannot be renamed over. Kernels before 5.8 do not tell.
bool is_mounted([[maybe_unused]] const std::string& path) {
#ifdef EZ_PORTABLE
  return false;
#else
  struct statx info {};
  return ::statx(AT_FDCWD, path.c_str(), 0, STATX_TYPE, &info) == 0 &&
         (info.stx_attributes & STATX_ATTR_MOUNT_ROOT) != 0;
#endif
}

}  // namespace

Result<NamedPlace> follow_links(const std::string& path) {
  fs::path at = path;
  for (int i = 0; i < kMaxLinks; ++i) {
    struct stat info {};
    if (::lstat(at.c_str(), &info) != 0 && errno != ENOENT)
      return system_error(Code::IoFailed, Code::IoFailed, "look at " + path, errno);
    if (!S_ISLNK(info.st_mode)) return NamedPlace{at.string()};
    std::error_code error;
    const fs::path folder = fs::canonical(at.has_parent_path() ? at.parent_path() : fs::path("."), error);
    if (error) return system_error(Code::IoFailed, Code::IoFailed, "look at " + path, error.value());
    // A link of /proc stands for what a process has open; its text need not name any file.
    if (folder.string().starts_with("/proc/")) {
      NamedPlace place{at.string()};
      const std::string number = at.filename().string();
      if (folder == "/proc/" + std::to_string(::getpid()) + "/fd")
        std::from_chars(number.data(), number.data() + number.size(), place.descriptor);
      return place;
    }
    const fs::path next = fs::read_symlink(at, error);
    if (error) return system_error(Code::IoFailed, Code::IoFailed, "look at " + path, error.value());
    at = next.is_absolute() ? next : folder / next;
  }
  return system_error(Code::IoFailed, Code::IoFailed, "look at " + path, ELOOP);
}

Result<std::unique_ptr<OutputFile>> OutputFile::create(const std::string& path, Existing existing) {
  std::unique_ptr<OutputFile> file(new OutputFile(path));
  EZ_TRY(file->open(existing));
  return file;
}

OutputFile::~OutputFile() {
  if (fd_ >= 0) ::close(fd_);
  if (!unfinished_.empty()) ::unlink(unfinished_.c_str());
}

Error OutputFile::failed(std::string_view what) const {
  return system_error(Code::IoFailed, Code::DiskFull, std::string(what) + " " + name_, errno);
}

Error OutputFile::taken() const {
  return Error(Code::InvalidArgument, name_ + " is there already; it was not touched");
}

Status OutputFile::open(Existing existing) {
  EZ_ASSIGN(const NamedPlace place, follow_links(name_));
  target_ = place.path;
  if (place.descriptor >= 0) {
    regular_ = false;
    fd_ = ::fcntl(place.descriptor, F_DUPFD_CLOEXEC, 0);
    return fd_ < 0 ? Status(failed("open")) : Status();
  }
  struct stat info {};
  const bool there = ::stat(target_.c_str(), &info) == 0;
  if (!there && errno != ENOENT) return failed("look at");
  if (there && S_ISDIR(info.st_mode))
    return Error(Code::InvalidArgument, name_ + " is a folder", "Name a file in it.");
  regular_ = !there || S_ISREG(info.st_mode);
  if (!there && existing == Existing::kKeep) return create_free(target_, true);
  if (there && regular_ && existing == Existing::kKeep) return taken();
  // What may not be written is not replaced either, whatever its folder allows.
  if (there && ::access(target_.c_str(), W_OK) != 0) return failed("write");
  const std::string folder = fs::path(target_).parent_path().string();
  const bool in_place = there && (!regular_ || is_mounted(target_) ||
                                  ::access(folder.empty() ? "." : folder.c_str(), W_OK | X_OK) != 0);
  if (in_place) {
    fd_ = ::open(target_.c_str(), O_WRONLY | O_CLOEXEC | O_NOCTTY | (regular_ ? O_TRUNC : 0));
    return fd_ < 0 ? Status(failed("open")) : Status();
  }
  EZ_TRY(create_free(target_ + ".part-" + std::to_string(::getpid()), false));
  if (!there) return {};
  // Only root may give a file away: for others it becomes theirs, as any file that they write anew.
  [[maybe_unused]] const int owner = ::fchown(fd_, info.st_uid, info.st_gid);
  return ::fchmod(fd_, info.st_mode & 0777) != 0 ? Status(failed("set the mode of")) : Status();
}

Status OutputFile::create_free(const std::string& path, bool only_this) {
  for (int i = 0; i < (only_this ? 1 : kMaxNames) && fd_ < 0; ++i) {
    const std::string name = path + (i == 0 ? "" : "-" + std::to_string(i));
    fd_ = ::open(name.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC | O_NOFOLLOW, 0666);
    if (fd_ >= 0) unfinished_ = name;
    if (fd_ < 0 && errno != EEXIST) break;
  }
  if (fd_ >= 0) return {};
  return only_this && errno == EEXIST ? taken() : failed("create");
}

Status OutputFile::write(std::string_view bytes) {
  size_ += bytes.size();
  return write_all(fd_, bytes, name_);
}

Status OutputFile::finish() {
  if (regular_ && ::fsync(fd_) != 0) return failed("sync");
  const int closed = ::close(fd_);
  fd_ = -1;
  if (closed != 0) return failed("close");
  if (!unfinished_.empty() && unfinished_ != target_ && ::rename(unfinished_.c_str(), target_.c_str()) != 0)
    return failed("replace");
  unfinished_.clear();
  return {};
}

Status write_output_file(const std::string& path, std::string_view bytes, OutputFile::Existing existing) {
  EZ_ASSIGN(const auto file, OutputFile::create(path, existing));
  EZ_TRY(file->write(bytes));
  return file->finish();
}

}  // namespace ez
