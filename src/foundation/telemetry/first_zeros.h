// Prometheus does not count the first value of a series as an increase. So a new series of a counter or
// histogram reads zero until each scraper has seen it once (ADR 209). Thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <unordered_map>

namespace ez::telemetry {

class FirstZeros {
 public:
  // `exposition` as the scraper gets it. `uptime_ms`: since the counting began.
  [[nodiscard]] std::string apply(std::string_view exposition, const std::string& scraper,
                                  std::int64_t uptime_ms);

 private:
  struct Visit {
    std::uint64_t scrape = 0;
    std::int64_t at_ms = 0;
  };
  void begin_scrape(const std::string& scraper, std::int64_t uptime_ms);

  std::mutex mutex_;
  std::uint64_t scrapes_ = 0;
  std::uint64_t seen_by_all_ = 0;  // a scrape's number; it only grows, so no series returns to zero
  std::map<std::string, Visit> scrapers_;
  std::unordered_map<std::size_t, std::uint64_t> first_scrapes_;  // by the hash of name and labels
};

}  // namespace ez::telemetry
