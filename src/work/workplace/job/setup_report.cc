#include "workplace/job/setup_report.h"

#include <algorithm>

#include "base/shortened.h"

namespace ez::agents {

void SetupReport::add(Remark remark) {
  const std::lock_guard lock(mutex_);
  remark.text = shortened(remark.text, protocol::kMaxRemarkBytes / 2);
  if (std::ranges::count(remarks_, remark.kind, &Remark::kind) == 0) remarks_.push_back(std::move(remark));
}

void SetupReport::add_trouble(TroubleKind kind, const std::string& text) {
  const std::lock_guard lock(mutex_);
  if (!text.empty()) troubles_.emplace(kind, shortened(text, protocol::kMaxRemarkBytes / 2));
}

std::string SetupReport::trouble(TroubleKind least) const {
  const std::lock_guard lock(mutex_);
  return troubles_.empty() || troubles_.begin()->first > least ? "" : troubles_.begin()->second;
}

void SetupReport::set_extras(std::shared_ptr<const LentExtras> extras) {
  const std::lock_guard lock(mutex_);
  extras_ = std::move(extras);
}

std::shared_ptr<const LentExtras> SetupReport::extras() const {
  const std::lock_guard lock(mutex_);
  return extras_;
}

void SetupReport::add_to(protocol::TaskResult& result) const {
  const std::string cure = trouble(TroubleKind::kOffer);
  const std::lock_guard lock(mutex_);
  const auto add_all = [&](std::vector<Remark>& remarks) {
    // At the front, since the verdict depends on them.
    remarks.insert(remarks.begin(), remarks_.begin(), remarks_.end());
    remarks.resize(std::min(remarks.size(), protocol::kMaxRemarks));
    const auto has_cure = [&](const Remark& one) { return one.text.ends_with(cure); };
    const auto old = std::ranges::find_if(remarks, [](const Remark& one) {
      return one.kind == "old_failures" || one.kind == "setup_failures";
    });
    if (old != remarks.end() && !cure.empty() && std::ranges::none_of(remarks, has_cure))
      old->text = shortened(old->text, protocol::kMaxRemarkBytes - cure.size() - 1) + "\n" + cure;
  };
  add_all(result.remarks);
  for (auto& change : result.changes) add_all(change.remarks);
}

}  // namespace ez::agents
