// An exclusive lock between threads and processes: flock(2) on a file. The kernel frees it when its holder
// dies.
#pragma once

#include <chrono>
#include <memory>
#include <string>

#include "base/result.h"
#include "sandbox/process.h"

namespace ez::agents {

// A holder that has given no sign of life for so long is stopped or frozen.
inline constexpr std::chrono::milliseconds kLockSilence{10'000};

class FileLock {
 public:
  // Waits at most `wait`. REPOSITORY_BUSY after that; IO_FAILED when the file cannot be opened.
  [[nodiscard]] static Result<FileLock> acquire(const std::string& path, std::chrono::milliseconds wait);
  // The same for a lock that is also taken from a holder that is frozen: a thread renews the file's time
  // while it is held. A holder that wakes up goes on without it, so what it guards must be safe then too, as
  // a compare-and-swap is. TASK_CANCELLED.
  [[nodiscard]] static Result<FileLock> acquire_revocable(const std::string& path,
                                                          std::chrono::milliseconds wait,
                                                          const Cancellation* cancel = nullptr,
                                                          std::chrono::milliseconds silence = kLockSilence);
  FileLock(FileLock&&) noexcept;
  FileLock& operator=(FileLock&&) noexcept;
  ~FileLock();

  // For a child process: it holds the lock as well while it has this descriptor.
  [[nodiscard]] int fd() const { return file_.get(); }

  // Frees the lock and takes its file away. Whoever waits for it goes on with a new file.
  void remove();

 private:
  class Renewal;
  FileLock(std::string path, UniqueFd file);
  // `silence` 0: it is never taken from its holder.
  [[nodiscard]] static Result<FileLock> wait_for(const std::string& path, std::chrono::milliseconds wait,
                                                 const Cancellation* cancel,
                                                 std::chrono::milliseconds silence);
  std::string path_;
  UniqueFd file_;
  std::unique_ptr<Renewal> renewal_;  // ends before the file is closed
};

}  // namespace ez::agents
