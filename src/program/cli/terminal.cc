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
constexpr std::string_view kWrapOff = "\x1b[?7l", kWrapOn = "\x1b[?7h";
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

Screen::~Screen() { write_all("\r" + std::string(lines_.size(), '\n') + std::string(kShowCursor)); }

void Screen::write_all(const std::string& text) const {
  (void)write_fully(fd_, text);  // when it fails, the terminal is gone
}

// The cursor rests at the start of the block. So the block is found again however a terminal of another size
// has wrapped it.
void Screen::draw(const std::vector<std::string>& lines, const std::string& above) {
  const TerminalSize now = terminal_size();
  if (now == size_ && lines == lines_ && above.empty()) return;
  std::string text = std::string(kBeginUpdate) + "\r";
  if (now != size_ || !above.empty()) text.append(kClearBelow).append(above);
  text += kWrapOff;  // wide characters may take more columns than were counted
  for (const std::string& line : lines) text.append(kClearLine).append(line).append("\r\n");
  text.append(kWrapOn).append(kClearBelow);
  if (!lines.empty()) text += "\x1b[" + std::to_string(lines.size()) + "A";
  write_all(text.append(kEndUpdate));
  size_ = now;
  lines_ = lines;
}

}  // namespace ez::cli
