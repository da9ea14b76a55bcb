#include "cli/do_input.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/unique_fd.h"

namespace ez::cli {
namespace {

constexpr int kMaxPeekedBytes = 64 * 1024;  // what a pipe holds
constexpr int kWriterEndsWithinMs = 50;     // `cat FILE |` starts together with ez

std::string copy_of_pipe(int fd, int size) {
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0) return "";
  const UniqueFd from(ends[0]), to(ends[1]);
  std::string copy(static_cast<std::size_t>(size), '\0');
  const bool is_whole = ::tee(fd, to.get(), copy.size(), SPLICE_F_NONBLOCK) == size &&
                        ::read(from.get(), copy.data(), copy.size()) == size;
  return is_whole ? copy : "";
}

std::string copy_of_unread_file(int fd, int size) {
  std::string copy(static_cast<std::size_t>(size), '\0');
  return ::lseek(fd, 0, SEEK_CUR) == 0 && ::pread(fd, copy.data(), copy.size(), 0) == size ? copy : "";
}

}  // namespace

UnreadInput peek_at_input(int fd) {
  struct stat info {};
  if (::fstat(fd, &info) != 0 || S_ISCHR(info.st_mode)) return {};
  const bool is_pipe = S_ISFIFO(info.st_mode);
  pollfd hang_up{fd, 0, 0};
  if (is_pipe && ::poll(&hang_up, 1, kWriterEndsWithinMs) <= 0) return {true, ""};
  int size = 0;
  if (::ioctl(fd, FIONREAD, &size) != 0 || size == 0) return {};
  if (size < 0 || size > kMaxPeekedBytes) return {true, ""};
  return {true, is_pipe ? copy_of_pipe(fd, size) : copy_of_unread_file(fd, size)};
}

}  // namespace ez::cli
