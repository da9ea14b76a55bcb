#include "cli/keyboard.h"

#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

#include <csignal>
#include <utility>

#include "base/environment_text.h"
#include "base/file_io.h"
#include "base/unique_fd.h"

namespace ez::cli {
namespace {

constexpr std::string_view kMarkPastes = "\x1b[?2004h", kUnmarkPastes = "\x1b[?2004l";

bool belongs_to_other_job(int terminal) {
  const pid_t owner = ::tcgetpgrp(terminal);
  return owner > 0 && owner != ::getpgrp();
}

}  // namespace

bool can_type() {
  const std::string ci = environment_text("CI");
  return ::isatty(STDIN_FILENO) == 1 && (ci.empty() || ci == "false" || ci == "0");
}

bool has_keyboard() { return can_type() && ::isatty(STDOUT_FILENO) == 1; }

bool is_background_job() { return belongs_to_other_job(STDOUT_FILENO); }

void use_terminal_as_input() {
  if (::isatty(STDOUT_FILENO) != 1) return;
  const UniqueFd terminal(::open("/dev/tty", O_RDONLY | O_CLOEXEC));
  if (terminal.valid()) ::dup2(terminal.get(), STDIN_FILENO);
}

void discard_typed_input() {
  if (can_type() && !belongs_to_other_job(STDIN_FILENO)) ::tcflush(STDIN_FILENO, TCIFLUSH);
}

void Keyboard::hold() {
  termios mode{};
  if (is_background_job() || ::tcgetattr(STDIN_FILENO, &mode) != 0) {
    holds_ = false;
    return;
  }
  // After a stop from outside, the shell has put its own settings back.
  if (holds_ && (!raw_ || (mode.c_lflag & ICANON) == 0)) return;
  holds_ = true;
  discard_typed_input();  // it answers nothing that has been asked
  if (!raw_) return;
  former_ = mode;
  mode.c_lflag &= ~static_cast<tcflag_t>(ECHO | ICANON | IEXTEN);
  mode.c_iflag &= ~static_cast<tcflag_t>(ICRNL);
  mode.c_cc[VMIN] = 0;
  mode.c_cc[VTIME] = 0;
  // Only Ctrl-C stays a signal: the others would leave the terminal in this mode.
  mode.c_cc[VSUSP] = _POSIX_VDISABLE;
  mode.c_cc[VQUIT] = _POSIX_VDISABLE;
  ::tcsetattr(STDIN_FILENO, TCSANOW, &mode);
  (void)write_fully(STDOUT_FILENO, kMarkPastes);
}

void Keyboard::release() {
  if (!std::exchange(holds_, false) || is_background_job()) return;
  discard_typed_input();
  if (!raw_) return;
  (void)write_fully(STDOUT_FILENO, kUnmarkPastes);
  ::tcsetattr(STDIN_FILENO, TCSANOW, &former_);
}

std::string Keyboard::read() {
  hold();
  pollfd ready{descriptor(), POLLIN, 0};
  if (::poll(&ready, 1, 0) <= 0) return "";
  char bytes[4096];
  const ssize_t got = ::read(STDIN_FILENO, bytes, sizeof bytes);
  if (got > 0) return {bytes, static_cast<std::size_t>(got)};
  if ((ready.revents & POLLHUP) != 0) holds_ = false;
  return got == 0 && !raw_ ? "\x04" : "";  // Ctrl-D
}

int Keyboard::descriptor() const { return holds_ ? STDIN_FILENO : -1; }

void Keyboard::suspend() {
  release();
  ::kill(0, SIGTSTP);
}

}  // namespace ez::cli
