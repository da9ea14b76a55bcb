#include "orchestration/time/time_zone.h"

#include <cstdlib>
#include <stdexcept>

#include "base/ascii.h"
#include "base/formatted.h"

// Where libstdc++ looks for tzdata. Its own choice is fixed when it is built, and may be the compiler's
// folder.
namespace __gnu_cxx {
const char* zoneinfo_dir_override() {
  const char* given = std::getenv("TZDIR");  // NOLINT(concurrency-mt-unsafe): nobody sets it while ez runs
  return given != nullptr && *given != '\0' ? given : "/usr/share/zoneinfo";
}
}  // namespace __gnu_cxx

namespace ez::orchestration {

bool is_zone_name(std::string_view text) {
  if (text.empty() || text.size() > kMaxZoneName) return false;
  char before = '/';
  for (const char c : text) {
    const bool word = is_letter_or_digit(c) || c == '_' || c == '+' || c == '-';
    if (!word && (c != '/' || before == '/')) return false;
    before = c;
  }
  return before != '/';
}

Result<TimeZone> TimeZone::named(std::string_view name) {
  if (name == "UTC") return TimeZone();
  try {
    return TimeZone(std::chrono::locate_zone(name));
  } catch (const std::runtime_error&) {
    return Error(Code::InvalidArgument, formatted("there is no time zone {}", name.substr(0, kMaxZoneName)),
                 "Names are those of tzdata, for example Europe/Berlin or UTC.");
  }
}

TimeZone TimeZone::of_machine() {
  try {
    return TimeZone(std::chrono::current_zone());
  } catch (const std::runtime_error&) {
    return {};
  }
}

void TimeZone::reload() {
  try {
    std::chrono::reload_tzdb();
  } catch (const std::exception&) {
    // A damaged file leaves the zones that were read before.
  }
}

std::int64_t TimeZone::to_wall(std::int64_t instant_s) const {
  if (zone_ == nullptr) return instant_s;
  return zone_->to_local(std::chrono::sys_seconds(std::chrono::seconds(instant_s)))
      .time_since_epoch()
      .count();
}

std::int64_t TimeZone::to_instant(std::int64_t wall_s) const {
  if (zone_ == nullptr) return wall_s;
  const std::chrono::local_seconds wall{std::chrono::seconds(wall_s)};
  return zone_->to_sys(wall, std::chrono::choose::earliest).time_since_epoch().count();
}

namespace {

class MomentReader {
 public:
  explicit MomentReader(std::string_view text) : rest_(text) {}

  std::optional<std::int64_t> read(const TimeZone& zone) {
    int year = 0, month = 0, day = 0, hour = 0, minute = 0, second = 0;
    if (!digits(year, 4) || !take('-') || !digits(month, 2) || !take('-') || !digits(day, 2)) return {};
    const std::chrono::year_month_day date{std::chrono::year(year),
                                           std::chrono::month(static_cast<unsigned>(month)),
                                           std::chrono::day(static_cast<unsigned>(day))};
    if (!date.ok() || year < 1970 || year > 2999) return {};
    std::int64_t fraction_ms = 0;
    if (!rest_.empty()) {
      if (!take('T') || !digits(hour, 2) || !take(':') || !digits(minute, 2)) return {};
      if (take(':') && !digits(second, 2)) return {};
      if (hour > 23 || minute > 59 || second > 59 || !fraction(fraction_ms)) return {};
    }
    const std::int64_t wall =
        std::chrono::sys_days(date).time_since_epoch().count() * 86'400 + hour * 3600 + minute * 60 + second;
    std::int64_t offset_s = 0;
    if (rest_.empty()) return zone.to_instant(wall) * 1000 + fraction_ms;
    if (!offset(offset_s) || !rest_.empty()) return {};
    return (wall - offset_s) * 1000 + fraction_ms;
  }

 private:
  bool take(char c) {
    if (rest_.empty() || rest_[0] != c) return false;
    rest_.remove_prefix(1);
    return true;
  }
  bool digits(int& out, std::size_t count) {
    if (rest_.size() < count) return false;
    for (std::size_t i = 0; i < count; ++i) {
      if (rest_[i] < '0' || rest_[i] > '9') return false;
      out = out * 10 + (rest_[i] - '0');
    }
    rest_.remove_prefix(count);
    return true;
  }
  bool fraction(std::int64_t& ms) {
    if (!take('.')) return true;
    int count = 0;
    for (; !rest_.empty() && rest_[0] >= '0' && rest_[0] <= '9' && count < 9; ++count) {
      if (count < 3) ms = ms * 10 + (rest_[0] - '0');
      rest_.remove_prefix(1);
    }
    for (int i = count; i < 3; ++i) ms *= 10;
    return count > 0;
  }
  bool offset(std::int64_t& out) {
    if (take('Z')) return true;
    const bool west = take('-');
    if (!west && !take('+')) return false;
    int hours = 0, minutes = 0;
    if (!digits(hours, 2) || !take(':') || !digits(minutes, 2) || hours > 23 || minutes > 59) return false;
    out = (west ? -1 : 1) * (hours * 3600LL + minutes * 60LL);
    return true;
  }

  std::string_view rest_;
};

}  // namespace

std::optional<std::int64_t> parse_moment_ms(std::string_view text, const TimeZone& zone) {
  return MomentReader(text).read(zone);
}

std::string format_moment(std::int64_t instant_ms, const TimeZone& zone) {
  using std::chrono::seconds;
  const seconds instant = std::chrono::floor<seconds>(std::chrono::milliseconds(instant_ms));
  const seconds wall(zone.to_wall(instant.count()));
  return formatted("{:%FT%T}{}{:%R}", std::chrono::sys_seconds(wall), wall < instant ? '-' : '+',
                   std::chrono::abs(wall - instant));
}

}  // namespace ez::orchestration
