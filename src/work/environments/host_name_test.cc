#include "environments/host_name.h"

#include <gtest/gtest.h>

namespace ez::environments {
namespace {

TEST(HostName, TellsWhatCannotBePublic) {
  for (const char* name : {"wiki", "wiki.", "Git.CORP", "db.shop.svc.cluster.local"})
    EXPECT_EQ(internal_kind_of_name(name), "private") << name;
  for (const char* name : {"example.org", "internal.example.org.", "metadata.example.org"})
    EXPECT_EQ(internal_kind_of_name(name), "") << name;
  EXPECT_EQ(internal_kind_of_name("a.localhost"), "loopback");
  EXPECT_EQ(internal_kind_of_name("Metadata."), "metadata");
}

}  // namespace
}  // namespace ez::environments
