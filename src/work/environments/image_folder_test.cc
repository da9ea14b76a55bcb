#include "environments/image_folder.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>

#include <random>

#include "environments/image_test_support.h"

namespace ez::environments {
namespace {

using namespace testing_images;  // NOLINT: a test's own words
using ::testing::HasSubstr;

class ImageFolderTest : public ::testing::Test {
 protected:
  Scratch scratch;
  const fs::path root = scratch.path / "root";
  ImageBounds bounds;

  void SetUp() override { fs::create_directory(root); }
  Status unpack(const std::vector<std::string>& layers) {
    auto folder = ImageFolder::open(root, bounds);
    EXPECT_TRUE(folder.ok());
    for (const std::string& layer : layers) {
      write(scratch.path / "layer", layer);
      EZ_TRY(folder->add_layer(scratch.path / "layer", {}));
    }
    counts = folder->counts();
    return {};
  }
  std::string refusal(const std::vector<std::string>& layers) {
    const Status done = unpack(layers);
    return done.ok() ? "" : done.error().message();
  }
  ImageCounts counts;
};

TEST_F(ImageFolderTest, LaterLayersChangeReplaceAndRemove) {
  const Status done = unpack({
      tar({folder("etc/", 0555),
           {"etc/a", "old"},
           {"etc/b", "b"},
           {"opt/x/1", "1"},
           {"opt/x/2", "2"},
           {"bin/run", "x", AE_IFREG, 04755}}),
      tar({{"./etc/a", "new"},
           {"etc/.wh.b", ""},
           {"opt/x/3", "3"},
           {"opt/x/.wh..wh..opq", ""},
           {"opt/x/4", "4"}},
          true),
  });
  ASSERT_TRUE(done.ok()) << done.error().message();
  EXPECT_EQ(text_of(root / "etc/a"), "new");
  EXPECT_FALSE(fs::exists(root / "etc/b"));
  EXPECT_FALSE(fs::exists(root / "opt/x/1"));
  EXPECT_FALSE(fs::exists(root / "opt/x/2"));
  EXPECT_EQ(text_of(root / "opt/x/3"), "3") << "of the same layer as the mark, before it";
  EXPECT_EQ(text_of(root / "opt/x/4"), "4");
  struct stat info {};
  ASSERT_EQ(::stat((root / "bin/run").c_str(), &info), 0);
  EXPECT_EQ(info.st_mode & 07777, 0755u);
  EXPECT_EQ(info.st_mtime, 1'600'000'000);
  EXPECT_EQ(counts.setuid_dropped, 1u);
  EXPECT_EQ(counts.removed, 1u);
  ASSERT_EQ(::stat((root / "etc").c_str(), &info), 0);
  EXPECT_EQ(info.st_mode & 0777, 0755u) << "its owner can always write it";
}

TEST_F(ImageFolderTest, FoldersThatAreLinksInOlderLayersAreWrittenThrough) {
  const Status done = unpack({
      tar({folder("usr/lib"), link("lib", "/usr/lib"), link("usr/lib64", "lib"), {"usr/lib/a", "a"}}),
      tar({{"lib/b", "b"}, {"usr/lib64/c", "c"}, {"lib/.wh.a", ""}, hard_link("lib/d", "usr/lib/b")}),
  });
  ASSERT_TRUE(done.ok()) << done.error().message();
  EXPECT_TRUE(fs::is_symlink(root / "lib"));
  EXPECT_EQ(text_of(root / "usr/lib/b"), "b");
  EXPECT_EQ(text_of(root / "usr/lib/c"), "c");
  EXPECT_EQ(text_of(root / "usr/lib/d"), "b");
  EXPECT_FALSE(fs::exists(root / "usr/lib/a"));
}

TEST_F(ImageFolderTest, WhatLeadsOutIsRefusedAndNothingIsWrittenThere) {
  const fs::path outside = scratch.path / "outside";
  fs::create_directory(outside);
  write(outside / "kept", "kept");
  EXPECT_THAT(refusal({tar({{"../outside/evil", "x"}})}), HasSubstr("leads out"));
  EXPECT_THAT(refusal({tar({{"a/../../outside/evil", "x"}})}), HasSubstr("leads out"));
  EXPECT_THAT(refusal({tar({link("up", "../outside"), {"up/evil", "x"}})}), HasSubstr("leads out"));
  EXPECT_THAT(refusal({tar({link("up2", "../outside"), {"up2/.wh.kept", ""}})}), HasSubstr("leads out"));
  EXPECT_THAT(refusal({tar({hard_link("mine", "../outside/kept")})}), HasSubstr("leads out"));
  EXPECT_THAT(refusal({tar({link("round", "round"), {"round/x", "x"}})}), HasSubstr("circle"));
  // An absolute link means a folder of the image, as it would for a program in it.
  EXPECT_EQ(
      refusal({tar({link("abs", outside.string()), {"abs/inside", "x"}, {outside.string() + "/two", "2"}})}),
      "");
  EXPECT_EQ(text_of(fs::path(root.string() + outside.string()) / "inside"), "x");
  EXPECT_EQ(text_of(fs::path(root.string() + outside.string()) / "two"), "2");
  EXPECT_EQ(std::distance(fs::directory_iterator(outside), fs::directory_iterator()), 1);
  EXPECT_EQ(text_of(outside / "kept"), "kept");
}

TEST_F(ImageFolderTest, WhateverLayersSayNothingOutsideChanges) {
  const fs::path outside = scratch.path / "outside";
  write(outside / "a", "kept");
  write(outside / "b/a", "kept");
  const std::vector<std::string> parts = {"a",       "b",    "c",     ".",     "..",          "",
                                          "outside", "root", ".wh.a", ".wh.b", ".wh..wh..opq"};
  for (unsigned seed = 1; seed <= 60; ++seed) {
    std::mt19937 random(seed);
    const auto path = [&](std::size_t most) {
      std::string out = random() % 8 == 0 ? outside.string() + "/" : "";
      for (std::size_t i = 0; i <= random() % most; ++i) out += parts[random() % parts.size()] + "/";
      return out.substr(0, out.size() - 1);
    };
    std::vector<std::string> layers;
    for (int layer = 0; layer < 3; ++layer) {
      std::vector<File> files;
      for (int i = 0; i < 6; ++i) {
        const unsigned kind = random() % 8;
        const std::string name = path(3);
        if (kind == 0)
          files.push_back(folder(name, 0));
        else if (kind <= 3)
          files.push_back(link(name, path(4)));
        else if (kind == 4)
          files.push_back(hard_link(name, path(3)));
        else
          files.push_back({name, "evil"});
      }
      layers.push_back(tar(files));
    }
    for (const std::string& layer : layers)
      (void)refusal({layer});  // those that are refused end in the middle
    ASSERT_EQ(text_of(outside / "a"), "kept") << "seed " << seed;
    ASSERT_EQ(text_of(outside / "b/a"), "kept") << "seed " << seed;
    ASSERT_EQ(std::distance(fs::recursive_directory_iterator(scratch.path / "outside"), {}), 3)
        << "seed " << seed;
    if (seed % 10 == 0) fs::remove_all(root), fs::create_directory(root);
  }
}

TEST_F(ImageFolderTest, AFileIsNeverWrittenThroughALink) {
  write(scratch.path / "target", "kept");
  ASSERT_EQ(refusal({tar({link("file", (scratch.path / "target").string())}), tar({{"file", "new"}})}), "");
  EXPECT_EQ(text_of(scratch.path / "target"), "kept");
  EXPECT_FALSE(fs::is_symlink(root / "file"));
  EXPECT_EQ(text_of(root / "file"), "new");
}

TEST_F(ImageFolderTest, KindsThatChangeAndNamesOfOtherCountries) {
  ASSERT_EQ(
      refusal(
          {tar({folder("a"), {"a/x", "x"}, {"b", "b"}, {"dev/null", "", AE_IFCHR}, {"pipe", "", AE_IFIFO}}),
           tar({{"a", "file now"}, folder("b"), {"b/\xc3\xbc\xe4\xb8\xad", "name"}})}),
      "");
  EXPECT_EQ(text_of(root / "a"), "file now");
  EXPECT_EQ(text_of(root / "b/\xc3\xbc\xe4\xb8\xad"), "name");
  EXPECT_FALSE(fs::exists(root / "dev/null"));
  EXPECT_EQ(counts.devices_left_out, 1u);
}

TEST_F(ImageFolderTest, ATarFileWithoutItsEndIsReadAndADamagedOneIsNot) {
  std::string whole = tar({{"a", std::string(700, 'a')}, {"b", "b"}});
  const std::string open_end = whole.substr(0, whole.find_last_not_of('\0') / 512 * 512 + 512);
  EXPECT_EQ(refusal({open_end}), "");
  EXPECT_EQ(text_of(root / "b"), "b");
  EXPECT_EQ(refusal({whole.substr(0, whole.find_last_not_of('\0') + 1)}), "")
      << "not even its last block is whole";
  EXPECT_EQ(text_of(root / "b"), "b");
  EXPECT_THAT(refusal({whole.substr(0, 900)}), HasSubstr("damaged"));
  EXPECT_THAT(refusal({std::string(4096, 'x')}), ::testing::Not(""));
  EXPECT_EQ(refusal({""}), "");
}

TEST_F(ImageFolderTest, ItsBoundsHold) {
  bounds.bytes = 1000;
  EXPECT_THAT(refusal({tar({{"a", std::string(600, 'a')}, {"b", std::string(600, 'b')}})}),
              HasSubstr("more than"));
  bounds = {.bytes = 1 << 20, .entries = 3};
  EXPECT_THAT(refusal({tar({{"1", ""}, {"2", ""}}), tar({{"3", ""}, {"4", ""}})}),
              HasSubstr("more than 3 files"));
  std::string deep;
  for (int i = 0; i < 300; ++i) deep += "d/";
  bounds = {};
  EXPECT_THAT(refusal({tar({{deep + "x", ""}})}), HasSubstr("too deep"));
}

}  // namespace
}  // namespace ez::environments
