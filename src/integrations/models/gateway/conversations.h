// Conversations: what providers counted for the last call of each conversation, and on which key (ADR 290).
// Internal to gateway/. Thread-safe. Beyond its bounds, it forgets the conversation that was answered first.
#pragma once

#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "models/dialect/estimate.h"
#include "models/ledger/bank.h"

namespace ez::models {

struct AnsweredCall {
  Outline outline;
  std::string provider;
  std::string model;  // the provider's name of it
  Dialect dialect = Dialect::kAnthropicMessages;
  std::size_t key = 0;
  Usage usage;
};

class Conversations {
 public:
  static constexpr std::size_t kMaxConversations = 4'096;
  static constexpr std::size_t kMaxBlocks = 500'000;  // of all outlines

  // The lease's last call with that opening, or else the newest other lease's, which a follow-up continues.
  // Null: there is none. The result is shared because it can be replaced meanwhile.
  [[nodiscard]] std::shared_ptr<const AnsweredCall> recall(const LeaseInfo& lease, std::string_view model,
                                                           const Outline& outline) const;
  void remember(const LeaseInfo& lease, std::string_view model, AnsweredCall call);

 private:
  using Key = std::pair<std::string, std::uint64_t>;  // the conversation and a fence
  struct Entry {
    std::shared_ptr<const AnsweredCall> call;
    std::list<Key>::iterator age;
  };
  void forget(std::map<Key, Entry>::iterator entry);

  mutable std::mutex mutex_;
  std::map<Key, Entry> entries_;
  std::list<Key> by_age_;
  std::size_t blocks_ = 0;
};

}  // namespace ez::models
