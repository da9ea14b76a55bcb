// Trouble outside the work, which a task waits out (docs/workflows/waiting.md).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

namespace ez {

enum class OutageCause { kNone, kProvider, kNetwork, kCredit, kUsageLimit, kKey, kDisk, kProgram };
inline constexpr std::pair<OutageCause, std::string_view> kOutageCauses[] = {
    {OutageCause::kProvider, "provider"}, {OutageCause::kNetwork, "network"},
    {OutageCause::kCredit, "credit"},     {OutageCause::kUsageLimit, "usage_limit"},
    {OutageCause::kKey, "key"},           {OutageCause::kDisk, "disk"},
    {OutageCause::kProgram, "program"}};
inline constexpr std::size_t kMaxOutageMessageBytes = 500;

struct Outage {
  OutageCause cause = OutageCause::kNone;
  std::string message = {};
  std::int64_t reset_ms = 0;  // when it ends, by the wall clock; 0: unknown
  std::string model = {};     // that was asked for; may be empty
  bool costly = false;        // the failed call was counted as spent

  explicit operator bool() const { return cause != OutageCause::kNone; }
};

[[nodiscard]] constexpr std::string_view outage_name(OutageCause cause) {
  for (const auto& entry : kOutageCauses) {
    if (entry.first == cause) return entry.second;
  }
  return "";
}

// Of an HTTP answer from a service that does an agent's work.
[[nodiscard]] constexpr OutageCause outage_of_status(std::int64_t status) {
  if (status == 402) return OutageCause::kCredit;
  const bool passes = status == 408 || status == 429 || (status >= 500 && status <= 599 && status != 501);
  return passes ? OutageCause::kProvider : OutageCause::kNone;
}

}  // namespace ez
