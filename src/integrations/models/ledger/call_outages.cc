#include "models/ledger/call_outages.h"

namespace ez::models {

void CallOutages::note(const std::string& model, Outage outage, std::int64_t now_us) {
  const std::lock_guard lock(mutex_);
  std::erase_if(failures_, [&](const Failure& failure) { return failure.model == model; });
  last_has_failed_ = static_cast<bool>(outage);
  if (!outage) return;
  if (failures_.size() == kMaxModels) failures_.erase(failures_.begin());
  failures_.push_back({model, std::move(outage), now_us});
}

Outage CallOutages::find(std::string_view model, std::int64_t since_us) const {
  const std::lock_guard lock(mutex_);
  for (const Failure& failure : failures_) {
    const bool is_last = last_has_failed_ && &failure == &failures_.back();
    if (failure.at_us >= since_us && (failure.model == model || is_last)) return failure.outage;
  }
  return {};
}

}  // namespace ez::models
