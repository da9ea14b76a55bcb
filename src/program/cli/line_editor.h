// The text that a person is typing, with the usual keys of a shell. Pure.
#pragma once

#include <string>
#include <vector>

#include "cli/keys.h"

namespace ez::cli {

class LineEditor {
 public:
  // Enter is a line break here; the caller decides when it sends the text instead.
  void press(const KeyPress& key);
  [[nodiscard]] bool empty() const { return text_.empty(); }
  // Empties the editor. The key Up brings the text back.
  std::string take();
  // A few rows of at most `width` columns around the cursor, which is drawn in reverse video if `color`.
  [[nodiscard]] std::vector<std::string> rows(const std::string& prompt, std::size_t width, bool color) const;

 private:
  void insert(char c);
  void erase(std::size_t from, std::size_t to);
  [[nodiscard]] std::size_t previous() const;
  [[nodiscard]] std::size_t next() const;
  [[nodiscard]] std::size_t word_start() const;

  std::string text_;
  std::size_t cursor_ = 0;  // in bytes
  std::string taken_;
};

}  // namespace ez::cli
