#include "cli/top_look.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <sstream>

#include "base/json.h"
#include "cli/command_line.h"
#include "cli/testing.h"

namespace ez::cli {
namespace {

// Answers every request with one item, except those whose number is in `errors`.
class FailingApi final : public FakeApi {
 public:
  Result<Value> get(const std::string&) override {
    const auto error = errors.find(requests++);
    if (error != errors.end()) return Error(error->second, "no answer");
    return parse_json(R"({"items":[{"id":"new"}]})");
  }

  std::map<int, Code> errors;
  int requests = 0;
};

TopData seen_before() {
  TopData data;
  data.at_ms = 7;
  data.runs.emplace_back(Value::Map{{"id", Value("old")}});
  return data;
}

TEST(TopLook, KeepsWhatItSawWheneverTheServerGoesAway) {
  FailingApi whole;
  ASSERT_EQ(look_again(whole, "", {}, seen_before()).failure, "");
  ASSERT_GT(whole.requests, 1);
  for (const Code code : {Code::ServerUnreachable, Code::ShuttingDown}) {
    for (int at = 0; at < whole.requests; ++at) {
      SCOPED_TRACE(at);
      FailingApi api;
      api.errors = {{at, code}};
      if (at > 0) api.errors[0] = Code::PermissionDenied;
      const TopData data = look_again(api, "", {}, seen_before());
      ASSERT_EQ(data.runs.size(), 1U);
      EXPECT_EQ(data.runs[0].string_or("id", ""), "old");
      EXPECT_EQ(data.at_ms, 7);
      EXPECT_EQ(data.failure, Error(code, "no answer").to_string());
      EXPECT_EQ(api.requests, at + 1);
    }
  }
}

TEST(TopLook, ShowsTheRestWhenOneRequestIsRefused) {
  FailingApi api;
  api.errors = {{0, Code::PermissionDenied}};
  const TopData data = look_again(api, "", {}, seen_before());
  EXPECT_TRUE(data.status.is_null());
  ASSERT_EQ(data.runs.size(), 1U);
  EXPECT_EQ(data.runs[0].string_or("id", ""), "new");
  EXPECT_THAT(data.failure, testing::HasSubstr("PERMISSION_DENIED"));
}

struct TopPrinted {
  int status;
  std::string out, err;
};

TopPrinted top_with(const std::string& flag, const std::map<int, Code>& errors) {
  Ports ports;
  ports.connect = [&errors](const config::Endpoint&) -> Result<std::unique_ptr<Api>> {
    auto api = std::make_unique<FailingApi>();
    api->errors = errors;
    return std::unique_ptr<Api>(std::move(api));
  };
  std::ostringstream out, err;
  const int status = run_command_line({"top", flag, "--server", "http://127.0.0.1:1"}, ports, out, err);
  return {status, out.str(), err.str()};
}

TEST(TopLook, ASnapshotFailsWheneverTheServerGoesAway) {
  FailingApi whole;
  ASSERT_TRUE(look_at(whole, "", {}, {}).ok());
  for (int at = 0; at <= whole.requests; ++at) {  // the command asks for the status first
    SCOPED_TRACE(at);
    for (const char* flag : {"--once", "--json"}) {
      const TopPrinted printed = top_with(flag, {{at, Code::ServerUnreachable}});
      EXPECT_EQ(printed.status, 4);
      EXPECT_THAT(printed.out + printed.err, testing::HasSubstr("SERVER_UNREACHABLE"));
      EXPECT_THAT(printed.out, testing::Not(testing::HasSubstr("runs")));
    }
  }
}

TEST(TopLook, ASnapshotSaysThatAPartWasRefused) {
  EXPECT_EQ(top_with("--json", {}).err, "");
  const TopPrinted printed = top_with("--json", {{3, Code::PermissionDenied}});
  EXPECT_EQ(printed.status, 0);
  EXPECT_THAT(printed.out, testing::HasSubstr(R"("runs":[{"id":"new"}])"));
  EXPECT_THAT(printed.err, testing::HasSubstr("The snapshot is incomplete: PERMISSION_DENIED"));
}

}  // namespace
}  // namespace ez::cli
