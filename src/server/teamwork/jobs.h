// Jobs: named pieces of work that come again when they ask to, on a few threads that the first one starts.
// One name never runs twice at once. Thread-safe.
#pragma once

#include <chrono>
#include <condition_variable>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

namespace ez::teamwork {

class Jobs {
 public:
  using Pause = std::optional<std::chrono::milliseconds>;  // before the next turn; none: the job is done
  using Turn = std::function<Pause()>;

  explicit Jobs(std::size_t threads) : thread_count_(threads) {}
  ~Jobs() { stop(); }

  // Nothing runs before.
  void start();
  // Waits for the turns that run.
  void stop();
  // False: there is one of that name, which stays as it is.
  bool add(const std::string& name, Turn turn);
  // One more turn, soon; also when one runs now and says that it was the last. False: there is no such job.
  bool wake(const std::string& name);
  [[nodiscard]] std::size_t size() const;

 private:
  using Time = std::chrono::steady_clock::time_point;
  struct Job {
    Turn turn;
    Time due{};
    bool running = false;
    bool woken = false;
  };
  void start_threads();
  void work();

  const std::size_t thread_count_;
  mutable std::mutex mutex_;
  std::condition_variable changed_;
  std::map<std::string, Job> jobs_;
  std::vector<std::thread> threads_;
  bool open_ = false;
};

// Pauses after failures in a row: half a second, doubling up to five minutes, with jitter.
class Backoff {
 public:
  [[nodiscard]] Jobs::Pause failed();
  // What is left of the last pause: being woken does not shorten it.
  [[nodiscard]] Jobs::Pause left() const;
  [[nodiscard]] std::uint32_t failures() const { return failures_; }

 private:
  std::uint32_t failures_ = 0;
  std::chrono::steady_clock::time_point until_;
};

}  // namespace ez::teamwork
