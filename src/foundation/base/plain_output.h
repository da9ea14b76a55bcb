// What a program printed, as plain text: without escape sequences and control characters, and with only the
// last state of lines that were redrawn. Other bytes stay as they are. Pure.
//
// Not for source text or diffs, where a carriage return could hide a line. Mask secrets and mark untrusted
// text afterwards: removing a sequence joins what stood around it.
#pragma once

#include <cstddef>
#include <deque>
#include <string>
#include <string_view>

namespace ez {

// For output that comes in pieces, cut anywhere. It holds back at most 64 lines of 16 KiB.
class PlainOutput {
 public:
  // The text that can no longer be redrawn.
  [[nodiscard]] std::string feed(std::string_view bytes);
  // The text that was held back. More may be fed afterwards.
  [[nodiscard]] std::string flush();

 private:
  enum class State { kText, kEscape, kParameters, kString };

  void take_text(char c);
  void take_sequence(char c);
  void apply(char command);
  void release(std::size_t kept_lines);

  State state_ = State::kText;
  std::size_t parameter_ = 0;
  std::deque<std::string> lines_{1};
  std::size_t row_ = 0;
  bool at_line_start_ = true;  // the next character replaces the line
  std::string released_;
};

[[nodiscard]] std::string plain_output(std::string_view bytes);

}  // namespace ez
