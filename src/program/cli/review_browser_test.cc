#include "cli/review_browser.h"

#include <gmock/gmock.h>

#include "base/json.h"
#include "base/split.h"
#include "base/utf8.h"

namespace ez::cli {
namespace {

class ReviewPages : public testing::Test {
 protected:
  std::string screen_after(std::string_view keys, std::size_t width = 80, std::size_t height = 24) {
    ReviewBrowser browser(review, marks, {width, height, false});
    for (const KeyPress& key : KeyReader().take(keys)) choice = browser.press({key});
    const std::vector<std::string> rows = browser.draw();
    EXPECT_EQ(rows.size(), height);
    for (const std::string& row : rows) {
      EXPECT_LE(count_code_points(row), width) << row;
      EXPECT_EQ(row.find('\x1b'), row.npos) << row;
    }
    return join_texts(rows, "\n");
  }

  ReviewContent review = read_review(parsed_or_null(R"({
    "run": "r2", "kind": "goal", "state": "running", "summary": "Done\u001b[2J",
    "verdict": {"outcome": "needs_review"}, "actions": ["apply", "pull_request", "send_back", "discard"],
    "findings": [
      {"kind": "tests_removed", "severity": "review", "file": "t.py", "test": "t.py::test_a"},
      {"kind": "probe_regression", "text": "Empty\u001b", "file": "caller.py", "line": 7,
       "excerpt": {"line": 7, "text": "total of none"},
       "probe": {"before": {"status": 0, "output": "zero"}, "after": {"status": 1, "output": "\u001bboom"}}}],
    "files": [{"path": "t.py", "group": "tests",
               "patch": "@@ -1 +1 @@\n-test_ab\n+other\n@@ -50,3 +50 @@\n kept\n-test_a\n-4711\u001b\n"},
              {"path": "\u001b.png", "group": "docs", "binary": true, "folded": true}]})"));
  ReviewMarks marks;
  std::optional<ReviewChoice> choice;
};

TEST_F(ReviewPages, OneKeyShowsTheLinesAndBothOutputs) {
  EXPECT_THAT(screen_after("1"), testing::HasSubstr("52 -4711"));
  EXPECT_THAT(screen_after("1"), testing::Not(testing::HasSubstr("test_ab")));
  review.findings[1].probe->after.output.insert(0, "long" + std::string(50, '\n'));
  for (const std::string& text : {screen_after("2"), review_text(review)})
    EXPECT_THAT(text, testing::ContainsRegex("passes:\n +zero.*fails:.*[?]boom.*7  total of none"));
}

TEST_F(ReviewPages, TheMostFindingsThatAVerdictHasFitTheFirstScreen) {
  review.findings.resize(20, verdict::Finding(review.findings[0]));
  EXPECT_THAT(screen_after(""), testing::ContainsRegex("r2: Needs review.*1! deleted.*K! deleted"));
  EXPECT_THAT(screen_after("K"), testing::HasSubstr("4711"));
}

TEST_F(ReviewPages, AnyKeysFitANarrowScreen) {
  review.news = {{review.files[1]}};
  constexpr std::string_view kKeys = "12nb \rvclq";
  for (const char first : kKeys) {
    for (const char second : kKeys) {
      screen_after(std::string{first, second}, 20, 12);
      screen_after(std::string{first, second, '\r', 'v'}, 16, 1);
    }
  }
}

TEST_F(ReviewPages, NothingIsDecidedByAccident) {
  for (const std::string_view keys : {"1a", "1d", "d", "dn", "c\r", "ca"}) {
    screen_after(keys);
    EXPECT_FALSE(choice) << keys;
  }
  EXPECT_FALSE(ReviewBrowser(review, marks, {}).press(KeyReader().take("cat a.py\r")));
  screen_after("dy");
  EXPECT_TRUE(choice == ReviewChoice::kDiscard);
  marks.comments["t.py:1"] = {"", "Why?"};
  EXPECT_THAT(screen_after("a"), testing::HasSubstr("comments are not sent"));
  EXPECT_FALSE(choice);
  screen_after("ay");
  EXPECT_TRUE(choice == ReviewChoice::kApply);
}

}  // namespace
}  // namespace ez::cli
