#include "cli/do_mentions.h"

#include <gtest/gtest.h>

#include <set>

namespace ez::cli {
namespace {

using MentionedPaths = std::vector<std::string>;

Mentions mentions_in(std::string_view sentence) {
  const std::set<std::string> files{"app", "example.org", "log.txt", "/tmp/Shot 1 (2).PNG", "/etc/hosts"};
  return find_mentions(sentence, [&](const std::string& path) { return files.contains(path); });
}

TEST(Mentions, EndBeforePunctuation) {
  for (const char* text :
       {"@log.txt", "See @log.txt.", "(@log.txt)", "at @log.txt:12, fix", "`@log.txt`", "看@log.txt。"})
    EXPECT_EQ(mentions_in(text).files, MentionedPaths{"log.txt"}) << text;
}

TEST(Mentions, TakeSpacesHoweverTheyAreWritten) {
  for (const char* text : {"like @/tmp/Shot 1 (2).PNG but red", "@\"/tmp/Shot 1 (2).PNG\"",
                           "see '/tmp/Shot 1 (2).PNG' ", R"(see /tmp/Shot\ 1\ \(2\).PNG)"})
    EXPECT_EQ(mentions_in(text).files, MentionedPaths{"/tmp/Shot 1 (2).PNG"}) << text;
}

TEST(Mentions, LeaveOtherUsesOfTheSignAlone) {
  for (const char* text :
       {"ada@example.org", "@app.route('/')", "@app.get('/')", "use @property", "@types/node@20.x",
        "@/components/Button", "a @ b", "@", "parse /etc/hosts", "log.txt"}) {
    EXPECT_EQ(mentions_in(text).files, MentionedPaths{}) << text;
    EXPECT_EQ(mentions_in(text).missing, MentionedPaths{}) << text;
  }
}

TEST(Mentions, NameWhatLooksLikeAMissingFile) {
  EXPECT_EQ(mentions_in("See @lgo.txt.").missing, MentionedPaths{"lgo.txt"});
}

}  // namespace
}  // namespace ez::cli
