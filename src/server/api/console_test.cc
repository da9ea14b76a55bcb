#include "api/console.h"

#include <gmock/gmock.h>

#include "http/testing.h"

namespace ez::api {
namespace {

using ::testing::HasSubstr;

class ConsoleTest : public ::testing::Test {
 protected:
  ConsoleTest() {
    add_console_routes(server_.router);
    server_.start();
  }
  http::testing::RawAnswer get(const std::string& target, const std::string& headers = "") {
    http::testing::RawClient client = server_.connect();
    EXPECT_TRUE(client.send("GET " + target + " HTTP/1.1\r\nHost: localhost\r\n" + headers + "\r\n"));
    auto answer = client.receive();
    return answer ? std::move(*answer) : http::testing::RawAnswer{};
  }

  http::testing::TestServer server_;
};

TEST_F(ConsoleTest, EveryViewIsThePageAndMayDoNothingElse) {
  const http::testing::RawAnswer home = get("/");
  EXPECT_EQ(home.status, 200);
  EXPECT_THAT(home.body, HasSubstr("<noscript>"));
  EXPECT_THAT(home.body, HasSubstr("/console/console.js"));
  const std::string policy = home.header("Content-Security-Policy");
  for (const char* part :
       {"default-src 'none'", "script-src 'self'", "style-src 'self'", "connect-src 'self'",
        "frame-ancestors 'none'", "base-uri 'none'", "form-action 'none'"}) {
    EXPECT_THAT(policy, HasSubstr(part));
  }
  EXPECT_THAT(policy, ::testing::Not(HasSubstr("unsafe")));
  EXPECT_EQ(home.header("Referrer-Policy"), "no-referrer");
  EXPECT_EQ(home.header("X-Frame-Options"), "DENY");
  for (const char* view :
       {"/runs", "/runs/r7", "/runs/r7/changes", "/runs/r7/tasks/build.3", "/start/nightly"})
    EXPECT_EQ(get(view).body, home.body) << view;
  EXPECT_EQ(get("/run").status, 404) << "a mistyped address of the API is no page";
}

TEST_F(ConsoleTest, WhatIsKnownIsNotSentAgain) {
  const http::testing::RawAnswer script = get("/console/console.js");
  EXPECT_EQ(script.status, 200);
  EXPECT_EQ(script.header("Content-Type"), "text/javascript; charset=utf-8");
  const http::testing::RawAnswer packed = get("/console/console.js", "Accept-Encoding: br, gzip\r\n");
  EXPECT_EQ(packed.header("Content-Encoding"), "gzip");
  EXPECT_LT(packed.body.size() * 2, script.body.size());
  const http::testing::RawAnswer known =
      get("/console/console.js", "If-None-Match: " + script.header("ETag") + "\r\n");
  EXPECT_EQ(known.status, 304);
  EXPECT_TRUE(known.body.empty());
}

}  // namespace
}  // namespace ez::api
