#include "cli/top_look.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>

#include "base/json.h"

namespace ez::cli {
namespace {

// Answers every request with one item, except those whose number is in `errors`.
class FailingApi final : public Api {
 public:
  Result<Value> get(const std::string&) override {
    const auto error = errors.find(requests++);
    if (error != errors.end()) return Error(error->second, "no answer");
    return parse_json(R"({"items":[{"id":"new"}]})");
  }
  Result<Value> post(const std::string& target, const Value&) override { return get(target); }
  Result<Value> remove(const std::string& target) override { return get(target); }
  Status put_file(const std::string&, const std::string&) override { return {}; }
  Status download(const std::string&, const Sink&) override { return {}; }
  Status stream(const std::string&, const std::string&,
                const std::function<bool(const ApiEvent&)>&) override {
    return {};
  }
  void cancel() override {}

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
  ASSERT_EQ(look_at(whole, "", {}, seen_before()).failure, "");
  ASSERT_GT(whole.requests, 1);
  for (const Code code : {Code::ServerUnreachable, Code::ShuttingDown}) {
    for (int at = 0; at < whole.requests; ++at) {
      SCOPED_TRACE(at);
      FailingApi api;
      api.errors = {{at, code}};
      if (at > 0) api.errors[0] = Code::PermissionDenied;
      const TopData data = look_at(api, "", {}, seen_before());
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
  const TopData data = look_at(api, "", {}, seen_before());
  EXPECT_TRUE(data.status.is_null());
  ASSERT_EQ(data.runs.size(), 1U);
  EXPECT_EQ(data.runs[0].string_or("id", ""), "new");
  EXPECT_THAT(data.failure, testing::HasSubstr("PERMISSION_DENIED"));
}

}  // namespace
}  // namespace ez::cli
