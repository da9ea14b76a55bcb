#include "git/mirror/linked_transfer.h"

#include <gtest/gtest.h>

namespace ez::agents {
namespace {

std::string submodule_address(const char* parent, const char* url) {
  const auto source = linked_address(*config::parse_repository_source(parent), url);
  return source.ok() ? source->location : "refused";
}

TEST(LinkedAddress, IsReadFromItsParent) {
  EXPECT_EQ(submodule_address("https://h/org/app.git#v1", "../lib.git"), "https://h/org/lib.git");
  EXPECT_EQ(submodule_address("git@h:org/app", "../../other/lib"), "git@h:other/lib");
  EXPECT_EQ(submodule_address("https://h:8/org/app", "git@h:org/lib"), "https://h:8/org/lib.git");
}

TEST(LinkedAddress, NeverLeadsFromAHostToAFolder) {
  for (const char* url : {"/srv/a", "file:///srv/a", "../../../../../../srv/a", "../../../../..//srv/a"})
    EXPECT_EQ(submodule_address("https://h/app", url), "refused") << url;
}

}  // namespace
}  // namespace ez::agents
