#include "protocol/work_item.h"

#include <gtest/gtest.h>

namespace ez::protocol {
namespace {

TEST(WorkItems, OlderWorkersDoNotSeeTheEnvironmentOfAJob) {
  WorkItem item = *parse_work_item(R"({"run":"r1","task":"t","attempt":1,"fence":1})");
  item.environment = Value::Map{{"from", "repository"}, {"parts", "none"}};
  EXPECT_EQ(to_json(item).find("environment"), std::string::npos);
  EXPECT_EQ(parse_work_item(to_json(item))->environment, item.environment);
  item.environment.set("image", "debian");
  EXPECT_NE(to_json(item).find("environment"), std::string::npos);
}

TEST(WorkItems, ReadBackAndRefuseWhatIsWrong) {
  const std::string good =
      R"({"run":"r12","task":"convert.3","attempt":2,"fence":99,"kind":"execute","namespace":"default",
    "workflow":"w","workflow_version":3,"lease":{"heartbeat_ms":30000,"start_to_close_ms":60000},
    "agent":{"type":"exec"},
    "run_command":"make","env":{"A":"b"},"verify":"make test","inputs":{"x":[1,2.5,null]},
    "item":"i","index":3,
    "dependencies":{"a":{"state":"succeeded","output":1,"artifacts":[]}},
    "workspace":{"mode":"write","repository":"/r","base":"main","run_branch":"b","branch":"c"},
    "artifacts":["*.md"],
    "sandbox":{"network":true,"shared_ports":false,"memory_mb":1,"processes":2,"output_mb":3,
    "disk_mb":4,"cpu_s":5},
    "files":[],"reply_topic":"done","of a newer server":[{}]})";
  const auto item = parse_work_item(good);
  ASSERT_TRUE(item.ok()) << item.error().to_string();
  EXPECT_EQ(item->sandbox, (SandboxLimits{true, false, 1, 2, 3, 4, 5}));
  const std::string written =
      R"({"run":"r12","task":"convert.3","attempt":2,"fence":99,"kind":"execute","namespace":"default",)"
      R"("workflow":"w","workflow_version":3,"lease":{"heartbeat_ms":30000,"start_to_close_ms":60000},)"
      R"("agent":{"type":"exec"},"workspace":{"mode":"write","repository":"/r","base":"main",)"
      R"("run_branch":"b","branch":"c","run_head":"","run_created_ms":0},"sandbox":{"network":true,)"
      R"("memory_mb":1,"processes":2,"output_mb":3,"disk_mb":4,"cpu_s":5},"verify":"make test",)"
      R"("run_command":"make","prompt":null,"env":{"A":"b"},"inputs":{"x":[1,2.5,null]},"item":"i",)"
      R"("index":3,"dependencies":{"a":{"state":"succeeded","output":1,"artifacts":[]}},)"
      R"("artifacts":["*.md"],"files":[],"reply_topic":"done"})";
  EXPECT_EQ(to_json(*item), written);
  EXPECT_EQ(to_json(*parse_work_item(written)), written);
  const std::pair<const char*, const char*> bad[] = {
      {R"([])", "object"},
      {R"({"run":"12","task":"t","attempt":1,"fence":1})", "run"},
      {R"({"run":"r1","task":"../t","attempt":1,"fence":1})", "task"},
      {R"({"run":"r1","task":"t","attempt":0,"fence":1})", "attempt"},
      {R"({"run":"r1","task":"t","attempt":1,"fence":-1})", "fence"},
      {R"({"run":"r1","task":"t","attempt":1,"fence":1,"kind":"other"})", "kind"},
      {R"({"run":"r1","task":"t","attempt":1,"fence":1,"kind":"merge"})", "merge"},
      {R"({"run":"r1","task":"t","attempt":1,"fence":1,"sandbox":{"memory_mb":"2"}})", "sandbox.memory_mb"},
      {R"({"run":"r1","task":"t","attempt":1,"fence":1,"artifacts":["../x"]})", "artifacts[0]"},
      {R"({"run":"r1","task":"t","attempt":1,"fence":1,"files":[{"path":"/x","sha256":"00"}]})",
       "files[0].path"},
      {R"({"run":"r1","task":"t","attempt":1,"fence":1,"workspace":{"mode":"all"}})", "workspace.mode"}};
  for (const auto& [text, where] : bad) {
    const auto refused = parse_work_item(text);
    ASSERT_FALSE(refused.ok()) << text;
    EXPECT_EQ(refused.error().code(), Code::RequestInvalid);
    EXPECT_NE(refused.error().message().find(where), std::string::npos) << refused.error().message();
  }
  for (const char* path : {"", "/a", "a/", "a//b", "..", "a/../b", ".", "a/."})
    EXPECT_FALSE(is_safe_path(path)) << path;
  for (const char* path : {"a", "a/b", "..a", ".git/x"}) EXPECT_TRUE(is_safe_path(path)) << path;
}

}  // namespace
}  // namespace ez::protocol
