#include "orchestration/file/environment.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ez::orchestration {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Pair;

TEST(EnvironmentTest, AFileSaysWhatAWorkspaceNeeds) {
  const auto parsed = parse_environment_file(
      "setup: |\n  npm ci\n  make deps\nkey: [package-lock.json]\nnetwork: [npm]\nenv: {CI: true, LEVEL: "
      "3}\n");
  ASSERT_TRUE(parsed.ok()) << parsed.error().to_string();
  EXPECT_FALSE(parsed->none);
  EXPECT_EQ(parsed->setup, "npm ci\nmake deps\n");
  EXPECT_THAT(parsed->key, ElementsAre("package-lock.json"));
  EXPECT_THAT(parsed->network, ElementsAre("npm"));
  EXPECT_THAT(parsed->env, ElementsAre(Pair("CI", "true"), Pair("LEVEL", "3")));
  EXPECT_TRUE(parse_environment_file("none\n")->none);
}

TEST(EnvironmentTest, KnownServicesNeedNoMoreThanTheirName) {
  const auto parsed = parse_environment_file("services: {postgres: {setup: createdb app}, redis: }\n");
  ASSERT_TRUE(parsed.ok()) << parsed.error().to_string();
  ASSERT_EQ(parsed->services.size(), 2U);
  EXPECT_EQ(parsed->services[0].setup, "createdb app");
  EXPECT_THAT(parsed->services[0].run, HasSubstr("initdb"));
  EXPECT_THAT(parsed->services[1].ready, HasSubstr("redis-cli"));
}

TEST(EnvironmentTest, MistakesAreNamed) {
  const std::pair<const char*, const char*> mistakes[] = {
      {"setups: npm ci\n", "environment.setups"},
      {"[npm ci]\n", "has to be a map"},
      {"key: [../outside]\n", "../outside is no path"},
      {"key: [/etc/passwd]\n", "no path below"},
      {"env: {A-B: x}\n", "environment.env.A-B"},
      {"env: {A: [x]}\n", "environment.env.A"},
      {"services: {search: {}}\n", "environment.services.search needs a `run`"},
      {"services: {redis: {port: 1}}\n", "environment.services.redis.port"},
      {"setup: [\n", ".ez/environment.yaml:"},
  };
  for (const auto& [text, says] : mistakes) {
    const auto parsed = parse_environment_file(text);
    ASSERT_FALSE(parsed.ok()) << text;
    EXPECT_THAT(parsed.error().message(), HasSubstr(says)) << text;
  }
}

}  // namespace
}  // namespace ez::orchestration
