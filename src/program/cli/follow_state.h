// What the threads that follow one run share.
#pragma once

#include <deque>
#include <mutex>
#include <string>

#include "base/clock.h"
#include "base/stop_signals.h"
#include "cli/api_port.h"
#include "cli/run_picture.h"
#include "cli/text.h"

namespace ez::cli {

struct FollowState {
  static constexpr std::size_t kMaxNotes = 10'000;

  FollowState(Api& server, std::string id) : api(server), run(std::move(id)) {}

  // Both with the lock. They have the text printed; news gets the time of day.
  void add_note(std::string text) {
    if (notes.size() < kMaxNotes) notes.push_back(std::move(text));
    signals.wake();
  }
  void add_news(const std::string& text) { add_note(clock_text(system_clock().now_ms()) + "  " + text); }
  // Without the lock.
  void tell(const std::string& news) {
    const std::lock_guard lock(mutex);
    add_news(news);
  }

  Api& api;
  const std::string run;
  StopSignals signals;  // wake() has the screen drawn again
  std::mutex mutex;
  // Guarded by it:
  RunPicture picture;
  std::deque<std::string> notes;  // that wait to be printed
};

}  // namespace ez::cli
