#include "forge/settings.h"

#include <gtest/gtest.h>

namespace ez::forge {
namespace {

TEST(ForgeSettings, AnAddressChoosesItsOwnForgeOnly) {
  ForgeSettings forge;
  forge.url = "https://git.example.org";
  for (const char* address : {"https://git.example.org/org/app", "https://u:p@GIT.example.org/org/app.git/",
                              "git@git.example.org:org/app.git", "ssh://git@git.example.org:2222/org/app"}) {
    EXPECT_EQ(repository_on(forge, address), "org/app") << address;
  }
  for (const char* address : {"", ":org/app", "/srv/org/app", "https://git.example.org.example.net/org/app",
                              "https://git.example.org@example.net/org/app",
                              "https://git.example.org:8443/org/app", "https://git.example.org/../user",
                              "https://git.example.org/org/app?x", "https://git.example.org/a/b/c"}) {
    EXPECT_EQ(repository_on(forge, address), "") << address;
  }
  forge.type = ForgeType::kGitLab;
  EXPECT_EQ(repository_on(forge, "https://git.example.org/a/b/c"), "a/b/c");
}

}  // namespace
}  // namespace ez::forge
