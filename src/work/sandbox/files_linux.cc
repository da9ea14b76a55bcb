// What files.h has for the worker alone.
#include <fcntl.h>
#include <linux/openat2.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>

#include "sandbox/files.h"

namespace ez::agents {

Result<UniqueFd> open_beneath(const std::string& folder, const std::string& relative) {
  const UniqueFd root(::open(folder.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
  if (!root.valid()) return system_error(Code::IoFailed, Code::DiskFull, "open of " + folder, errno);
  open_how how{};
  how.flags = O_RDONLY | O_NONBLOCK | O_NOFOLLOW | O_CLOEXEC;
  how.resolve = RESOLVE_BENEATH | RESOLVE_NO_SYMLINKS | RESOLVE_NO_MAGICLINKS;
  UniqueFd file(static_cast<int>(::syscall(SYS_openat2, root.get(), relative.c_str(), &how, sizeof how)));
  struct stat info {};
  if (!file.valid()) return system_error(Code::InvalidArgument, Code::DiskFull, relative, errno);
  if (::fstat(file.get(), &info) != 0 || !S_ISREG(info.st_mode)) {
    return Error(Code::InvalidArgument, relative + " is not a regular file");
  }
  return file;
}

}  // namespace ez::agents
