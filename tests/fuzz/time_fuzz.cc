// Any bytes as a cadence, a moment and the name of a zone. Ticks go forward and do not depend
// on when they are computed; a moment reads back to the second.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/check.h"
#include "base/rfc3339.h"
#include "orchestration/time/cadence.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace ez::orchestration;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  constexpr std::int64_t kNow = 1'800'000'000'000, kUntil = kNow + 40'000'000'000;
  const TimeZone utc;
  if (const auto cadence = Cadence::parse(text); cadence.ok()) {
    if (const auto tick = cadence->next_ms(kNow, kUntil, utc)) {
      EZ_CHECK(*tick > kNow && *tick <= kUntil, "a tick outside of the span");
      EZ_CHECK(cadence->next_ms(*tick - 1, kUntil, utc) == tick, "a tick that moves");
    }
  }
  (void)ez::parse_rfc3339(text);
  if (const auto moment = parse_moment_ms(text, utc)) {
    const auto shown = ez::parse_rfc3339(format_moment(*moment, utc));
    EZ_CHECK(shown && *shown <= *moment && *moment < *shown + 1000, "a moment reads back differently");
  }
  if (const auto zone = TimeZone::named(text); zone.ok()) (void)zone->to_instant(zone->to_wall(kNow / 1000));
  return 0;
}
