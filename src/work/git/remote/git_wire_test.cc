#include "git/remote/git_wire.h"

#include <gtest/gtest.h>

namespace ez::agents {
namespace {

TEST(GitWire, APackIsFoundWhereverTheAnswerIsCut) {
  const std::string whole = "0011shallow-info\n0001000dpackfile\n0007\001PA0006\002.0005\0010007\001CK0000";
  for (std::size_t cut = 0; cut <= whole.size(); ++cut) {
    FetchAnswer answer;
    const std::string first = *answer.take(whole.substr(0, cut));
    EXPECT_EQ(first + *answer.take(whole.substr(cut)), "PACK");
  }
  EXPECT_FALSE(FetchAnswer().take("000dpackfile\n0007\003no").ok());
  EXPECT_FALSE(FetchAnswer().take(std::string(70'000, '<')).ok());
}

TEST(GitWire, AnErrorOfEitherFormIsReadBeforeAndInThePack) {
  for (const std::string before : {"", "000dpackfile\n"}) {
    for (const char* error : {"0007\003no", "000aERR no"})
      EXPECT_EQ(FetchAnswer().take(before + error).error().message(), "the server's git says: no");
  }
}

TEST(GitWire, OnlyWholeCommandsThatSetReferencesAreRead) {
  const std::string one(40, '1'), two(40, '2');
  const std::vector<RefUpdate> updates{{"refs/heads/a", "", one}, {"refs/heads/b", one, two}};
  const std::string bytes = push_commands(updates);
  EXPECT_EQ(*read_push_commands(bytes + "PACK"), updates);
  for (std::size_t cut = 0; cut < bytes.size(); ++cut)
    EXPECT_FALSE(read_push_commands(bytes.substr(0, cut)).ok());
  EXPECT_FALSE(read_push_commands(push_commands({{"refs/heads/a", one, std::string(40, '0')}})).ok());
}

TEST(GitWire, OnlyAWholeReportWithoutRefusalCounts) {
  EXPECT_TRUE(read_push_report("000eunpack ok\n0009ok a\n0000").ok());
  for (const char* report :
       {"", "0000", "000eunpack ok\n0009ok a\n", "000eunpack ok\n0009ng a\n0009ok b\n0000"})
    EXPECT_FALSE(read_push_report(report).ok()) << report;
}

}  // namespace
}  // namespace ez::agents
