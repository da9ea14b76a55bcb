#include "engine/zones.h"

#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>

#include "storage/test_support.h"

namespace ez::engine {
namespace {

class ZonesTest : public testing::Test {
 protected:
  ZonesTest() { ::setenv("TZDIR", folder_.path().c_str(), 1); }
  ~ZonesTest() override {
    ::unsetenv("TZDIR");
    orchestration::TimeZone::reload();
  }

  void install(const std::string& tzdata) { std::ofstream(folder_.path() + "/tzdata.zi") << tzdata; }
  std::int64_t offset_after(std::int64_t minutes) {
    clock_.ms = minutes * 60'000;
    return zones_.find("Test/City")->to_wall(0);
  }

  storage::TemporaryFolder folder_;
  storage::ManualClock clock_;
  Zones zones_{clock_};
};

TEST_F(ZonesTest, AnUpdateOfTzdataIsSeenWithinAnHour) {
  install("# version first\nZ Test/City 1 - A\n");
  EXPECT_EQ(offset_after(0), 3600);
  const orchestration::TimeZone before = *zones_.find("Test/City");
  install("# version second\nZ Test/City 2 - B\n");
  EXPECT_EQ(offset_after(59), 3600);
  EXPECT_EQ(offset_after(60), 7200);
  EXPECT_EQ(before.to_wall(0), 3600);
}

TEST_F(ZonesTest, ADamagedUpdateLeavesTheZonesAsTheyWere) {
  install("# version first\nZ Test/City 1 - A\n");
  EXPECT_EQ(offset_after(0), 3600);
  install("# version second\nZ Test/City one o'clock\n");
  EXPECT_EQ(offset_after(60), 3600);
  install("");
  EXPECT_EQ(offset_after(120), 3600);
}

TEST_F(ZonesTest, WithoutTzdataTheLibrarysOwnZonesServe) {
  EXPECT_EQ(zones_.find("Asia/Tokyo")->to_wall(0), 9 * 3600);
  EXPECT_EQ(zones_.find("Test/City").error().code(), Code::InvalidArgument);
}

}  // namespace
}  // namespace ez::engine
