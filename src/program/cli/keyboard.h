// What a person types while a run is followed. It holds the terminal only while the process is in the
// foreground, and what it has not read by its end is discarded, so that the shell does not run it. Signals
// that end the process have to be caught by the caller (base/stop_signals.h). One thread.
#pragma once

#include <termios.h>

#include <string>

namespace ez::cli {

// Standard input is a terminal, and not that of a CI job.
[[nodiscard]] bool can_type();
// And standard output is one too.
[[nodiscard]] bool has_keyboard();
// Another process group has the terminal of standard output.
[[nodiscard]] bool is_background_job();
// After piped text has been read to its end: standard input becomes the terminal, if there is one.
void use_terminal_as_input();
void discard_typed_input();

class Keyboard {
 public:
  // `raw`: each key arrives by itself, without echo. Otherwise the terminal edits the line.
  explicit Keyboard(bool raw) : raw_(raw) {}
  ~Keyboard() { release(); }
  Keyboard(const Keyboard&) = delete;
  Keyboard& operator=(const Keyboard&) = delete;

  // The bytes that were typed; it does not wait. Takes the terminal first, if need be.
  [[nodiscard]] std::string read();
  // Readable when there are more; -1 while it does not hold the terminal.
  [[nodiscard]] int descriptor() const;
  // What Ctrl-Z does, with the terminal as it was before. Returns when the process goes on.
  void suspend();

 private:
  void hold();
  void release();

  const bool raw_;
  bool holds_ = false;
  termios former_{};
};

}  // namespace ez::cli
