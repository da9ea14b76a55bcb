#include "agents/workspace/spool.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>

namespace ez::agents {

Result<UniqueFd> open_spool(const std::string& folder) {
  std::string path = folder + "/spool-XXXXXX";
  UniqueFd file(::mkostemp(path.data(), O_CLOEXEC));
  if (!file.valid()) return system_error(Code::IoFailed, Code::DiskFull, "creation of " + path, errno);
  ::unlink(path.c_str());
  return file;
}

Status append_bytes(int fd, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t written = ::write(fd, bytes.data(), bytes.size());
    if (written < 0 && errno == EINTR) continue;
    if (written < 0) return system_error(Code::IoFailed, Code::DiskFull, "write of a transfer", errno);
    bytes.remove_prefix(static_cast<std::size_t>(written));
  }
  return {};
}

std::string spool_path(const UniqueFd& file) {
  return "/proc/" + std::to_string(::getpid()) + "/fd/" + std::to_string(file.get());
}

}  // namespace ez::agents
