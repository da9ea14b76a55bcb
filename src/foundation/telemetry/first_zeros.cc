#include "telemetry/first_zeros.h"

#include <algorithm>

namespace ez::telemetry {
namespace {

constexpr std::int64_t kScraperGoneMs = 90'000;
constexpr std::int64_t kYoungServerMs = 300'000;
constexpr std::size_t kMaxScrapers = 64;
constexpr std::size_t kMaxKnownSeries = 200'000;

// The name and labels of a sample's line.
std::string_view series_of_line(std::string_view line) {
  bool quoted = false;
  for (std::size_t at = 0; at < line.size(); ++at) {
    if (line[at] == ' ' && !quoted) return line.substr(0, at);
    if (line[at] == '"') quoted = !quoted;
    if (line[at] == '\\') ++at;
  }
  return line;
}

}  // namespace

void FirstZeros::begin_scrape(const std::string& scraper, std::int64_t uptime_ms) {
  std::erase_if(scrapers_, [&](const auto& one) { return uptime_ms - one.second.at_ms > kScraperGoneMs; });
  std::uint64_t oldest = scrapes_++;
  for (const auto& [name, visit] : scrapers_) oldest = std::min(oldest, visit.scrape);
  seen_by_all_ = std::max(seen_by_all_, oldest);
  // What was counted long before anybody scraped is not news.
  if (scrapes_ == 1 && uptime_ms > kYoungServerMs) seen_by_all_ = scrapes_;
  if (first_scrapes_.size() > kMaxKnownSeries) {
    first_scrapes_.clear();
    seen_by_all_ = scrapes_;
  }
  if (scrapers_.size() < kMaxScrapers || scrapers_.contains(scraper))
    scrapers_[scraper] = {scrapes_, uptime_ms};
}

std::string FirstZeros::apply(std::string_view exposition, const std::string& scraper,
                              std::int64_t uptime_ms) {
  const std::lock_guard lock(mutex_);
  begin_scrape(scraper, uptime_ms);
  const auto is_new = [&](std::string_view series) {
    return first_scrapes_.try_emplace(std::hash<std::string_view>()(series), scrapes_).first->second >
           seen_by_all_;
  };
  std::string out;
  out.reserve(exposition.size());
  bool counts = false;
  for (std::size_t at = 0, end = 0; at < exposition.size(); at = end + 1) {
    end = std::min(exposition.find('\n', at), exposition.size());
    const std::string_view line = exposition.substr(at, end - at);
    if (line.starts_with("# TYPE ")) counts = !line.ends_with(" gauge");
    // The counters of the process go on when a member changes its role, so they are never new.
    if (counts && line.starts_with("ez_") && is_new(series_of_line(line))) {
      out.append(series_of_line(line)).append(" 0\n");
    } else {
      out.append(line).append("\n");
    }
  }
  return out;
}

}  // namespace ez::telemetry
