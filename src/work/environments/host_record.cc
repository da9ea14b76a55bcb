#include "environments/host_record.h"

#include <algorithm>

namespace ez::environments {

void HostRecord::note(const std::string& name, bool reached) {
  const std::lock_guard lock(mutex_);
  if (hosts_.size() >= kMaxHosts && !hosts_.contains(name)) return;
  Host& host = hosts_[name];
  host = {reached, reached || host.has_answered};
}

std::map<std::string, HostRecord::Host> HostRecord::hosts() const {
  const std::lock_guard lock(mutex_);
  return hosts_;
}

std::string HostRecord::lost(const HostRecord& history) const {
  auto known = history.hosts();
  for (const auto& [name, host] : hosts()) {
    if (!host.answers && known[name].has_answered) return name;
  }
  return "";
}

std::string HostRecord::all_unreached() const {
  const auto all = hosts();
  const bool any = std::ranges::any_of(all, [](const auto& entry) { return entry.second.has_answered; });
  return all.empty() || any ? "" : all.begin()->first;
}

}  // namespace ez::environments
