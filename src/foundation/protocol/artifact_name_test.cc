#include "protocol/artifact_name.h"

#include <gtest/gtest.h>

#include <vector>

namespace ez::protocol {
namespace {

TEST(ArtifactName, IsARelativePathOfPlainText) {
  using Names = std::vector<std::string>;
  for (const std::string& name :
       Names{"a", "a b/ü.txt", ".hidden", "..a", "a\\b", "\"q\"", std::string(1'024, 'a')})
    EXPECT_EQ(artifact_name_problem(name), "") << name;
  for (const std::string& name : Names{"", "/a", "a/", "a//b", "..", "a/../b", "./a", "a\tb", "a\nb", "a\x7f",
                                       "caf\xe9", std::string(1'025, 'a'), std::string("a\0b", 3)})
    EXPECT_NE(artifact_name_problem(name), "") << name;
}

}  // namespace
}  // namespace ez::protocol
