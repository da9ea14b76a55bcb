#include "environments/registry_lists.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ez::environments {
namespace {

TEST(RegistryLists, OnlyDownloadsCount) {
  const std::string list = "https://r.test/simple/words/";
  EXPECT_THAT(
      downloads_in_list(list, "text/html", R"(<a data-x=">=3" href="../../f/w.whl?a&amp;b#sha256=1">)"),
      testing::ElementsAre("https://r.test/f/w.whl?a&b"));
  EXPECT_THAT(
      downloads_in_list(list, "application/vnd.pypi.simple.v1+json", R"({"files": [{"url": "\/f\/w.whl"}]})"),
      testing::ElementsAre("https://r.test/f/w.whl"));
  EXPECT_THAT(downloads_in_list(list, "application/json", R"({"repository": {"url": "/source.zip"},
                  "readme": "<a href='/a.zip'> {\"tarball\": \"/b.zip\"}", "dist": {"tarball": "/w.tgz"}})"),
              testing::ElementsAre("https://r.test/w.tgz"));
}

TEST(RegistryLists, AFileLeadsToTheListOfItsPackage) {
  for (const auto& [path, list] : {std::pair("/p/7/npm/@shop/words/-/@shop/words-1.0.0.tgz", "@shop%2fwords"),
                                   {"/download/%40shop/words/1.0.0/abc", "@shop%2fwords"},
                                   {"/p/words/-/words-1.0.0.tgz", "words"},
                                   {"/+f/1/Shop_Words-1.0-py3-none-any.whl.metadata", "shop-words/"},
                                   {"/f/shop-2words-1.0.tar.gz?x", "shop-2words/"},
                                   {"/crates/words/1.0.0/download", "config.json"}})
    EXPECT_THAT(lists_that_may_name(path), testing::Contains(list)) << path;
  EXPECT_TRUE(lists_that_may_name("/projects/9/repository/archive.zip").empty());
}

TEST(RegistryLists, CargosMarkersStandForOneCrate) {
  EXPECT_THAT(downloads_in_list("https://r.test/i/config.json", "", R"({"dl": "https://r.test/c"})"),
              testing::ElementsAre("https://r.test/c/{crate}/{version}/download"));
  EXPECT_TRUE(fits_markers("/c/{prefix}/{crate}-{version}/{sha256-checksum}", "/c/wo/rd/words-1.0.0+a/12ab"));
  EXPECT_FALSE(fits_markers("/{crate}/{version}/download", "/jobs/artifacts/download"));
}

}  // namespace
}  // namespace ez::environments
