#include "git/workspace/spool.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>

#include "base/file_io.h"

namespace ez::agents {

Result<UniqueFd> open_spool(const std::string& folder) {
  std::string path = folder + "/spool-XXXXXX";
  UniqueFd file(::mkostemp(path.data(), O_CLOEXEC));
  if (!file.valid()) return system_error(Code::IoFailed, Code::DiskFull, "creation of " + path, errno);
  ::unlink(path.c_str());
  return file;
}

Status append_bytes(int fd, std::string_view bytes) { return write_all(fd, bytes, "a transfer"); }

std::string spool_path(const UniqueFd& file) {
  return "/proc/" + std::to_string(::getpid()) + "/fd/" + std::to_string(file.get());
}

}  // namespace ez::agents
