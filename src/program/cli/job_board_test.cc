#include "cli/job_board.h"

#include <gtest/gtest.h>

#include "base/utf8.h"

namespace ez::cli {
namespace {

using Wish = JobWish::Kind;

JobRow board_job(const std::string& run, const std::string& status, const std::string& title,
                 const std::string& note) {
  JobRow job{run, {run}, {}, "change", title, "/shop", status, "", "", 120'000, 0, 0, 60'000, run, note};
  job.today_microusd = job.cost_microusd;
  job.actions = {"reply", status == "applied" ? "undo" : "cancel"};
  if (status == "ready") job.actions = {"apply", "reply", "discard"};
  if (status == "ready") job.size = "+17 -0";
  return job;
}

class JobBoardTest : public testing::Test {
 protected:
  JobBoardTest() {
    board.set_place("shop on main");
    board.set_jobs(jobs);
  }

  std::optional<JobWish> type(const std::string& bytes) {
    KeyReader reader;
    std::vector<KeyPress> keys = reader.take(bytes);
    for (const KeyPress& key : reader.flush()) keys.push_back(key);
    std::optional<JobWish> wish;
    for (const KeyPress& key : keys) wish = board.press(key);
    return wish;
  }

  std::string screen(std::size_t height) {
    std::string text = "\n";
    for (const std::string& line : board.draw({80, height, false, true}, 300'000)) {
      EXPECT_LT(count_code_points(line), 80U) << line;
      text += line.substr(0, line.find_last_not_of(' ') + 1) + "\n";
    }
    return text;
  }

  std::vector<JobRow> jobs{
      board_job("r5", "working", "Add refunds", "editing shop.py"),
      board_job("r4", "ready", "Round totals once, and say so in the changelog", "checked"),
      board_job("r3", "needs_you", "\x1b[2JChoose a currency", "\"Which one?\""),
      board_job("r2", "ready", "日本語の説明を追加して、それをテストしてください",
                "partly checked; 1 bug caught and fixed"),
      board_job("r1", "applied", "Add coupons", "applied")};
  JobBoard board;
};

TEST_F(JobBoardTest, JobsStandByWhatTheyNeed) {
  type("\x1b[B");
  EXPECT_EQ(screen(19), R"(
shop on main                                                        today $0.60

Needs you
  ◆ r3   ?[2JChoose a currency   "Which one?"                         $0.12 4m

Ready
> ✔ r4   Round totals once, and… +17 -0   checked                     $0.12 4m
  ✔ r2   日本語の説明を追加して… +17 -0   partly checked; 1 bug ca…   $0.12 4m

Working
  ● r5   Add refunds             editing shop.py                      $0.12 4m

Done
  ○ r1   Add coupons             applied                              $0.12 4m


───────────────────────────────────────────────────────────────────────────────
New job:
Enter open  ^A apply  ^R reply  ^X discard  ^E apply all  Esc quit
)");
}

TEST_F(JobBoardTest, ALowScreenFollowsTheSelection) {
  type("\x1b[B\x1b[B\x12Use decimals");
  EXPECT_EQ(screen(10), R"(
shop on main                                                        today $0.60

Ready
  ✔ r4   Round totals once, and… +17 -0   checked                     $0.12 4m
> ✔ r2   日本語の説明を追加して… +17 -0   partly checked; 1 bug ca…   $0.12 4m
  and 2 more
r2  partly checked; 1 bug caught and fixed
───────────────────────────────────────────────────────────────────────────────
To r2: Use decimals
Enter send  Esc leave it
)");
}

TEST_F(JobBoardTest, TypingAlwaysStartsAJob) {
  const std::optional<JobWish> wish = type(
      "\x1b[Bdd a\x01"
      "a\x05 tax \x1b[200~of\r19\x1b[201~\r");
  ASSERT_TRUE(wish);
  EXPECT_EQ(wish->kind, Wish::kStart);
  EXPECT_EQ(wish->text, "add a tax of\n19");
}

TEST_F(JobBoardTest, KeysActOnTheJobThatWasSelectedHoweverTheListChanges) {
  EXPECT_FALSE(type("\x01"));  // it is not ready
  EXPECT_FALSE(type("\x18n"));
  EXPECT_EQ(type("\x18y")->kind, Wish::kDiscard);
  type("\x1b[B");
  jobs[0].status = "ready";
  board.set_jobs(jobs);
  EXPECT_EQ(type("\x01")->job.run, "r4");
  EXPECT_EQ(type("\x18")->kind, Wish::kDiscard);
  EXPECT_EQ(type("\x05y")->kind, Wish::kApplyAll);
  const std::vector<std::string> named = type("\x05y")->runs;
  type("\x05");
  std::vector<JobRow> later = jobs;
  later.push_back(jobs[0]);
  later.back().id = later.back().run = "r99";
  board.set_jobs(later);
  EXPECT_EQ(type("y")->runs, named);
  EXPECT_EQ(type("\x05y")->runs.size(), named.size() + 1);
  type("\x12More");
  jobs.erase(jobs.begin() + 1);
  board.set_jobs(jobs);
  EXPECT_EQ(type("\r")->job.run, "r4");
  EXPECT_EQ(type("\x1b")->kind, Wish::kQuit);
}

TEST_F(JobBoardTest, ItRingsOnceWhenAJobComesToNeedThePerson) {
  EXPECT_FALSE(JobBoard().set_jobs(jobs));
  jobs[1].status = "applied";
  EXPECT_FALSE(board.set_jobs(jobs));
  jobs[0].status = "needs_you";
  EXPECT_TRUE(board.set_jobs(jobs));
  EXPECT_FALSE(board.set_jobs(jobs));
}

}  // namespace
}  // namespace ez::cli
