#include "orchestration/file/scenarios.h"

#include <gtest/gtest.h>

namespace ez::orchestration {
namespace {

TEST(Scenarios, AreOneLineHoweverTheyWereSaved) {
  EXPECT_EQ(plain_scenario("  A visitor\r\n\tsigns\u2028up.\n"), "A visitor signs up.");
}

TEST(Scenarios, NamesAreSafeAndDifferByTheirHash) {
  for (const char* text : {"../../etc/passwd", "$(reboot); `x`", "Ünïcode 名前", "名前", "-rf",
                           "averyveryveryveryveryveryveryveryveryverylongword and more"}) {
    const std::string name = script_name(text);
    EXPECT_EQ(name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-"), std::string::npos) << name;
    EXPECT_NE(name[0], '-');
    EXPECT_NE(name, script_name(std::string(text) + "!"));
  }
  EXPECT_TRUE(script_name("A visitor signs up and sees an empty board.")
                  .starts_with("a-visitor-signs-up-and-sees-an-empty-"));
}

TEST(Scenarios, AreReadBackFromACheckThatAPersonHasEdited) {
  const std::vector<std::string> two = {"One.", "Two; `three`."};
  EXPECT_EQ(scenarios_of_check(check_of_scenarios(two)), two);
  EXPECT_EQ(scenarios_of_check(check_of_scenarios({"One."}) + "# Scenario:  Two; `three`.\r\n"), two);
  EXPECT_TRUE(scenarios_of_check("# Scenario: One.\nmake test\n").empty());
  EXPECT_TRUE(scenarios_of_check("# Scenario: One.\nez-accept a.js && make test\n").empty());
}

TEST(Scenarios, AnAttemptGetsTheTasksOwnCheckBack) {
  for (const std::string& verify : {std::string("npm test"), with_replay("a\n", {"Inner."})})
    EXPECT_EQ(without_replay(with_replay(verify, {"One."})), verify);
  EXPECT_EQ(without_replay(with_replay("", {"One."})), kNoOwnCheck);
  EXPECT_EQ(without_replay("npm test"), "npm test");
}

}  // namespace
}  // namespace ez::orchestration
