#include "project/starter.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ez::project {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Key;

constexpr const char* kTwoParts =
    "stack: Plain\noptional:\n  pay: {paths: [pay/], needs: [teams]}\n  teams: {paths: [teams, t.txt]}\n";

Result<Starter> starter_with(const std::string& settings, const std::string& app) {
  StarterFiles files{{std::string(kStarterFile), {"100644", settings}}, {"app", {"100755", app}}};
  for (const char* path : {"pay/a", "teams/b", "teams.md", "t.txt"}) files[path] = {"100644", ""};
  return read_starter("plain", std::move(files));
}

TEST(Starter, PartsGoWithTheirPathsAndBlocks) {
  const auto starter = starter_with(kTwoParts,
                                    "a\r\n<!-- starter:begin teams-->\r\nb\r\n# starter:begin pay\r\nc\r\n"
                                    "# starter:end pay\r\n{/* starter:end teams */}\r\nd");
  ASSERT_TRUE(starter.ok());
  EXPECT_EQ(starter->without({})->at("app"), (StarterFile{"100755", "a\r\nb\r\nc\r\nd"}));
  EXPECT_EQ(starter->without({"pay"})->at("app").text, "a\r\nb\r\nd");
  EXPECT_EQ(starter->without({"pay", "teams"})->at("app").text, "a\r\nd");
  EXPECT_THAT(*starter->without({"pay", "teams"}), ElementsAre(Key("app"), Key("teams.md")));
  EXPECT_THAT(starter->without({"teams"}).error().message(), HasSubstr("pay needs teams"));
  EXPECT_THAT(starter->without({"mail"}).error().message(), HasSubstr("no optional part mail"));
}

TEST(Starter, MistakesAreNamed) {
  const auto mistake = [](const std::string& settings, const std::string& app) {
    const auto starter = starter_with(settings, app);
    return starter.ok() ? "" : starter.error().message();
  };
  EXPECT_EQ(mistake("\xEF\xBB\xBFstack: Plain\r\n", ""), "");
  EXPECT_THAT(mistake("[", ""), HasSubstr("`stack`"));
  EXPECT_THAT(mistake("stack: a\ntest_file: pytest\n", ""), HasSubstr("{file}"));
  EXPECT_THAT(mistake(kTwoParts, "starter:begin mail\n"), HasSubstr("unknown part mail"));
  EXPECT_THAT(mistake(kTwoParts, "starter:begin pay\n"), HasSubstr("does not end its part pay"));
  EXPECT_THAT(mistake(kTwoParts, "starter:begin pay\nstarter:end teams\n"), HasSubstr("not open: teams"));
}

}  // namespace
}  // namespace ez::project
