#include "runners/programs/acp_input.h"

#include <fcntl.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <cerrno>

#include "base/json.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxAcpWaitingBytes = 32 * 1024 * 1024;  // a prompt with all its images fits
constexpr int kAcpPipeBytes = 256 * 1024;

}  // namespace

Result<int> AcpInput::open() {
  pipe_ = open_pipe();
  if (!pipe_.valid() || !set_nonblocking(pipe_.write.get()))
    return system_error(Code::IoFailed, Code::DiskFull, "pipe", errno);
  ::fcntl(pipe_.write.get(), F_SETPIPE_SZ, kAcpPipeBytes);  // a smaller one is only slower
  return pipe_.read.get();
}

void AcpInput::send(Value message) {
  overflowed_ = overflowed_ || waiting_.size() > kMaxAcpWaitingBytes;
  if (overflowed_ || !pipe_.write.valid()) return;
  message.set("jsonrpc", "2.0");
  waiting_.append(to_json(message)).push_back('\n');
  flush();
}

void AcpInput::flush() {
  if (waiting_.empty() || !pipe_.write.valid()) return;
  const ssize_t wrote = ::write(pipe_.write.get(), waiting_.data(), waiting_.size());
  if (wrote <= 0) return;
  written_bytes_ += wrote;
  waiting_.erase(0, static_cast<std::size_t>(wrote));
}

bool AcpInput::is_stalled(std::chrono::milliseconds patience) {
  int unread = 0;
  ::ioctl(pipe_.read.get(), FIONREAD, &unread);
  const auto now = std::chrono::steady_clock::now();
  if (unread == 0 || written_bytes_ - unread != read_bytes_) last_read_ = now;
  read_bytes_ = written_bytes_ - unread;
  return overflowed_ || now - last_read_ > patience;
}

}  // namespace ez::agents
