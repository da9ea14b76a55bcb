#include "environments/key.h"

#include <gtest/gtest.h>

#include <set>

namespace ez::environments {
namespace {

TEST(KeyTest, EachPartCountsAndOrderDoesNot) {
  const KeyParts parts{"base", "npm ci", "", {{"A", "1"}, {"B", "2"}}, {{"x", "id1"}, {"y", "id2"}}};
  KeyParts turned = parts;
  std::swap(turned.variables[0], turned.variables[1]);
  std::swap(turned.files[0], turned.files[1]);
  EXPECT_EQ(environment_key(parts), environment_key(turned));
  std::set<std::string> keys{environment_key(parts)};
  KeyParts other = parts;
  other.base = "other";
  keys.insert(environment_key(other));
  other = parts;
  other.setup = "npm install";
  keys.insert(environment_key(other));
  other = parts;
  other.services = "redis";
  keys.insert(environment_key(other));
  other = parts;
  other.variables[0].second = "3";
  keys.insert(environment_key(other));
  other = parts;
  other.files[0].second = "id3";
  keys.insert(environment_key(other));
  other = parts;  // the same letters, parted elsewhere
  other.base = "bas";
  other.setup = "enpm ci";
  keys.insert(environment_key(other));
  EXPECT_EQ(keys.size(), 7U);
}

TEST(KeyTest, AMachineStaysTheSameAndItsShownFoldersCount) {
  EXPECT_EQ(machine_base({"/opt/node"}), machine_base({"/opt/node"}));
  EXPECT_NE(machine_base({"/opt/node"}), machine_base({}));
}

}  // namespace
}  // namespace ez::environments
