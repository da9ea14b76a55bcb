// Only decisions: nothing here opens a connection or looks a name up.
#include "http/proxy.h"

#include <gtest/gtest.h>

namespace ez::http {
namespace {

TEST(Proxy, TheListTakesDomainsPortsAndNetworks) {
  const auto exempt = [](const std::string& host) {
    return is_exempt_from_proxy(*called_host("https://" + host + "/x"),
                                "Corp.example, *.lab.example,,one.example:8443 10.1.0.0/17,[fd00::1]:443,"
                                "fd01::/16,10.2.0.0/99,.");
  };
  for (const char* host : {"corp.example", "A.corp.example.", "a.lab.example", "one.example:8443",
                           "10.1.127.1", "[fd00::1]", "[fd01::7]:1"})
    EXPECT_TRUE(exempt(host)) << host;
  for (const char* host : {"notcorp.example", "corp.example.test", "corp.example@other.test", "one.example",
                           "10.1.128.1", "10.2.0.0", "[fd00::1]:1"})
    EXPECT_FALSE(exempt(host)) << host;
  EXPECT_TRUE(is_exempt_from_proxy({"any.example", "80"}, "one.example,*"));
}

TEST(Proxy, TheLoginIsKeptApartFromWhatIsShown) {
  const Proxy proxy = proxy_for("https://ez.example", "http://ada:p@ss/word@proxy.example:3128");
  EXPECT_EQ(proxy.url, "http://proxy.example:3128");
  EXPECT_EQ(proxy.login, "ada:p@ss/word");
  EXPECT_EQ(proxy_for("https://ez.example", "ada:x@proxy.example:1").url, "proxy.example:1");
}

}  // namespace
}  // namespace ez::http
