// A time zone: what clocks on walls show at an instant, and the way back. The zones are std::chrono's, read
// from tzdata.zi in $TZDIR, else in /usr/share/zoneinfo; without that file they are the standard library's
// own copy.
//
// Instants and wall times are seconds; a wall time is counted as if its clock showed UTC. Any thread may use
// one.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"

namespace ez::orchestration {

inline constexpr std::size_t kMaxZoneName = 64;

// Whether a text can name a zone at all ("Europe/Berlin"): parts of letters, digits, _, + and -, joined by /.
// Pure, so the core may ask it.
[[nodiscard]] bool is_zone_name(std::string_view text);

class TimeZone {
 public:
  TimeZone() = default;  // UTC
  // "Europe/Berlin". Errors: INVALID_ARGUMENT when tzdata has no such zone.
  [[nodiscard]] static Result<TimeZone> named(std::string_view name);
  // UTC when the machine names none.
  [[nodiscard]] static TimeZone of_machine();
  // Reads tzdata again if its version has changed. Zones that were found before keep their rules.
  static void reload();

  [[nodiscard]] std::int64_t to_wall(std::int64_t instant_s) const;
  // The first instant at which the wall shows that time. A time that clocks skip gives the instant at which
  // they jump over it.
  [[nodiscard]] std::int64_t to_instant(std::int64_t wall_s) const;

 private:
  explicit TimeZone(const std::chrono::time_zone* zone) : zone_(zone) {}

  const std::chrono::time_zone* zone_ = nullptr;  // lives as long as the process
};

// "2026-03-29T03:00:00Z", "2026-03-29T03:00+02:00"; without an offset a wall time of the zone, also
// "2026-03-29T03:00" and "2026-03-29" (midnight). Milliseconds since 1970, years 1970 to 2999; nullopt when
// it is none of these.
[[nodiscard]] std::optional<std::int64_t> parse_moment_ms(std::string_view text, const TimeZone& zone);
// "2026-03-29T03:00:00+02:00": the instant as the zone's clocks show it.
[[nodiscard]] std::string format_moment(std::int64_t instant_ms, const TimeZone& zone);

}  // namespace ez::orchestration
