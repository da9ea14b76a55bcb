#include "models/gateway/conversations.h"

namespace ez::models {
namespace {

std::string conversation_name(const LeaseInfo& lease, std::string_view model, const Outline& outline) {
  return std::string(outline.opening.begin(), outline.opening.end()) + lease.name_space + "\n" +
         std::string(model);
}

}  // namespace

std::shared_ptr<const AnsweredCall> Conversations::recall(const LeaseInfo& lease, std::string_view model,
                                                          const Outline& outline) const {
  const std::string name = conversation_name(lease, model, outline);
  const std::lock_guard lock(mutex_);
  if (const auto own = entries_.find({name, lease.fence.value}); own != entries_.end())
    return own->second.call;
  auto newest = entries_.upper_bound({name, UINT64_MAX});
  if (newest == entries_.begin() || (--newest)->first.first != name) return nullptr;
  return newest->second.call;
}

void Conversations::remember(const LeaseInfo& lease, std::string_view model, AnsweredCall call) {
  const Key key{conversation_name(lease, model, call.outline), lease.fence.value};
  const std::lock_guard lock(mutex_);
  if (const auto known = entries_.find(key); known != entries_.end()) forget(known);
  blocks_ += call.outline.blocks.size();
  entries_[key] = {std::make_shared<const AnsweredCall>(std::move(call)), by_age_.insert(by_age_.end(), key)};
  while (entries_.size() > kMaxConversations || blocks_ > kMaxBlocks) forget(entries_.find(by_age_.front()));
}

void Conversations::forget(std::map<Key, Entry>::iterator entry) {
  blocks_ -= entry->second.call->outline.blocks.size();
  by_age_.erase(entry->second.age);
  entries_.erase(entry);
}

}  // namespace ez::models
