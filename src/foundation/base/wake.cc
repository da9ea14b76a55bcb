#include "base/wake.h"

#include <poll.h>
#include <unistd.h>
#ifndef EZ_PORTABLE
#include <sys/eventfd.h>
#endif

#include <algorithm>
#include <cstdint>

#include "base/descriptors.h"

namespace ez {

#ifdef EZ_PORTABLE
Wake::Wake() {
  Pipe pipe = open_pipe();
  if (!pipe.valid() || !set_nonblocking(pipe.read.get()) || !set_nonblocking(pipe.write.get())) return;
  read_end_ = std::move(pipe.read);
  write_end_ = std::move(pipe.write);
}
#else
Wake::Wake() : read_end_(::eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC)) {}
#endif

void Wake::notify() const {
  const std::uint64_t one = 1;
  // Fails only when it is full, and then it is readable anyway.
  [[maybe_unused]] const auto written = ::write(notify_descriptor(), &one, sizeof one);
}

void Wake::drain() const {
  std::uint64_t notes[64];
  // NOLINTNEXTLINE(bugprone-sizeof-expression): both are numbers of bytes
  while (::read(descriptor(), notes, sizeof notes) == sizeof notes) {
  }
}

void Wake::wait(std::chrono::milliseconds time) const {
  pollfd wanted{descriptor(), POLLIN, 0};
  ::poll(&wanted, 1, static_cast<int>(std::clamp<std::int64_t>(time.count(), 0, 60'000)));
}

}  // namespace ez
