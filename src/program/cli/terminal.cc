#include "cli/terminal.h"

#include <sys/ioctl.h>
#include <unistd.h>

#include <cerrno>
#include <string_view>

#include "base/environment_text.h"
#include "base/file_io.h"

namespace ez::cli {
namespace {

// Terminals that know the private mode 2026 show everything between these at once; others ignore them.
constexpr std::string_view kBeginUpdate = "\x1b[?2026h", kEndUpdate = "\x1b[?2026l";
constexpr std::string_view kHideCursor = "\x1b[?25l", kShowCursor = "\x1b[?25h";
constexpr std::string_view kClearLine = "\x1b[K", kClearBelow = "\x1b[J";

}  // namespace

bool is_live_terminal() {
  return ::isatty(STDOUT_FILENO) == 1 && environment_text("TERM") != "dumb" &&
         !environment_text("TERM").empty();
}

bool somebody_is_there() {
  return ::isatty(STDIN_FILENO) == 1 || ::isatty(STDOUT_FILENO) == 1 || ::isatty(STDERR_FILENO) == 1;
}

bool wants_color() {
  return ::isatty(STDOUT_FILENO) == 1 && environment_text("NO_COLOR").empty() &&
         environment_text("TERM") != "dumb";
}

bool writes_utf8() {
  for (const char* name : {"LC_ALL", "LC_CTYPE", "LANG"}) {
    const std::string value = environment_text(name);
    if (value.empty()) continue;
    return value.find("UTF-8") != std::string_view::npos || value.find("utf8") != std::string_view::npos;
  }
  return true;  // nothing is set: containers of today
}

TerminalSize terminal_size() {
  winsize size{};
  if (::ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) != 0 || size.ws_col == 0 || size.ws_row == 0) return {};
  return {size.ws_col, size.ws_row};
}

Screen::Screen(int fd) : fd_(fd), size_(terminal_size()) { write_all(std::string(kHideCursor)); }

Screen::~Screen() { write_all(std::string(kShowCursor)); }

void Screen::write_all(const std::string& text) const {
  (void)write_fully(fd_, text);  // when it fails, the terminal is gone
}

void Screen::draw(const std::vector<std::string>& lines) {
  const TerminalSize now = terminal_size();
  if (now == size_ && lines == lines_) return;
  std::string text(kBeginUpdate);
  if (now != size_) {
    // The terminal has wrapped our lines in its own way: where the block begins is not known any more.
    text += "\x1b[2J\x1b[H";
    size_ = now;
  } else if (drawn_ > 0) {
    text += "\x1b[" + std::to_string(drawn_) + "A\r";
  }
  for (const std::string& line : lines) {
    text += line;
    text += kClearLine;
    text += "\r\n";
  }
  text += kClearBelow;
  text += kEndUpdate;
  write_all(text);
  drawn_ = lines.size();
  lines_ = lines;
}

void Screen::clear() {
  if (drawn_ > 0) write_all("\x1b[" + std::to_string(drawn_) + "A\r" + std::string(kClearBelow));
  drawn_ = 0;
  lines_.clear();
}

void Screen::print_above(const std::string& text) {
  const std::vector<std::string> lines = lines_;
  clear();
  write_all(text + "\r\n");
  draw(lines);
}

}  // namespace ez::cli
