#include "cli/full_screen.h"

#include <poll.h>
#include <termios.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <csignal>
#include <string_view>

#include "base/file_io.h"

namespace ez::cli {
namespace {

// Alternate screen, no line wrap, hidden cursor; and back.
constexpr std::string_view kTakeScreen = "\x1b[?1049h\x1b[?7l\x1b[?25l\x1b[2J";
constexpr std::string_view kGiveScreen = "\x1b[0m\x1b[?25h\x1b[?7h\x1b[?1049l";
constexpr std::string_view kBeginFrame = "\x1b[?2026h", kEndFrame = "\x1b[?2026l";
constexpr std::chrono::milliseconds kSequenceTime{50};  // that the rest of a sequence may take after Escape
constexpr int kDeadly[] = {SIGQUIT, SIGABRT, SIGSEGV, SIGBUS, SIGFPE, SIGILL};

// For the handlers: whatever is interrupted, these hold what the terminal was like.
termios former_terminal{};
termios raw_terminal{};
std::atomic<const Wake*> screen_event{nullptr};
std::atomic<bool> screen_taken{false};
std::atomic<bool> screen_stale{false};
struct sigaction former_actions[NSIG];

// Async-signal-safe, like all that the handlers call.
void put_terminal(std::string_view text) {
  (void)write_fully(STDOUT_FILENO, text);  // when it fails, the terminal is gone
}

void take_terminal() {
  ::tcsetattr(STDIN_FILENO, TCSANOW, &raw_terminal);
  put_terminal(kTakeScreen);
  screen_taken.store(true);
  screen_stale.store(true);
}

void give_terminal() {
  if (!screen_taken.exchange(false)) return;
  put_terminal(kGiveScreen);
  ::tcsetattr(STDIN_FILENO, TCSANOW, &former_terminal);
}

void note_event() {
  if (const Wake* event = screen_event.load()) event->notify();
}

extern "C" void screen_dies(int signal) {
  give_terminal();
  std::signal(signal, SIG_DFL);
  ::raise(signal);
}

extern "C" void screen_stops(int) {
  const int saved = errno;
  give_terminal();
  ::raise(SIGSTOP);
  take_terminal();
  note_event();
  errno = saved;
}

extern "C" void screen_changes(int) {
  const int saved = errno;
  note_event();
  errno = saved;
}

void handle(int signal, void (*handler)(int), int flags) {
  struct sigaction action {};
  action.sa_handler = handler;
  sigemptyset(&action.sa_mask);
  action.sa_flags = flags;
  ::sigaction(signal, &action, &former_actions[signal]);
}

}  // namespace

Result<std::unique_ptr<FullScreen>> FullScreen::enter() {
  if (::isatty(STDIN_FILENO) != 1 || ::isatty(STDOUT_FILENO) != 1 ||
      ::tcgetattr(STDIN_FILENO, &former_terminal) != 0) {
    return Error(Code::InvalidArgument, "standard input and output are not a terminal");
  }
  raw_terminal = former_terminal;
  raw_terminal.c_lflag &= ~static_cast<tcflag_t>(ECHO | ICANON | IEXTEN);  // Ctrl-C and Ctrl-Z stay signals
  raw_terminal.c_iflag &= ~static_cast<tcflag_t>(IXON | ICRNL);
  raw_terminal.c_cc[VMIN] = 0;
  raw_terminal.c_cc[VTIME] = 0;
  Wake event;
  if (!event.valid()) return system_error(Code::IoFailed, Code::IoFailed, "watch the terminal", errno);
  std::unique_ptr<FullScreen> screen(new FullScreen(std::move(event)));
  screen_event.store(&screen->event_);
  for (const int signal : kDeadly) handle(signal, screen_dies, SA_NODEFER);
  handle(SIGTSTP, screen_stops, 0);
  handle(SIGWINCH, screen_changes, 0);
  take_terminal();
  return screen;
}

FullScreen::~FullScreen() {
  give_terminal();
  for (const int signal : kDeadly) ::sigaction(signal, &former_actions[signal], nullptr);
  ::sigaction(SIGTSTP, &former_actions[SIGTSTP], nullptr);
  ::sigaction(SIGWINCH, &former_actions[SIGWINCH], nullptr);
  screen_event.store(nullptr);
}

void FullScreen::draw(const std::vector<std::string>& lines) {
  event_.drain();
  const TerminalSize now = terminal_size();
  std::string text(kBeginFrame);
  if (screen_stale.exchange(false) || now != size_) {
    text += "\x1b[2J";
    lines_.clear();
    size_ = now;
  }
  bool changed = lines_.empty();
  for (std::size_t i = 0; i < lines.size() && i < now.rows; ++i) {
    if (i < lines_.size() && lines_[i] == lines[i]) continue;
    text += "\x1b[" + std::to_string(i + 1) + ";1H" + lines[i] + "\x1b[K";
    changed = true;
  }
  if (lines_.size() > lines.size()) {
    text += "\x1b[" + std::to_string(lines.size() + 1) + ";1H\x1b[J";
    changed = true;
  }
  text += kEndFrame;
  if (changed) put_terminal(text);
  lines_ = lines;
}

FrameLimits FullScreen::limits() {
  const TerminalSize size = terminal_size();
  return {size.columns, size.rows, wants_color(), writes_utf8()};
}

std::optional<std::vector<KeyPress>> FullScreen::wait_for_keys(StopSignals& signals,
                                                               std::chrono::milliseconds most) {
  std::vector<KeyPress> keys;
  do {
    std::string bytes;
    if (signals.wait_for(reader_.pending() ? kSequenceTime : most, {STDIN_FILENO, event_.descriptor()}) !=
            0 ||
        !read_keys(bytes))
      return std::nullopt;
    for (const KeyPress& key : bytes.empty() ? reader_.flush() : reader_.take(bytes)) keys.push_back(key);
  } while (reader_.pending());
  return keys;
}

bool FullScreen::read_keys(std::string& bytes) {
  pollfd ready{STDIN_FILENO, POLLIN, 0};
  if (::poll(&ready, 1, 0) <= 0) return true;
  char piece[4096];
  const ssize_t got = ::read(STDIN_FILENO, piece, sizeof piece);
  if (got < 0) return errno == EINTR || errno == EAGAIN;
  if (got == 0) return (ready.revents & POLLHUP) == 0;
  bytes.append(piece, static_cast<std::size_t>(got));
  return true;
}

}  // namespace ez::cli
