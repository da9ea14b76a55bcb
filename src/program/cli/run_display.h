// The terminal of a followed run: prints its notes and steps, draws the live view, and passes keys to the
// dialogue. A background job only prints lines. One thread, but for add_step() and prints_lines().
#pragma once

#include <atomic>
#include <map>
#include <optional>

#include "cli/attendant.h"
#include "cli/keyboard.h"
#include "cli/terminal.h"

namespace ez::cli {

// What `ez apply RUN --no-commit --unchecked` does and says. The portable client refuses.
[[nodiscard]] Result<std::string> try_in_own_files(Session& session, Arguments given, const std::string& run);

class RunDisplay {
 public:
  RunDisplay(FollowState& state, Dialogue& dialogue, const FollowChoice& choice, Session& session);

  [[nodiscard]] bool prints_lines() const { return prints_lines_; }
  // With the lock.
  void add_step(const TaskPicture& task, const LogStep& step);

  // Until there is something to show or to read. Gives the signal that ends the following, or 0.
  [[nodiscard]] int wait();
  void read_keys(Attendant& attendant);
  void show();
  // The rest of a sentence that is being typed when the run ends must not go to the shell.
  void let_typing_end(Attendant& attendant);
  // The last picture; gives the terminal back.
  void close();

 private:
  struct PrintedSteps {
    std::size_t count = 0;
    std::int64_t last_ms = 0;
  };

  void show_work(Dialogue::Wish wish);
  [[nodiscard]] int wait_for(std::chrono::milliseconds time);
  [[nodiscard]] std::vector<std::string> live_lines() const;

  FollowState& state_;
  Dialogue& dialogue_;
  const FollowChoice& choice_;
  Session& session_;
  std::atomic<bool> prints_lines_;
  std::optional<Screen> screen_;
  std::optional<Keyboard> keyboard_;
  std::chrono::steady_clock::time_point shown_at_, typed_at_;
  bool is_closing_ = false;
  bool is_left_ = false;  // by Escape
  // Guarded by the state's lock:
  FrameLimits limits_;
  std::map<std::string, PrintedSteps> printed_;
};

}  // namespace ez::cli
