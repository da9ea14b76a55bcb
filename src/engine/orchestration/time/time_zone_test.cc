#include "orchestration/time/time_zone.h"

#include <gtest/gtest.h>

namespace ez::orchestration {
namespace {

TimeZone berlin() { return *TimeZone::named("Europe/Berlin"); }

std::int64_t utc(const char* text) { return parse_moment_ms(text, TimeZone()).value_or(-1) / 1000; }

std::int64_t offset_in(const char* zone, const char* moment) {
  return TimeZone::named(zone)->to_wall(utc(moment)) - utc(moment);
}

TEST(TimeZones, OffsetsBeforeBetweenAndAfterTheTransitions) {
  EXPECT_EQ(offset_in("Europe/Berlin", "1975-07-01"), 3600);
  EXPECT_EQ(offset_in("Europe/Berlin", "2026-03-29T00:59:59Z"), 3600);
  EXPECT_EQ(offset_in("Europe/Berlin", "2026-03-29T01:00:00Z"), 7200);
  EXPECT_EQ(offset_in("Europe/Berlin", "2199-10-27T00:59:59Z"), 7200);
  EXPECT_EQ(offset_in("Europe/Berlin", "2199-10-27T01:00:00Z"), 3600);
  EXPECT_EQ(offset_in("Australia/Sydney", "2026-10-03T15:59:59Z"), 36'000);
  EXPECT_EQ(offset_in("Australia/Sydney", "2026-10-03T16:00:00Z"), 39'600);
  EXPECT_EQ(offset_in("Asia/Calcutta", "2026-01-01"), 19'800);  // a link to another zone
}

TEST(TimeZones, AWallTimeThatIsShownTwiceIsTheFirst) {
  EXPECT_EQ(berlin().to_instant(utc("2026-10-25T02:30:00Z")), utc("2026-10-25T00:30:00Z"));
  EXPECT_EQ(berlin().to_instant(utc("2026-10-25T03:00:00Z")), utc("2026-10-25T02:00:00Z"));
}

TEST(TimeZones, AWallTimeThatIsSkippedIsTheJump) {
  for (const char* wall : {"2026-03-29T02:00:00Z", "2026-03-29T02:30:00Z", "2026-03-29T02:59:59Z"})
    EXPECT_EQ(berlin().to_instant(utc(wall)), utc("2026-03-29T01:00:00Z")) << wall;
  EXPECT_EQ(berlin().to_instant(utc("2026-03-29T01:59:59Z")), utc("2026-03-29T00:59:59Z"));
  EXPECT_EQ(berlin().to_instant(utc("2026-03-29T03:00:00Z")), utc("2026-03-29T01:00:00Z"));
}

TEST(TimeZones, ASkippedDayIsItsEnd) {
  const auto zone = TimeZone::named("Pacific/Apia");
  ASSERT_TRUE(zone.ok());
  EXPECT_EQ(zone->to_instant(utc("2011-12-30T12:00:00Z")), 1'325'239'200);
  EXPECT_EQ(format_moment(1'325'239'199'000, *zone), "2011-12-29T23:59:59-10:00");
  EXPECT_EQ(format_moment(1'325'239'200'000, *zone), "2011-12-31T00:00:00+14:00");
}

TEST(TimeZones, NamesAreNotPaths) {
  for (const char* good : {"UTC", "Europe/Berlin", "America/Argentina/Buenos_Aires", "Etc/GMT+5"})
    EXPECT_TRUE(is_zone_name(good) && TimeZone::named(good).ok()) << good;
  for (const char* bad : {"", "/etc/passwd", "Europe/", "Europe//Berlin", "../x", "a.b", "Europe/Ber lin"})
    EXPECT_FALSE(is_zone_name(bad) || TimeZone::named(bad).ok()) << bad;
}

TEST(Moments, AreReadInTheZoneOrWithAnOffset) {
  const TimeZone zone = berlin();
  const auto read = [&](const char* text) { return parse_moment_ms(text, zone).value_or(-1); };
  EXPECT_EQ(read("2026-06-01"), utc("2026-05-31T22:00:00Z") * 1000);
  EXPECT_EQ(read("2026-06-01T03:00"), utc("2026-06-01T01:00:00Z") * 1000);
  EXPECT_EQ(read("2026-06-01T03:00:00Z"), utc("2026-06-01T03:00:00Z") * 1000);
  EXPECT_EQ(read("2026-06-01T03:00:00.5-02:30"), utc("2026-06-01T05:30:00Z") * 1000 + 500);
  for (const char* bad :
       {"", "2026", "2026-13-01", "2026-02-30", "2026-06-01T24:00", "2026-06-01 03:00",
        "2026-06-01T03:00:00+2", "2026-06-01T03:00:00Zx", "1969-12-31", "2026-06-01T03:00:00."}) {
    EXPECT_EQ(read(bad), -1) << bad;
  }
  EXPECT_EQ(format_moment(0, TimeZone()), "1970-01-01T00:00:00+00:00");
}

}  // namespace
}  // namespace ez::orchestration
