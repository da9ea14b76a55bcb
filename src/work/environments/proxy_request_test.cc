#include "environments/proxy_request.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ez::environments {
namespace {

using testing::HasSubstr;
using testing::Not;

TEST(ProxyRequestTest, ATunnelNamesHostAndPort) {
  const auto read =
      parse_proxy_request("CONNECT Registry.NPMJS.org.:443 HTTP/1.1\r\nUser-Agent: npm\r\n\r\n");
  ASSERT_TRUE(read.ok()) << read.error().message();
  EXPECT_TRUE(read->tunnel);
  EXPECT_EQ(read->host, "registry.npmjs.org");
  EXPECT_EQ(read->port, 443);
  EXPECT_EQ(read->for_proxy("Basic eDp5"),
            "CONNECT registry.npmjs.org:443 HTTP/1.1\r\nHost: registry.npmjs.org:443\r\n"
            "Proxy-Authorization: Basic eDp5\r\n\r\n");
  const auto six = parse_proxy_request("CONNECT [2606:4700::1]:443 HTTP/1.1\r\n\r\n");
  ASSERT_TRUE(six.ok());
  EXPECT_EQ(six->host, "2606:4700::1");
  EXPECT_EQ(six->authority(), "[2606:4700::1]:443");
}

TEST(ProxyRequestTest, ARequestGoesOnWithTheHostOfItsAddressAlone) {
  const auto read = parse_proxy_request(
      "POST http://deb.example.org/a?b=c#d HTTP/1.1\r\nHost: other.example.net\r\nAccept: */*\r\n"
      "Proxy-Authorization: Basic eA==\r\nConnection: keep-alive, X-Hop\r\nX-Hop: 1\r\nContent-Length: "
      "5\r\n\r\n");
  ASSERT_TRUE(read.ok()) << read.error().message();
  EXPECT_EQ(read->body_bytes, 5u);
  EXPECT_EQ(read->for_server(),
            "POST /a?b=c HTTP/1.1\r\nHost: deb.example.org\r\nAccept: */*\r\nContent-Length: 5\r\n"
            "Connection: close\r\n\r\n");
  EXPECT_THAT(read->for_proxy(""), HasSubstr("POST http://deb.example.org:80/a?b=c HTTP/1.1\r\n"));
  const auto bare = parse_proxy_request("GET http://mirror.example.org:8080 HTTP/1.0\r\n\r\n");
  ASSERT_TRUE(bare.ok());
  EXPECT_THAT(bare->for_server(), HasSubstr("GET / HTTP/1.1\r\nHost: mirror.example.org:8080\r\n"));
}

TEST(ProxyRequestTest, WhatIsNoRequestToAProxyIsToldSo) {
  const auto says = [](const std::string& head) {
    const auto read = parse_proxy_request(head + "\r\n\r\n");
    return read.ok() ? "read: " + read->authority() : read.error().message();
  };
  EXPECT_THAT(says("GET / HTTP/1.1"), HasSubstr("HTTP_PROXY"));
  EXPECT_THAT(says("GET https://a.example.org/ HTTP/1.1"), HasSubstr("CONNECT"));
  EXPECT_THAT(says("POST http://a.example.org/ HTTP/1.1\r\nTransfer-Encoding: chunked"),
              HasSubstr("https://"));
  for (const char* head :
       {"", "GET", "CONNECT a.example.org HTTP/1.1", "CONNECT a.example.org:0 HTTP/1.1",
        "CONNECT a.example.org:99999 HTTP/1.1", "CONNECT user@a.example.org:443 HTTP/1.1",
        "CONNECT a b:443 HTTP/1.1", "GET http://user:pw@a.example.org/ HTTP/1.1", "GET http:///x HTTP/1.1",
        "GET http://a.example.org/ HTTP/2", "GET http://a.example.org/ HTTP/1.1\r\nno colon",
        "GET http://a.example.org/ HTTP/1.1\r\nA: b\nHost: c",
        "GET http://a.example.org/ HTTP/1.1\r\n folded: b",
        "GET http://a.example.org/ HTTP/1.1\r\nContent-Length: 1\r\nContent-Length: 2",
        "GET http://a.example.org/ HTTP/1.1\r\nContent-Length: -1"})
    EXPECT_THAT(says(head), Not(HasSubstr("read: "))) << head;
}

TEST(ProxyRequestTest, TheAddressOfAProxyMayHoldCredentials) {
  const auto read = parse_proxy_address("http://anna:s%40cret@proxy.example.org:8080/");
  ASSERT_TRUE(read.ok()) << read.error().message();
  EXPECT_EQ(read->host, "proxy.example.org");
  EXPECT_EQ(read->port, 8080);
  EXPECT_EQ(read->authorization, "Basic YW5uYTpzQGNyZXQ=");
  EXPECT_EQ(parse_proxy_address("proxy.example.org")->port, 3128);
  for (const char* wrong : {"https://proxy.example.org", "socks5://proxy.example.org", "http://",
                            "http://a:b:c", "http://anna:sec%ret@proxy.example.org"}) {
    const auto refused = parse_proxy_address(wrong);
    ASSERT_FALSE(refused.ok()) << wrong;
    EXPECT_THAT(refused.error().to_string(), Not(HasSubstr("sec%ret")));
  }
}

}  // namespace
}  // namespace ez::environments
