#include "config/network_list.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ez::config {
namespace {

using testing::HasSubstr;

NetworkList list(const std::vector<std::string>& entries) {
  auto parsed = NetworkList::parse(entries);
  EXPECT_TRUE(parsed.ok()) << parsed.error().message();
  return std::move(*parsed);
}

TEST(NetworkListTest, AnEcosystemIsItsHostsAndThoseThatItsToolsWant) {
  const NetworkList npm = list({"npm"});
  EXPECT_TRUE(npm.allows("registry.npmjs.org", 443));
  EXPECT_TRUE(npm.allows("nodejs.org", 443)) << "headers, for packages that are compiled";
  EXPECT_TRUE(npm.allows("release-assets.githubusercontent.com", 443)) << "prebuilt binaries";
  EXPECT_FALSE(npm.allows("pypi.org", 443));
  EXPECT_FALSE(npm.allows("registry.npmjs.org", 22));
}

TEST(NetworkListTest, EveryEntryOfEveryEcosystemCanStandInAList) {
  std::string_view before;
  for (const Ecosystem& one : ecosystems()) {
    EXPECT_LT(before, one.name);
    before = one.name;
    for (const std::string_view host : one.hosts) EXPECT_EQ(network_entry_problem(host), "") << host;
    for (const std::string_view other : one.with) EXPECT_EQ(network_entry_problem(other), "") << other;
  }
}

TEST(NetworkListTest, HostsAreComparedWholeAndInSmallLetters) {
  const NetworkList hosts = list({"Files.Example.ORG.", "*.cdn.example.net", "nexus:8081", "[fd00::1]:80"});
  EXPECT_TRUE(hosts.allows("files.example.org", 443));
  EXPECT_TRUE(hosts.allows("files.example.org", 80));
  EXPECT_FALSE(hosts.allows("evil-files.example.org", 443));
  EXPECT_FALSE(hosts.allows("files.example.org.evil.net", 443));
  EXPECT_TRUE(hosts.allows("a.b.cdn.example.net", 443));
  EXPECT_FALSE(hosts.allows("cdn.example.net", 443)) << "below it, not itself";
  EXPECT_FALSE(hosts.allows("evilcdn.example.net", 443));
  EXPECT_TRUE(hosts.allows("nexus", 8081));
  EXPECT_FALSE(hosts.allows("nexus", 443));
  EXPECT_TRUE(hosts.allows("fd00::1", 80));
  EXPECT_FALSE(NetworkList().allows("files.example.org", 443));
}

TEST(NetworkListTest, WhatCannotStandThereIsToldWithTheWayOut) {
  EXPECT_THAT(network_entry_problem("nmp"), HasSubstr("did you mean `npm`"));
  EXPECT_THAT(network_entry_problem("warehouse"), HasSubstr("`warehouse:443`"));
  EXPECT_THAT(network_entry_problem("https://files.example.org/a"), HasSubstr("`files.example.org`"));
  EXPECT_THAT(network_entry_problem("github.com/acme"), HasSubstr("`github.com`"));
  EXPECT_THAT(network_entry_problem("*"), HasSubstr("network: true"));
  EXPECT_THAT(network_entry_problem("*.org"), HasSubstr("too much"));
  EXPECT_THAT(network_entry_problem("a.*.org"), HasSubstr("only at the beginning"));
  EXPECT_THAT(network_entry_problem("::1"), HasSubstr("`[::1]`"));
  EXPECT_THAT(network_entry_problem("example.org:http"), HasSubstr("number"));
  EXPECT_THAT(network_entry_problem("example.org:70000"), HasSubstr("number"));
  EXPECT_THAT(network_entry_problem("bücher.example"), HasSubstr("xn--"));
  for (const char* wrong :
       {"", ".", "a..b", ".example.org", "a b.org", "user@example.org", "a\r\nb.org", "[]"})
    EXPECT_NE(network_entry_problem(wrong), "") << wrong;
  EXPECT_FALSE(NetworkList::parse({"npm", "nmp"}).ok());
  EXPECT_FALSE(NetworkList::parse(std::vector<std::string>(kMaxNetworkEntries + 1, "npm")).ok());
}

TEST(NetworkListTest, ARefusalCanNameWhatWouldAllowIt) {
  EXPECT_EQ(network_entry_for("registry.npmjs.org", 443), "npm");
  EXPECT_EQ(network_entry_for("files.example.org", 443), "files.example.org");
  EXPECT_EQ(network_entry_for("files.example.org", 8443), "files.example.org:8443");
  EXPECT_EQ(network_entry_for("nexus", 443), "nexus:443");
  EXPECT_EQ(network_entry_for("fd00::1", 443), "[fd00::1]");
  for (const auto& [host, port] : std::vector<std::pair<std::string, std::uint16_t>>{
           {"registry.npmjs.org", 443}, {"a.example.org", 8443}, {"nexus", 443}, {"fd00::1", 443}})
    EXPECT_TRUE(list({network_entry_for(host, port)}).allows(host, port)) << host;
}

}  // namespace
}  // namespace ez::config
