// When a background server may end: the command that started it is gone, and nobody has used it for a while.
#pragma once

#include <atomic>
#include <chrono>
#include <string_view>

namespace ez::app {

class IdleWatch {
 public:
  IdleWatch();
  // From any thread. The calls of workers do not count.
  void note_request(std::string_view route);
  // `needed`: it has live runs, or something that starts them.
  [[nodiscard]] bool may_end(bool needed);

 private:
  const int starter_;
  std::atomic<bool> has_console_{false};  // a browser has its address, which a new server would not keep
  std::atomic<bool> asked_{false};
  std::chrono::steady_clock::time_point since_ = std::chrono::steady_clock::now();
};

}  // namespace ez::app
