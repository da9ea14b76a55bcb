// The embedded worker: a child process `ez agent` of the server, started again when it ends, with growing
// pauses.
//
// Its own process, so that what a task does to memory or descriptors never reaches the server, and so that it
// is the same worker as on any other machine. It dies with the server (parent-death signal; that signal is
// tied to the thread that started the child, so one thread starts it, waits for it and lives until stop()).
// That thread also relays its standard error, and so knows why it ended.
#pragma once

#include <chrono>
#include <condition_variable>
#include <deque>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "healing/own_worker.h"

namespace ez::healing {

// Set for the worker when its standard error reaches a terminal through the server.
inline constexpr const char* kRelayedToTerminal = "EZ_RELAYED_TO_TERMINAL";

// The variables of this process as they are now, each "NAME=value".
[[nodiscard]] std::vector<std::string> present_environment();

class ChildAgent {
 public:
  static constexpr std::chrono::milliseconds kFirstPause{200};
  static constexpr std::chrono::milliseconds kLongestPause{10'000};
  static constexpr std::chrono::milliseconds kSteady{30'000};  // a life that long resets the pause
  // It is in a restart loop after so many lives in a row that were shorter than kLongLife, until one has
  // lasted twice as long as any of them, and kShortestRecovery.
  static constexpr std::size_t kLoopEnds = 3;
  static constexpr std::chrono::minutes kLongLife{10};
  static constexpr std::chrono::seconds kShortestRecovery{5};

  // The program is this one; argv[0] is the name that it shows.
  explicit ChildAgent(std::vector<std::string> argv,
                      std::vector<std::string> environment = present_environment());
  ~ChildAgent();  // stop() without patience

  // SIGTERM, and SIGKILL when it has not ended after `patience`. Idempotent.
  void stop(std::chrono::milliseconds patience);
  // Thread-safe; does not wait for the child.
  [[nodiscard]] healing::OwnWorker state() const;

 private:
  void run();
  // One life of the child; returns why it ended.
  [[nodiscard]] std::string live_once();
  // Until the child has ended. Returns the error that it named; empty: none.
  [[nodiscard]] std::string relay(int child, int errors);

  const std::vector<std::string> argv_, environment_;
  mutable std::mutex mutex_;
  std::condition_variable changed_;
  bool stopping_ = false;
  int pid_ = 0;                                            // 0: none alive; guarded by mutex_
  std::chrono::steady_clock::time_point started_;          // of the present life
  std::deque<std::chrono::steady_clock::duration> lives_;  // of the last ones that ended
  std::string cause_;                                      // of the last end
  std::string last_line_;                                  // of its log
  std::thread thread_;
};

}  // namespace ez::healing
