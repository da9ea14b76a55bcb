// Descriptors that a started program does not inherit. Linux makes them so in one call; other systems in two,
// between which run_process() closes them all the same. Failure: not valid, with errno set.
#pragma once

#include "base/unique_fd.h"

namespace ez {

struct Pipe {
  UniqueFd read;
  UniqueFd write;
  [[nodiscard]] bool valid() const { return read.valid(); }
};
[[nodiscard]] Pipe open_pipe();

// Of that address family; it does not block.
[[nodiscard]] UniqueFd open_stream_socket(int family);

[[nodiscard]] bool set_nonblocking(int fd);

}  // namespace ez
