// Rounds: a thread that does one piece of work whenever it is wanted, and again after a failure, with growing
// pauses. Thread-safe.
#pragma once

#include <condition_variable>
#include <functional>
#include <mutex>
#include <thread>

#include "base/result.h"

namespace ez::knowledge {

class Rounds {
 public:
  // `name`: static, at most 15 characters. While `gives_way` is true, a round that nobody awaits is put off,
  // for a minute at most; it must not block.
  Rounds(const char* name, std::chrono::seconds longest_pause, std::function<Status()> work,
         std::function<bool()> gives_way = {});
  ~Rounds() { stop(); }

  void want();
  // The outcome of a round that begins after this call; a pause is cut short. KNOWLEDGE_UNAVAILABLE: too
  // late.
  [[nodiscard]] Status await(std::chrono::milliseconds timeout);
  // Of the last round.
  [[nodiscard]] Status outcome();
  void stop();

 private:
  void run();

  const char* const name_;
  const std::chrono::seconds longest_pause_;
  const std::function<Status()> work_;
  const std::function<bool()> gives_way_;
  std::mutex mutex_;
  std::condition_variable changed_;
  bool wanted_ = false, awaited_ = false, stopping_ = false;
  std::uint64_t begun_ = 0, ended_ = 0;
  Status outcome_;
  std::thread thread_;
};

}  // namespace ez::knowledge
