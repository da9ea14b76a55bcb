#include "engine/zones.h"

#include <utility>

#include "base/zone_file.h"

namespace ez::engine {
namespace {

constexpr std::int64_t kKeepUs = 3'600'000'000;

}  // namespace

Result<std::shared_ptr<const orchestration::TimeZone>> Zones::find(const std::string& name) {
  static const auto utc = std::make_shared<const orchestration::TimeZone>();
  if (name == "UTC") return utc;
  if (!orchestration::is_zone_name(name)) {
    return Error(Code::InvalidArgument, "'" + name.substr(0, 64) + "' cannot be the name of a time zone",
                 "Names are those of tzdata, for example Europe/Berlin or UTC.");
  }
  std::lock_guard lock(mutex_);
  const std::int64_t now_us = clock_.monotonic_us();
  if (const auto known = known_.find(name); known != known_.end() && now_us - known->second.read_us < kKeepUs)
    return known->second.zone;
  EZ_ASSIGN(const std::string bytes, read_zone_file(name, orchestration::kMaxZoneBytes));
  EZ_ASSIGN(orchestration::TimeZone zone, orchestration::TimeZone::parse(name, bytes));
  if (known_.size() >= kMaxZones) known_.clear();
  Known& slot = known_[name];
  slot = {std::make_shared<const orchestration::TimeZone>(std::move(zone)), now_us};
  return slot.zone;
}

}  // namespace ez::engine
