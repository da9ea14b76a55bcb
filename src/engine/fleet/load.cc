#include "fleet/load.h"

#include <algorithm>
#include <cmath>

#include "base/json.h"
#include "base/random.h"
#include "fleet/scaling.h"

namespace ez::fleet {

Load random_load(std::uint64_t seed, std::int64_t length_ms, std::int64_t busy) {
  constexpr std::uint64_t kMeanRunSeconds = 3'150;  // 10.5 tasks of 300 s
  SeededRandom random(seed);
  Load load;
  for (std::int64_t at_ms = 0; at_ms < length_ms; at_ms += 1000) {
    if (!random.chance(static_cast<std::uint64_t>(busy), kMeanRunSeconds)) continue;
    for (int tasks = 1 << random.below(6); tasks > 0; --tasks)
      load.push_back({at_ms, 60'000 + static_cast<std::int64_t>(random.below(480'000))});
  }
  return load;
}

Result<Load> read_load(std::string_view text) {
  Load load;
  for (int number = 1; !text.empty(); ++number) {
    std::string line(text.substr(0, text.find('\n')));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    std::erase(line, ' ');
    const std::size_t comma = line.find(',');
    const auto at = parse_double(line.substr(0, comma));
    if (line.empty() || (number == 1 && !at)) continue;
    const double seconds = comma == std::string::npos ? 0 : parse_double(line.substr(comma + 1)).value_or(0);
    if (!at || *at < 0 || *at > 1e10 || seconds <= 0 || seconds > 86'400) {
      return Error(Code::InvalidArgument, "line " + std::to_string(number) +
                                              ": expected arrival,duration in seconds, a day long at most");
    }
    load.push_back({std::llround(*at * 1000), std::llround(seconds * 1000)});
  }
  std::sort(load.begin(), load.end(), [](const Arrival& a, const Arrival& b) { return a.at_ms < b.at_ms; });
  if (load.empty() || load.back().at_ms - load.front().at_ms > 31 * kDayMs)
    return Error(Code::InvalidArgument, "a load has at least one task and spans at most 31 days");
  const std::int64_t first_ms = load.front().at_ms;
  for (Arrival& arrival : load) arrival.at_ms -= first_ms;
  return load;
}

}  // namespace ez::fleet
