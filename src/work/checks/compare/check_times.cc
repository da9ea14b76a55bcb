#include "checks/compare/check_times.h"

#include <cstdlib>

#include "config/text.h"

namespace ez::agents::checks {

std::chrono::milliseconds slow_check_time() {
  constexpr std::int64_t kSlowCheckMs = 5'000;
  const char* given = std::getenv("EZ_SLOW_CHECK");  // NOLINT(concurrency-mt-unsafe): nobody sets it
  return std::chrono::milliseconds(
      config::parse_duration_ms(given == nullptr ? "" : given).value_or(kSlowCheckMs));
}

}  // namespace ez::agents::checks
