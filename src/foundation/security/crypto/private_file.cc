#include "security/crypto/private_file.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <filesystem>

#include "base/file_io.h"
#include "base/file_replica.h"
#include "base/replace_file.h"
#include "base/unique_fd.h"

namespace ez::security {
namespace {

Error private_file_error(std::string_view call, const std::string& path) {
  const int number = errno;
  return system_error(Code::IoFailed, Code::DiskFull, std::string(call) + " " + path, number);
}

std::string folder_above(const std::string& path) {
  const std::string parent = std::filesystem::path(path).parent_path().string();
  return parent.empty() ? "." : parent;
}

Status make_folder_above(const std::string& path) {
  const std::string folder = folder_above(path);
  if (::access(folder.c_str(), F_OK) == 0 || folder == path) return {};
  EZ_TRY(make_folder_above(folder));
  if (::mkdir(folder.c_str(), 0700) != 0 && errno != EEXIST) return private_file_error("create", folder);
  return sync_folder_above(folder);
}

}  // namespace

Status replace_private_file(const std::string& path, std::string_view bytes) {
  if (const auto replica = file_replica_of(path)) EZ_TRY(replica->keep(path, bytes));
  EZ_TRY(make_folder_above(path));
  return replace_file(path, bytes, 0600, Durability::kSynced);
}

Result<std::string> read_private_file(const std::string& path, std::size_t max_bytes) {
  const UniqueFd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  struct stat facts {};
  if (!file.valid() || ::fstat(file.get(), &facts) != 0) return private_file_error("open", path);
  if (!S_ISREG(facts.st_mode)) return Error(Code::IoFailed, path + " is not a regular file");
  std::string bytes;
  while (bytes.size() <= max_bytes) {
    char buffer[16 * 1024];
    const ssize_t n = ::read(file.get(), buffer, sizeof buffer);
    if (n == 0) return bytes;
    if (n < 0 && errno != EINTR) return private_file_error("read", path);
    if (n > 0) bytes.append(buffer, static_cast<std::size_t>(n));
  }
  return Error(Code::IoFailed, path + " has more than " + std::to_string(max_bytes) + " bytes");
}

bool is_absent(const std::string& path) {
  struct stat facts {};
  return ::lstat(path.c_str(), &facts) != 0 && errno == ENOENT;
}

}  // namespace ez::security
