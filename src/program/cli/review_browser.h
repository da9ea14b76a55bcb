// The pages of the review screen, and what its keys do. It knows no terminal and no server.
#pragma once

#include "cli/frame.h"
#include "cli/line_editor.h"
#include "cli/review_marks.h"
#include "cli/review_rows.h"

namespace ez::cli {

enum class ReviewChoice { kLeave, kInterrupted, kApply, kPullRequest, kSendBack, kDiscard, kFix, kUndo };

class ReviewBrowser {
 public:
  // Both must outlive it.
  ReviewBrowser(const ReviewContent& review, ReviewMarks& marks, const FrameLimits& limits);

  void resize(const FrameLimits& limits);
  void lay_out();
  [[nodiscard]] std::vector<std::string> draw();
  // The keys of one read. A choice ends the screen.
  [[nodiscard]] std::optional<ReviewChoice> press(const std::vector<KeyPress>& keys);
  // The one that is open, or at the cursor; null: none. After kFix, that is to be fixed.
  [[nodiscard]] const verdict::Finding* finding() const;
  // Whether the review may be replaced before lay_out().
  [[nodiscard]] bool takes_news() const {
    return page_.kind <= Target::kSummary && !commented_ && !unconfirmed_;
  }

 private:
  struct Target {
    enum Kind { kNothing, kOverview, kSummary, kFinding, kFile, kGroup, kComment };
    Kind kind = kNothing;
    std::size_t index = 0;  // of a finding, or of a file in files()
  };
  struct Line {
    ReviewRow row;  // fits the width
    Target opens;
  };

  [[nodiscard]] const std::vector<ReviewFile>& files() const;
  [[nodiscard]] bool is_shown(const ReviewFile& file) const;
  [[nodiscard]] std::vector<std::string> footer() const;
  [[nodiscard]] std::size_t room() const;
  void add_line(ReviewRow row, Target opens);
  void add_wrapped(const ReviewRow& row);
  void lay_out_findings();
  void lay_out_files();

  void open(Target page);
  void open_selected();
  void open_neighbour(int direction);
  void move(std::ptrdiff_t distance);
  void toggle_viewed();
  [[nodiscard]] ReviewRow with_dismissal(ReviewRow row, std::size_t finding) const;
  [[nodiscard]] std::optional<ReviewChoice> act_on_finding(char key);
  void begin_comment(const std::string& place, const std::string& task);
  void comment_here();
  void navigate(const KeyPress& key);
  [[nodiscard]] std::optional<ReviewChoice> edit(const KeyPress& key);
  [[nodiscard]] std::optional<ReviewChoice> decide(char key);

  const ReviewContent& review_;
  ReviewMarks& marks_;
  FrameLimits limits_;
  Target page_{Target::kOverview, 0};
  std::vector<Line> lines_;
  std::size_t cursor_ = 0, top_ = 0, overview_cursor_ = 0;
  std::set<std::string> unfolded_;  // groups
  bool only_news_;
  std::optional<ReviewChoice> unconfirmed_;
  std::optional<std::string> commented_;  // the place, while a comment is typed
  std::string commented_task_;
  LineEditor editor_;
};

}  // namespace ez::cli
