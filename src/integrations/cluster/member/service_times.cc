#include "cluster/member/service_times.h"

#include <algorithm>

#include "base/clock.h"

namespace ez::cluster {
namespace {

constexpr char kServedKeys[] = "served/";
constexpr std::int64_t kLongestSpanMs = 24 * 3'600'000;  // so that spans can be removed by their starts
constexpr std::int64_t kServedKeptMs = 400 * kLongestSpanMs;

std::string served_key(std::int64_t from_ms) {
  return kServedKeys + sortable(static_cast<std::uint64_t>(std::max<std::int64_t>(from_ms, 0)));
}

}  // namespace

void ServiceTimes::extend() {
  const std::lock_guard lock(mutex_);
  const std::int64_t now_ms = system_clock().now_ms(), last_ms = until_ms_.exchange(now_ms);
  const bool goes_on = now_ms >= last_ms && now_ms - last_ms <= gap_ms_;
  Transaction change;
  if (!goes_on || now_ms - from_ms_ > kLongestSpanMs) {
    from_ms_ = goes_on ? last_ms : now_ms;
    change.erases.push_back({kServedKeys, served_key(now_ms - kServedKeptMs)});
  }
  change.puts.push_back({served_key(from_ms_), std::to_string(now_ms)});
  if (!store_.commit(change).ok()) interrupt();
}

Result<ServiceTimes::Spans> ServiceTimes::read() const {
  EZ_ASSIGN(const auto entries, store_.list(kServedKeys));
  Spans spans;
  for (const auto& [key, value] : entries)
    spans.emplace_back(leading_number(key.substr(sizeof kServedKeys - 1)), leading_number(value));
  return spans;
}

}  // namespace ez::cluster
