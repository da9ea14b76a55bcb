// The screens of a followed run, and where typed text goes.
#include "cli/dialogue.h"

#include <gmock/gmock.h>

#include "base/json.h"
#include "base/utf8.h"
#include "cli/log_steps.h"

namespace ez::cli {
namespace {

class DialogueTest : public testing::Test {
 protected:
  DialogueTest() {
    run_.take_run(*parse_json(R"({"id": "r7", "workflow": "do", "cost_microusd": 120000, "tasks": [
        {"id": "baseline", "state": "succeeded", "agent_type": "exec"}]})"));
    move("change", "running");
  }

  void move(const std::string& task, const std::string& state) {
    run_.take_task(Value::Map{{"id", task},
                              {"state", state},
                              {"attempt", 1},
                              {"agent_type", "codex"},
                              {"started_at", "1970-01-01T00:00:13.000Z"}});
  }
  void ask() {
    move("change", "question");
    const PersonRequest request =
        question_request("r7", Value::Map{{"id", "change"}}, *parse_json(R"({"number": 4,
        "text": "Which rounding?", "choices": ["half up", "half to even"], "default": "half up"})"));
    above_ = request.text;
    dialogue_.ask(*run_.find("change"), request);
    dialogue_.reveal_request();
  }
  void flag() {
    flag_unseen();
    dialogue_.reveal_request();
  }
  void flag_unseen() {
    move("change", "conflict");
    dialogue_.ask(
        *run_.find("change"),
        decision_request(
            "r7",
            *parse_json(R"({"id": "change", "state": "conflict", "error": {"code": "REVIEW_NEEDED"}})")));
  }
  // Byte by byte, since a log arrives in any pieces.
  void log(const std::string& id, std::string_view text, std::size_t width = 80) {
    StepReader reader;
    TaskPicture& task = *run_.find(id);
    for (const char& c : text) {
      for (const LogStep& step : reader.take({&c, 1}, 53'000))
        above_ += step_text(run_, task, step, {width, 24, false}) + "\n";
    }
    task.activity = reader.activity();
  }
  std::vector<std::string> block(std::size_t width) const {
    const FrameLimits limits{width, 24, false, true, true};
    std::vector<std::string> lines = draw_frame(run_, 65'000, limits);
    for (const std::string& line : dialogue_.draw(limits)) lines.push_back(line);
    return lines;
  }
  std::string screen(std::size_t width) const {
    std::string text = "\n" + above_;
    for (const std::string& line : block(width))
      text += line.substr(0, line.find_last_not_of(' ') + 1) + "\n";
    return text;
  }
  std::string type(std::string_view bytes) {
    const Dialogue::Effects effects = dialogue_.type(bytes);
    std::string text;
    for (const PersonReply& reply : effects.replies)
      text += reply.target.substr(std::string_view("/v1/runs/r7").size()) + " " + to_json(reply.body);
    for (const std::string& note : effects.notes) text += note;
    return text;
  }

  RunPicture run_;
  Dialogue dialogue_{run_};
  std::string above_;
};

TEST_F(DialogueTest, OneAgentAt80Columns) {
  log("change", R"([ez] agent claude with opus
I look at the totals.
[ez] > search {"folder":"src","pattern":"round\\("}
[ez] > apply_patch {"patch":"--- a/shop.py\n+++ b/shop.py\n@@ -1 +1 @@\n-cut of
[ez]   apply_patch failed: hunk 1 does not fit
[ez] > run_command {"command":"pytest -q tests/test_totals.py tests/test_taxes.py tests/test_invoices.py -x"}
)"
                "10%\r\x1b[32m40%\x1b[0m\x1b]0;title\x07");
  type("keep the old name");
  EXPECT_EQ(screen(80), R"(
  I look at the totals.
● Search round\(
● Edit shop.py
    hunk 1 does not fit
● Run pytest -q tests/test_totals.py tests/test_taxes.py tests/test_invoices.py…
r7  do  running  1m05s  $0.12
● change    running    52s     codex
    Run pytest -q tests/test_totals.py tests/test_taxes.py tests/test_inv… (12s)
    40%

> keep the old name
  Type to steer the agent; /cancel stops the run; Ctrl-C detaches
)");
  type(std::string(500, 'x'));
  for (std::size_t width = 6; width < 130; ++width) {
    for (const std::string& line : block(width)) ASSERT_LE(count_code_points(line), width) << line;
  }
}

TEST_F(DialogueTest, AJobAtWork) {
  run_.job_name = "r1 Escape pipes";
  run_.earlier_microusd = 30'000;
  run_.progress = *parse_json(R"({"agent": "Codex", "draft": {"files": 3}, "steps": [
      {"name": "Written", "state": "done", "text": "3 files, +11 -0"},
      {"name": "Tests", "state": "running", "text": "last time 21s", "since": "1970-01-01T00:00:53.000Z"},
      {"name": "Reviewer", "state": "waiting", "text": ""}]})");
  EXPECT_EQ(screen(64), R"(
r1 Escape pipes                                     Codex  $0.15
✔ Written   3 files, +11 -0
● Tests     12s; last time 21s
○ Reviewer

Message to the author:
^O diff  ^T try in my files  Esc back  /cancel stop
)");
  EXPECT_EQ(dialogue_.type("\x0f").wish, Dialogue::Wish::kDiff);
  EXPECT_EQ(dialogue_.type("\x14").wish, Dialogue::Wish::kTry);
  EXPECT_EQ(dialogue_.type("/try\r").wish, Dialogue::Wish::kTry);
  EXPECT_EQ(dialogue_.type("\x1b").wish, Dialogue::Wish::kNone);
  EXPECT_EQ(dialogue_.type("").wish, Dialogue::Wish::kLeave);
  run_.state = "succeeded";
  EXPECT_THAT(type("more\r"), testing::StartsWith("/reply "));
}

TEST_F(DialogueTest, TwoAgentsAt120Columns) {
  move("change2", "running");
  log("change",
      "[ez] > run /bin/bash -lc 'go test ./...'\nok\n[ez]   done\nIt passes.\n"
      "[ez] > change [{\"path\":\"/workspace/a.go\"}]\nThe summary.\n[ez] verify: make test\n",
      120);
  log("change2", "[ez] > Read {\"file_path\":\"/workspace/README.md\"}\n", 120);
  EXPECT_EQ(screen(120), R"(
● change: Run go test ./...
  change: It passes.
● change: Edit a.go
◇ change: Check: make test
● change2: Read README.md
r7  do  running  1m05s  $0.12
● change    running    52s     codex
    Check: make test (12s)
● change2   running    52s     codex
    Working (12s)

all>
  Type to steer; Tab picks the agent; /cancel stops the run; Ctrl-C detaches
)");
}

TEST_F(DialogueTest, QuestionAt80Columns) {
  ask();
  EXPECT_EQ(screen(80), R"(
The author asks:
  Which rounding?
    1) half up (default)
    2) half to even
r7  do  running  1m05s  $0.12
◆ change    question   52s     codex

A number or your own answer (Enter takes the default)
>
  Ctrl-D decides later; /cancel stops the run; Ctrl-C detaches
)");
}

TEST_F(DialogueTest, AQuestionIsAnsweredOnce) {
  for (const auto& [typed, sent] :
       {std::pair{"\r", "half up"}, {"2\r", "half to even"}, {"down\n", "down"}}) {
    ask();
    EXPECT_EQ(type(typed), R"(/tasks/change/answer {"question":4,"text":")" + std::string(sent) + "\"}");
    EXPECT_EQ(type("\r"), "");
  }
}

TEST_F(DialogueTest, OnlyAYesApproves) {
  flag();
  EXPECT_EQ(type("\r"), "");
  EXPECT_THAT(type("u\r"), testing::StartsWith("Accept it?"));
  EXPECT_EQ(type("yes, but keep it\r"), R"(/tasks/change/retry {"comment":"yes, but keep it"})");
  flag();
  EXPECT_EQ(type("n\r"), "/tasks/change/reject {}");
  flag();
  EXPECT_EQ(type("Y\r"), "/tasks/change/approve {}");
  flag();
  EXPECT_EQ(type("\x04"), "");
  EXPECT_FALSE(dialogue_.is_new(*run_.find("change")));
  move("change", "paused");
  EXPECT_TRUE(dialogue_.is_new(*run_.find("change")));
}

TEST_F(DialogueTest, ATextKeepsItsAddress) {
  type("ye");
  move("change", "conflict");
  EXPECT_FALSE(dialogue_.can_ask());
  EXPECT_EQ(type("s\r"), R"(/tasks/change/tell {"text":"yes"})");
  flag();
  type("y");
  move("change", "merging");
  move("change", "conflict");
  EXPECT_EQ(type("\r"), "Not sent, change no longer waits for it: y");
}

TEST_F(DialogueTest, KeysBeforeTheFirstDrawingDecideNothing) {
  flag_unseen();
  EXPECT_EQ(type("\x04y"), "");
  EXPECT_FALSE(dialogue_.reveal_request());
  EXPECT_EQ(type("\r"), R"(/tasks/change/tell {"text":"y"})");
  EXPECT_TRUE(dialogue_.reveal_request());
  EXPECT_FALSE(dialogue_.reveal_request());
  EXPECT_EQ(type("y\r"), "/tasks/change/approve {}");
}

TEST_F(DialogueTest, MessagesGoToAllOrOne) {
  move("change2", "running");
  EXPECT_EQ(type("a\r"), R"(/tasks/change/tell {"text":"a"}/tasks/change2/tell {"text":"a"})");
  EXPECT_EQ(type("@change2 b\r"), R"(/tasks/change2/tell {"text":"b"})");
  EXPECT_EQ(type("@a.py c\t\r"), R"(/tasks/change/tell {"text":"@a.py c"})");
  EXPECT_EQ(type("/cancel\r"), "/cancel {}");
}

TEST_F(DialogueTest, APasteIsOneMessage) {
  EXPECT_EQ(type("\x1b[200~a\r"), "");
  EXPECT_EQ(type("\tb\x15\r\n\x1b[20"), "");
  EXPECT_EQ(type("1~c\rd"), "");
  EXPECT_EQ(type("\r"), R"(/tasks/change/tell {"text":"a\n\tb\nc\nd"})");
}

TEST_F(DialogueTest, TextIsEditedByCharacter) {
  EXPECT_EQ(type("old\x15größe 日本\x7f wrong\x17\x01\x1b[C\x1b[C\x1b[3~o\r"),
            R"(/tasks/change/tell {"text":"große 日"})");
  EXPECT_EQ(type("\x1b[A!\r"), R"(/tasks/change/tell {"text":"große 日 !"})");
}

}  // namespace
}  // namespace ez::cli
