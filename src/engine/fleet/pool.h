// What the keeper of a pool and the server tell each other, and its JSON (POST /v1/pools).
#pragma once

#include <map>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/value.h"
#include "fleet/scaling.h"

namespace ez::fleet {

inline constexpr std::size_t kMaxPools = 1'000;
inline constexpr std::size_t kMaxSites = 200;
inline constexpr std::size_t kMaxPoolCapabilities = 31;
inline constexpr std::size_t kMaxTroubleBytes = 500;

struct PoolReport {
  std::string id;  // unlike the name, never that of another pool
  std::string name;
  std::string type;
  std::vector<std::string> capabilities;
  ScalePolicy policy;
  std::int64_t workers = 0;                  // where scaling begins when the server does not know the pool
  std::vector<std::string> members;          // as they register; one that is no longer named has ended
  std::map<std::string, std::string> sites;  // what is wrong with each; empty: nothing
};

// kSilent may come back; kDead has been silent until it held no lease any more.
enum class WorkerState : std::uint8_t { kIdle, kBusy, kSilent, kBroken, kDead };

struct Advice {
  bool of_server = false;  // otherwise only `workers` says something
  std::int64_t workers = 0;
  std::int64_t steady_workers = 0;
  std::string rule;
  Resources resources;
  std::map<std::string, WorkerState> members;  // those that are registered
  friend bool operator==(const Advice&, const Advice&) = default;
};

[[nodiscard]] Value to_value(const PoolReport& report);
[[nodiscard]] Value to_value(const Advice& advice);
// REQUEST_INVALID with the field.
[[nodiscard]] Result<PoolReport> read_pool_report(const Value& value, const std::string& where);
[[nodiscard]] Advice read_advice(const Value& value);

}  // namespace ez::fleet
