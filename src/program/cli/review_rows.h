// The parts of a review as rows, for the screen and for plain text. Pure.
#pragma once

#include "cli/frame.h"
#include "cli/review_content.h"

namespace ez::cli {

struct ReviewRow {
  std::string text = "";             // printable, of any length
  std::string_view color = "";       // SGR parameters; never the only sign of anything
  const ReviewFile* file = nullptr;  // that it belongs to
  std::string place = "";            // of a line of code: "shop.py:12"
};
using ReviewRows = std::vector<ReviewRow>;

// The columns before the text of a line of code.
inline constexpr std::size_t kCodeGutter = 7;

// "1" to "9", then "A", "B", …
[[nodiscard]] char finding_key(std::size_t index);

// "r2 Escape pipes: checked"
[[nodiscard]] std::string review_title(const ReviewContent& review);
// "1! deleted test  test_refund"
[[nodiscard]] ReviewRow finding_row(const ReviewContent& review, std::size_t index);
// "shop.py  +3 -1"
[[nodiscard]] std::string file_title(const ReviewFile& file);
// "docs, 3 files"
[[nodiscard]] std::string group_title(const std::vector<ReviewFile>& files, const std::string& group);

// The verdict with its steps, and what author and reviewer say. `most`: lines of each text.
[[nodiscard]] ReviewRows summary_rows(const ReviewContent& review, std::size_t most);
// Its text, its lines and its probe. `most`: lines of each part.
[[nodiscard]] ReviewRows finding_rows(const ReviewContent& review, std::size_t index, std::size_t most);
// Its patch, with each finding at its lines.
[[nodiscard]] ReviewRows file_rows(const ReviewContent& review, const ReviewFile& file);

// What its probe printed before the change, and prints now. None for other findings.
[[nodiscard]] ReviewRows value_rows(const verdict::Finding& finding);
// What the author says, the messages since, and a fix that is open. `most`: lines of each text.
[[nodiscard]] ReviewRows story_rows(const ReviewContent& review, std::size_t most);
// The patches, or only the names of files that would pass `most` changed lines.
[[nodiscard]] ReviewRows diff_rows(const ReviewContent& review, std::size_t most);
[[nodiscard]] std::string rows_text(const ReviewRows& rows, const FrameLimits& limits);

// All findings, the list of files and the commands that decide, in bounded text.
[[nodiscard]] std::string review_text(const ReviewContent& review);

}  // namespace ez::cli
