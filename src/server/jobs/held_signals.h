// Postpones Ctrl-C, SIGTERM and SIGHUP while a person's files are between two states.
#pragma once

#include <string_view>

#include "base/cancellation.h"

namespace ez::jobs {

// A signal that would have ended the process does so when the outermost of these ends. Where the process
// handles or ignores a signal, as a server does, nothing changes. Any thread.
class HeldSignals {
 public:
  HeldSignals();
  ~HeldSignals();
  HeldSignals(const HeldSignals&) = delete;
  HeldSignals& operator=(const HeldSignals&) = delete;

  // Cancelled once such a signal has come.
  [[nodiscard]] static const Cancellation& interruption();
  // On standard error: the process then ends before anybody could show an error.
  static void say_if_interrupted(std::string_view text);
};

}  // namespace ez::jobs
