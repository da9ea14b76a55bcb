#include "cli/line_editor.h"

#include <gtest/gtest.h>

namespace ez::cli {
namespace {

std::string edited(const std::string& typed, std::initializer_list<KeyPress> keys) {
  LineEditor editor;
  for (const char c : typed) editor.press({Key::kCharacter, c});
  for (const KeyPress& key : keys) editor.press(key);
  return editor.take();
}

TEST(LineEditor, TheCursorMovesOverWholeCharacters) {
  const KeyPress left{Key::kLeft, 0}, right{Key::kRight, 0}, mark{Key::kCharacter, 'X'};
  for (const std::string character : {"é", "語", "ที่", "👍🏽", "🇯🇵"}) {
    const std::string text = "a" + character + "b";
    EXPECT_EQ(edited(text, {left, left, mark}), "aX" + character + "b");
    EXPECT_EQ(edited(text, {left, left, right, mark}), "a" + character + "Xb");
    EXPECT_EQ(edited(text, {left, left, {Key::kDelete, 0}}), "ab");
    EXPECT_EQ(edited(text, {left, {Key::kBackspace, 0}}), "ab");
  }
  EXPECT_EQ(edited("", {left, right, {Key::kBackspace, 0}, {Key::kDelete, 0}, mark}), "X");
}

}  // namespace
}  // namespace ez::cli
