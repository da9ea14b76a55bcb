// Wake: a descriptor that ends the poll of another thread. All methods from any thread; notify() also from a
// signal handler.
#pragma once

#include <chrono>

#include "base/unique_fd.h"

namespace ez {

class Wake {
 public:
  Wake();
  // False, with errno set, when the process had no descriptor left.
  [[nodiscard]] bool valid() const { return read_end_.valid(); }

  // descriptor() is readable from then on, until drain().
  void notify() const;
  void drain() const;
  [[nodiscard]] int descriptor() const { return read_end_.get(); }
  // For a library that notifies by itself: it writes eight bytes that are not all zero.
  [[nodiscard]] int notify_descriptor() const { return (write_end_.valid() ? write_end_ : read_end_).get(); }
  // Until notified or the time is over; a minute at most.
  void wait(std::chrono::milliseconds time) const;

 private:
  UniqueFd read_end_;
  UniqueFd write_end_;  // none where one descriptor is both
};

}  // namespace ez
