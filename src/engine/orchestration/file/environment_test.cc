#include "orchestration/file/environment.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "orchestration/file/services.h"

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
  EXPECT_EQ(port_of_service(parsed->services[0]), 5432);
  EXPECT_EQ(port_of_service(parsed->services[1]), 6379);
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
      {"services: {db: {kind: oracle}}\n", "services.db.kind"},
      {"services: {postgres: {user: \"a'b\"}}\n", "services.postgres.user"},
      {"services: {redis: {hosts: [a b]}}\n", "services.redis.hosts"},
      {"services: {redis: {databases: [a]}}\n", "only for postgres and mysql"},
      {"services: {redis: {run: x, port: 7000}}\n", "cannot be used with"},
      {"services: {redis: {}, cache: {kind: redis}}\n", "has the port of cache"},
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
