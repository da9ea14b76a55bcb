#include "config/repository_source.h"

#include <gtest/gtest.h>

namespace ez::config {
namespace {

TEST(RepositorySource, SpellingsHaveOneIdentity) {
  for (const char* text : {"https://Forge.test/org/app", "https://forge.test:443/org/app.git/#v1:a/b"})
    EXPECT_EQ(parse_repository_source(text)->identity(), "https://forge.test:443/org/app");
  for (const char* text : {"git@forge.test:org/app.git", "ssh://git@forge.test/org/app"})
    EXPECT_EQ(parse_repository_source(text)->identity(), "ssh://forge.test:22/org/app");
  EXPECT_EQ(parse_repository_source("http://[::1]:8/a")->identity(), "http://[::1]:8/a");
  EXPECT_EQ(parse_repository_source("/srv/a@b:c#d")->location, "/srv/a@b:c#d");
}

TEST(RepositorySource, WhatGitCouldMisreadIsRefused) {
  for (const char* text : {"",
                           "app",
                           "ext::word",
                           "ftp://h/a",
                           "https://me:word@h/a",
                           "https://word@h/a",
                           "ssh://-o/a",
                           "-o@h:a",
                           "git@h:-a",
                           "https://h/a/../b",
                           "https://h/%2e%2e/b",
                           "https://h/a?b",
                           "https://h:0/a",
                           "https://h:99999/a",
                           "https:///a",
                           "https://h/a\n",
                           "https://h/a#-x",
                           "https://h/a#:../b",
                           "file://h/a",
                           "a@b#c:d"})
    EXPECT_FALSE(parse_repository_source(text).ok()) << text;
  EXPECT_EQ(parse_repository_source("https://me:hush@h/a").error().to_string().find("hush"),
            std::string::npos);
}

TEST(RepositorySource, WithinGoesByWholeParts) {
  const RepositorySource owner = *parse_repository_source("https://h/org/");
  EXPECT_TRUE(parse_repository_source("https://h/org/app")->is_within(owner));
  for (const char* text : {"https://h/org2/app", "http://h/org/app", "https://h:4430/org/app"})
    EXPECT_FALSE(parse_repository_source(text)->is_within(owner)) << text;
}

TEST(RepositorySource, SeveralKeepTheirCommas) {
  const auto sources = *parse_repository_sources("app=/srv/a, b, api=git@h:api#next:web/");
  ASSERT_EQ(sources.size(), 2U);
  EXPECT_EQ(sources[0].location, "/srv/a, b");
  EXPECT_EQ(sources[1].name + " " + sources[1].ref + " " + sources[1].folder, "api next web");
  EXPECT_NE(repository_folder("/d", "one", sources), repository_folder("/d", "two", sources));
}

}  // namespace
}  // namespace ez::config
