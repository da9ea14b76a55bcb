#include "cli/line_editor.h"

#include <algorithm>
#include <utility>

#include "base/utf8.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

constexpr std::size_t kMaxEditedBytes = 64 * 1024;  // far more than the server takes, so no cut text is sent
constexpr std::size_t kMaxEditorRows = 4;

// A letter with its combining marks, or else a wide character.
std::string_view first_character(std::string_view text) {
  const std::string_view narrow = first_columns(text, 1);
  return narrow.empty() ? first_columns(text, 2) : narrow;
}

}  // namespace

std::size_t LineEditor::previous() const {
  std::size_t start = 0;
  for (std::size_t at = 0; at < cursor_; at += first_character(std::string_view(text_).substr(at)).size())
    start = at;
  return start;
}

std::size_t LineEditor::next() const {
  return cursor_ + first_character(std::string_view(text_).substr(cursor_)).size();
}

std::size_t LineEditor::word_start() const {
  const std::string_view before(text_.data(), cursor_);
  const std::size_t last = before.find_last_not_of(" \n");
  return last == std::string_view::npos ? 0 : before.find_last_of(" \n", last) + 1;
}

void LineEditor::insert(char c) {
  if (text_.size() < kMaxEditedBytes) text_.insert(cursor_++, 1, c);
}

void LineEditor::erase(std::size_t from, std::size_t to) {
  text_.erase(from, to - from);
  cursor_ = from;
}

void LineEditor::press(const KeyPress& key) {
  const auto control = [&](char letter) { return key == KeyPress{Key::kControl, letter}; };
  if (key.key == Key::kCharacter) insert(key.character);
  if (key.key == Key::kEnter) insert('\n');
  if (key.key == Key::kTab) insert('\t');
  if (key.key == Key::kBackspace) erase(previous(), cursor_);
  if (key.key == Key::kDelete || control('d')) erase(cursor_, next());
  if (control('w')) erase(word_start(), cursor_);
  if (control('u')) erase(0, cursor_);
  if (control('k')) erase(cursor_, text_.size());
  if (key.key == Key::kLeft || control('b')) cursor_ = previous();
  if (key.key == Key::kRight || control('f')) cursor_ = next();
  if (key.key == Key::kHome || control('a')) cursor_ = 0;
  if (key.key == Key::kUp && text_.empty()) text_ = taken_;
  if (key.key == Key::kEnd || key.key == Key::kUp || control('e')) cursor_ = text_.size();
}

std::string LineEditor::take() {
  cursor_ = 0;
  if (!text_.empty()) taken_ = text_;
  return std::exchange(text_, "");
}

std::vector<std::string> LineEditor::rows(const std::string& prompt, std::size_t width, bool color) const {
  std::vector<std::string> all{prompt};
  std::size_t used = columns_of(prompt), cursor_row = 0;
  const auto break_row = [&] {
    all.emplace_back("  ");
    used = 2;
  };
  const std::string text = text_ + " ";  // a place for the cursor
  for (std::string_view rest = text; !rest.empty();) {
    const std::size_t at = text.size() - rest.size();
    const std::string_view character = first_character(rest);
    rest.remove_prefix(character.size());
    const std::string shown = printable(character);
    const bool has_cursor = at <= cursor_ && cursor_ < at + character.size();
    if (used + columns_of(shown) > width) break_row();
    used += columns_of(shown);
    if (has_cursor) cursor_row = all.size() - 1;
    all.back() += has_cursor && color ? "\x1b[7m" + shown + "\x1b[0m" : shown;
    if (character.ends_with('\n')) break_row();
  }
  all.resize(std::min(all.size(), std::max(cursor_row + 1, kMaxEditorRows)));
  return {all.end() - static_cast<std::ptrdiff_t>(std::min(all.size(), kMaxEditorRows)), all.end()};
}

}  // namespace ez::cli
