#include "protocol/task_result.h"

#include <gtest/gtest.h>

#include "protocol/task_reply.h"
#include "protocol/worker_calls.h"

namespace ez::protocol {
namespace {

const std::string kLease = R"("fence":41,"run":"r1","task":"build","attempt":1)";

std::string with(const std::string& more) { return "{" + kLease + "," + more + "}"; }

TEST(TaskResults, AreWrittenAsTheyAreRead) {
  const std::string texts[] = {
      with(R"("kind":"execute","outcome":"succeeded","output":{"warnings":0},)"
           R"("artifacts":[{"name":"a/report.md","sha256":")" +
           std::string(64, 'a') + R"(","size":812}],"branch":"b","commit":")" + std::string(40, 'c') +
           R"(","changed_files":3,"cost_microusd":7)"),
      with(R"("kind":"execute","outcome":"failed","error":{"code":"NO_INK","message":""},"final":true,)"
           R"("exit_code":-1,"artifacts":[],"remarks":[{"kind":"k","text":"t","files":["f"]}],)"
           R"("changed_files":0,"not_before":"2026-12-24T08:00:00.000Z","agent_rests":true,)"
           R"("findings":"a\nb","cost_microusd":0)"),
      with(R"("kind":"merge","outcome":"conflict","artifacts":[],"resolver":{"agent_type":"gpt",)"
           R"("tries":[{"error":{"code":"X","message":"y"}},{}]},"changed_files":0,"cost_microusd":0,)"
           R"("conflict":"both")")};
  for (const std::string& text : texts) {
    const auto result = parse_task_result(text);
    ASSERT_TRUE(result.ok()) << result.error().to_string();
    EXPECT_EQ(to_json(*result), text);
  }
}

TEST(TaskResults, TextsForPeopleAreCutAndOthersRefused) {
  std::string umlauts;
  for (int i = 0; i < 5'000; ++i) umlauts += "ü";
  const auto cut = parse_task_result(with(R"("outcome":"failed","error":{"code":"X","message":"a)" + umlauts +
                                          R"("},"findings":"a\u0000b")"));
  ASSERT_TRUE(cut.ok()) << cut.error().to_string();
  EXPECT_EQ(cut->error_message.size(), kMaxErrorBytes - 1);
  EXPECT_EQ(cut->findings, "a b");

  const std::pair<std::string, const char*> bad[] = {
      {R"({"run":"r1"})", "REQUEST_INVALID: fence: is missing"},
      {R"({"fence":1,"run":"12"})", "REQUEST_INVALID: run: must be the id of a run, such as r12"},
      {with(R"("kind":"merge")"), "REQUEST_INVALID: outcome: is missing"},
      {with(R"("outcome":"done")"), "outcome: must be succeeded, failed, cancelled or conflict"},
      {with(R"("outcome":"failed","exit_code":"1")"),
       "exit_code: must be an integer from -2147483648 to 2147483647"},
      {with(R"("outcome":"succeeded","output":")" + std::string(kMaxInlineOutputBytes, 'x') + "\""),
       "PAYLOAD_TOO_LARGE: output: it has 16386 bytes; at most 16384 are allowed"},
      {with(R"("outcome":"succeeded","commit":"HEAD")"), "commit: must be a git object name"},
      {with(R"("outcome":"succeeded","artifacts":[{"name":"../x"}])"), "artifacts[0].name: "},
      {with(R"("outcome":"succeeded","artifacts":[{"name":"x"}])"), "artifacts[0].sha256: is missing"},
      {with(R"("outcome":"failed","outcome":"failed")"), "the member \"outcome\" is there twice"}};
  for (const auto& [text, why] : bad) {
    const auto refused = parse_task_result(text);
    ASSERT_FALSE(refused.ok()) << text;
    EXPECT_NE(refused.error().to_string().find(why), std::string::npos) << refused.error().to_string();
  }
}

TEST(WorkerCalls, NameTheResultThatIsWrong) {
  const auto request =
      parse_work_request(R"({"agent":"a1","want":2,"results":[)" + with(R"("outcome":"succeeded")") + "," +
                         with(R"("outcome":"failed","error":{"code":7})") + "]}");
  ASSERT_FALSE(request.ok());
  EXPECT_EQ(request.error().message(), "results[1].error.code: must be a string, not int");
  EXPECT_EQ(parse_work_request(R"({"agent":"a1","want":1025})").error().message(),
            "want: must be an integer from 0 to 1024");
  EXPECT_EQ(parse_work_request("[]").error().message(), "the body must be an object");
}

TEST(WorkerCalls, AnItemThatIsNoneSpoilsNoOther) {
  const std::string text =
      R"({"accepted":[{"fence":1,"status":"duplicate"}],"tasks":[7,{"run":"r1"}],"cancel":[)"
      R"({"run":"r1","task":"b","attempt":1,"fence":2,"reason":"asked"}]})";
  const auto reply = parse_work_reply(text);
  ASSERT_TRUE(reply.ok()) << reply.error().to_string();
  EXPECT_EQ(reply->tasks, (std::vector<std::string>{"7", R"({"run":"r1"})"}));
  EXPECT_EQ(to_json(*reply), text);
}

TEST(TaskReplies, AreSignsOfLifeOrResults) {
  const auto alive = parse_task_reply(with(R"("kind":"progress","log":"half\n")"));
  ASSERT_TRUE(alive.ok()) << alive.error().to_string();
  EXPECT_TRUE(alive->progress);
  EXPECT_EQ(alive->log, "half\n");
  const auto large = parse_task_reply(
      with(R"("outcome":"succeeded","output":")" + std::string(kMaxInlineOutputBytes, 'x') + "\""));
  ASSERT_TRUE(large.ok() && large->refused);
  EXPECT_EQ(large->refused->code(), Code::PayloadTooLarge);
  EXPECT_EQ(parse_task_reply("{}").error().message(), "reply.fence: is missing");
}

}  // namespace
}  // namespace ez::protocol
