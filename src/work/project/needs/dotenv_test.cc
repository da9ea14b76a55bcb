#include "project/needs/dotenv.h"

#include <gtest/gtest.h>

namespace ez::project {
namespace {

std::string dotenv_as_parsed(std::string_view text) {
  const DotenvFile file = parse_dotenv(text);
  std::string out;
  for (const DotenvEntry& entry : file.entries) out += entry.name + "<" + entry.value + ">";
  for (const std::size_t line : file.other_lines) out += " " + std::to_string(line);
  return out;
}

TEST(Dotenv, ReadsEachFormOfASetting) {
  EXPECT_EQ(dotenv_as_parsed("export A = 1 # one\r\n# B=2\n\na.b=x#y\nC: d\nE=\nA= # none"),
            "A<1>a.b<x#y>C<d>E<>A<>");
  EXPECT_EQ(dotenv_as_parsed("A=\"1\nB=\\\"2\\\"\n\" # c\nC='3\n4'\nD=`5`\nwords"),
            "A<1\nB=\\\"2\\\"\n>C<3\n4>D<5> 7");
}

TEST(Dotenv, TheLinesOfAKeyWithoutClosingQuoteAreNoSettings) {
  EXPECT_EQ(dotenv_as_parsed("A=\"begin\nTWFkZQ\nVXA=\nB=1"), "A<\"begin>B<1> 2 3");
  EXPECT_EQ(dotenv_as_parsed("A=begin\nVXA=\n--- end ---\nB=1\nVQ=="), "A<begin>B<1> 2 3 5");
}

}  // namespace
}  // namespace ez::project
