#include "base/clock.h"

#include <array>
#include <chrono>
#include <ctime>

#include "base/formatted.h"

namespace ez {
namespace {

class SystemClock final : public Clock {
 public:
  std::int64_t now_ms() override {
    using namespace std::chrono;
    return duration_cast<milliseconds>(std::chrono::system_clock::now().time_since_epoch()).count();
  }
  std::int64_t monotonic_us() override {
    using namespace std::chrono;
    return duration_cast<microseconds>(steady_clock::now().time_since_epoch()).count();
  }
};

}  // namespace

Clock& system_clock() {
  static SystemClock clock;
  return clock;
}

std::string format_time(std::int64_t unix_ms) {
  std::int64_t seconds = unix_ms / 1000;
  std::int64_t millis = unix_ms % 1000;
  if (millis < 0) {
    millis += 1000;
    seconds -= 1;
  }
  // Most times that a thread writes are of the same second as the one before.
  static thread_local std::int64_t known_second = 0;
  static thread_local std::array<char, 40> known{};
  if (known[0] == 0 || seconds != known_second) {
    const std::chrono::sys_seconds time{std::chrono::seconds(seconds)};
    known[formatted("{:%FT%T}.000Z", time).copy(known.data(), known.size() - 1)] = 0;
    known_second = seconds;
  }
  std::string text = known.data();
  for (auto digit = text.rbegin() + 1; millis > 0; ++digit, millis /= 10)
    *digit = static_cast<char>('0' + millis % 10);
  return text;
}

}  // namespace ez
