#include "base/input_file.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "base/unique_fd.h"

namespace ez {
namespace {

constexpr std::uint64_t kMaxDeviceBytes = 16 * 1024 * 1024;
constexpr int kPipeWriterWaitMs = 2'000;
constexpr std::string_view kNameAFile = "Name the file itself.";

Error input_too_large(Code code, const std::string& path, std::uint64_t most) {
  constexpr std::uint64_t kKiB = 1024;
  const std::string limit = most % (kKiB * kKiB) == 0 ? std::to_string(most / kKiB / kKiB) + " MiB"
                            : most % kKiB == 0        ? std::to_string(most / kKiB) + " KiB"
                                                      : std::to_string(most) + " bytes";
  return Error(code, path + " has more than " + limit,
               "Check that this is the file you meant, or make it smaller.");
}

Error input_failed(const std::string& what) {
  const int number = errno;
  return Error(Code::IoFailed, system_error(Code::IoFailed, Code::IoFailed, what, number).message(),
               "Check the path and the permissions of the file.");
}

// False when the time passed; a negative time never does.
bool input_is_ready(int fd, int wait_ms) {
  pollfd wanted{fd, POLLIN, 0};
  int ready = 0;
  do {
    ready = ::poll(&wanted, 1, wait_ms);
  } while (ready < 0 && errno == EINTR);
  return ready != 0;
}

}  // namespace

Result<std::string> read_input_file(const std::string& path, std::uint64_t most, Code too_large) {
  std::string bytes;
  const auto keep = [&bytes](std::string_view piece) {
    bytes += piece;
    return true;
  };
  EZ_TRY(read_input_pieces(path, most, too_large, keep));
  return bytes;
}

Status read_input_pieces(const std::string& path, std::uint64_t most, Code too_large,
                         const std::function<bool(std::string_view)>& take) {
  // Without O_NONBLOCK, opening a pipe waits for a writer for ever.
  const UniqueFd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY));
  struct stat facts {};
  if (!file.valid() || ::fstat(file.get(), &facts) != 0) return input_failed("open " + path);
  if (S_ISDIR(facts.st_mode)) return Error(Code::IoFailed, path + " is a directory", kNameAFile);
  if (S_ISREG(facts.st_mode) && static_cast<std::uint64_t>(facts.st_size) > most)
    return input_too_large(too_large, path, most);
  if (S_ISCHR(facts.st_mode) || S_ISBLK(facts.st_mode)) most = std::min(most, kMaxDeviceBytes);
  // A silent pipe has no writer when reading it gives its end, and a slow one when reading would block.
  bool silent = S_ISFIFO(facts.st_mode) && !input_is_ready(file.get(), kPipeWriterWaitMs);
  for (std::uint64_t total = 0;;) {
    char piece[16 * 1024];
    const ssize_t got = ::read(file.get(), piece, sizeof piece);
    if (got == 0 && silent) {
      return Error(Code::IoFailed, path + " is a pipe that nothing writes to",
                   "Start the program that writes to it first, or name a regular file.");
    }
    if (got == 0) return {};
    if (got < 0 && errno == EINTR) continue;
    silent = false;
    if (got < 0 && errno != EAGAIN) return input_failed("read " + path);
    if (got < 0) {
      (void)input_is_ready(file.get(), -1);
      continue;
    }
    total += static_cast<std::uint64_t>(got);
    if (total > most) return input_too_large(too_large, path, most);
    if (!take(std::string_view(piece, static_cast<std::size_t>(got)))) return {};
  }
}

Status check_regular_file(const std::string& path, std::uint64_t most) {
  struct stat facts {};
  if (::stat(path.c_str(), &facts) != 0) return {};
  if (S_ISDIR(facts.st_mode)) return Error(Code::IoFailed, path + " is a directory", kNameAFile);
  if (!S_ISREG(facts.st_mode))
    return Error(Code::IoFailed, path + " is not a regular file",
                 "Save its content in a file and name that.");
  if (static_cast<std::uint64_t>(facts.st_size) > most) return input_too_large(Code::IoFailed, path, most);
  return {};
}

}  // namespace ez
