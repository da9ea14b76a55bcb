// The whole terminal for a program with keys: alternate screen, no echo, no line editing, hidden cursor.
//
// However the program ends, the terminal is as it was before: the destructor restores it on every return
// (signals that end the process have to be caught by the caller, base/stop_signals.h), and for what cannot be
// caught that way (an abort, a fault, SIGQUIT) handlers restore it before the process dies. A stop (Ctrl-Z)
// restores it, and going on takes it again. Only SIGKILL leaves it as it is; `reset` helps then.
//
// One at a time in a process; one thread.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/stop_signals.h"
#include "base/wake.h"
#include "cli/frame.h"
#include "cli/keys.h"
#include "cli/terminal.h"

namespace ez::cli {

class FullScreen {
 public:
  // Standard input and output, which must be terminals: INVALID_ARGUMENT otherwise.
  [[nodiscard]] static Result<std::unique_ptr<FullScreen>> enter();
  ~FullScreen();
  FullScreen(const FullScreen&) = delete;
  FullScreen& operator=(const FullScreen&) = delete;

  // Lines from the top; each must fit the width, and there must not be more than rows. Only what differs from
  // the last call is written, in one piece.
  void draw(const std::vector<std::string>& lines);
  // No keys after `most`, a wake of `signals`, a new size or a stop. Nothing when a signal ends the program
  // or the terminal is gone.
  [[nodiscard]] std::optional<std::vector<KeyPress>> wait_for_keys(StopSignals& signals,
                                                                   std::chrono::milliseconds most);
  [[nodiscard]] static FrameLimits limits();

 private:
  explicit FullScreen(Wake event) : event_(std::move(event)) {}
  // False: the terminal is gone.
  [[nodiscard]] static bool read_keys(std::string& bytes);

  const Wake event_;
  KeyReader reader_;
  TerminalSize size_{0, 0};
  std::vector<std::string> lines_;
};

}  // namespace ez::cli
