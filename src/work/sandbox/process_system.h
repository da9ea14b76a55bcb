// What process.cc needs of the system. process_linux.cc has it for the worker; process_portable.cc has as
// much as the command line needs elsewhere. Failures set errno.
#pragma once

#include <sys/types.h>

#include <string_view>
#include <thread>

#include "base/place_door.h"
#include "base/unique_fd.h"

namespace ez::agents {

// These three are for a child between fork and exec. The first gives an errno, or 0.
[[nodiscard]] int enter_place_of_child(const PlaceDoor& place);
[[nodiscard]] bool die_with_parent();
// All but the standard descriptors. False: the system has no call for it.
[[nodiscard]] bool close_all_on_exec();

// Empty, and gone when it is closed.
[[nodiscard]] UniqueFd nameless_file(std::string_view name);

// A descriptor that can be read once a child has ended. It does not reap the child, which has to end before
// it does.
class ExitWatch {
 public:
  ExitWatch() = default;
  ExitWatch(const ExitWatch&) = delete;
  ExitWatch& operator=(const ExitWatch&) = delete;
  ~ExitWatch() {
    if (waiter_.joinable()) waiter_.join();
  }

  [[nodiscard]] bool watch(pid_t child);
  [[nodiscard]] int descriptor() const { return ended_.get(); }

 private:
  UniqueFd ended_;
  std::thread waiter_;  // where the system has no such descriptor
};

}  // namespace ez::agents
