#include "base/plain_output.h"

#include <algorithm>
#include <utility>

#include "base/ascii.h"

namespace ez {
namespace {

constexpr std::size_t kRedrawableLines = 64;
constexpr std::size_t kRedrawableLineBytes = 16 * 1024;

}  // namespace

std::string PlainOutput::feed(std::string_view bytes) {
  for (const char c : bytes) {
    if (c == '\n') state_ = State::kText;  // an unfinished sequence takes no more than its line
    if (c == '\x1b') {
      state_ = State::kEscape;
      parameter_ = 0;
    } else if (state_ == State::kText) {
      take_text(c);
    } else {
      take_sequence(c);
    }
  }
  return std::exchange(released_, {});
}

std::string PlainOutput::flush() {
  release(0);
  return std::exchange(released_, {});
}

void PlainOutput::take_text(char c) {
  std::string& line = lines_[row_];
  if (c == '\n') {
    at_line_start_ = true;
    if (++row_ == lines_.size()) lines_.emplace_back();
    release(kRedrawableLines);
  } else if (c == '\r') {
    at_line_start_ = true;
  } else if (c == '\b') {
    while (!line.empty() && (line.back() & 0xC0) == 0x80) line.pop_back();
    if (!line.empty()) line.pop_back();
  } else if (c == '\t' || c == '\0' || (static_cast<unsigned char>(c) >= ' ' && c != '\x7f')) {
    if (std::exchange(at_line_start_, false)) line.clear();
    line += c == '\0' ? ' ' : c;  // it separates names, as after `find -print0`
    if (line.size() >= kRedrawableLineBytes) release(0);
  }
}

// The forms of ECMA-48.
void PlainOutput::take_sequence(char c) {
  if (state_ == State::kString) {
    if (c == '\a') state_ = State::kText;
  } else if (state_ == State::kParameters) {
    if (is_digit(c))
      parameter_ = std::min(parameter_ * 10 + static_cast<std::size_t>(c - '0'), kRedrawableLineBytes);
    if (c >= ' ' && c <= '?') return;
    state_ = State::kText;
    apply(c);
  } else if (c == '[') {
    state_ = State::kParameters;
  } else if (c == ']' || c == 'P' || c == '_') {
    state_ = State::kString;
  } else if (c < ' ' || c > '/') {
    state_ = State::kText;
  }
}

// Clearing the whole screen is ignored: what a watcher printed before is still worth reading.
void PlainOutput::apply(char command) {
  const std::size_t count = std::max<std::size_t>(1, parameter_);
  if (command == 'A' || command == 'F') row_ -= std::min(row_, count);
  if (command == 'B' || command == 'E') row_ = std::min(row_ + count, lines_.size() - 1);
  if (command == 'E' || command == 'F' || (command == 'G' && count == 1) ||
      (command == 'D' && count >= lines_[row_].size()))
    at_line_start_ = true;
  const bool erases_below = command == 'J' && parameter_ == 0;
  if (erases_below) lines_.resize(row_ + 1);
  // Erasing to the end of the line is ignored too: grep does it after a match that ends with CR.
  if ((command == 'K' && parameter_ > 0) || (erases_below && at_line_start_)) lines_[row_].clear();
}

void PlainOutput::release(std::size_t kept_lines) {
  while (lines_.size() > kept_lines) {
    released_ += lines_.front();
    lines_.pop_front();
    if (!lines_.empty()) released_ += '\n';
    if (row_ > 0) --row_;
  }
  if (lines_.empty()) lines_.emplace_back();
}

std::string plain_output(std::string_view bytes) {
  PlainOutput output;
  const std::string text = output.feed(bytes);
  return text + output.flush();
}

}  // namespace ez
