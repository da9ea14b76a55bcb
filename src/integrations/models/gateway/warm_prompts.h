// WarmPrompts: the last request of each lease's author, and when to repeat it so that the provider keeps it
// in the cache (ADR 292). The author is the lease's first agent; reviewers and subagents come later, with
// another model or other tools. Internal to gateway/.
//
// Pure: the caller sends the requests. One thread. Times are wall time, because a cache also expires while
// this machine sleeps. Bounds: one entry for each open account, and kMaxBytes of requests.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "models/gateway/gateway.h"

namespace ez::models {

struct WarmPrompt {
  CallRequest request;
  std::string provider;
  std::string model;
  std::size_t key = 0;
  std::int64_t sent_ms = 0;  // a cache entry's life counts from the start of its request
  int refreshes_left = 0;
};

// How many refreshes of a prompt with these figures are expected to save more than they cost.
[[nodiscard]] int refreshes_that_pay(const Price& price, const Usage& usage);

class WarmPrompts {
 public:
  static constexpr std::int64_t kDueMs = 270'000;
  static constexpr std::int64_t kTooLateMs = 295'000;
  static constexpr std::size_t kMaxBytes = 64 * 1024 * 1024;

  // After an answer. Ignored unless `agent` is the lease's author.
  void keep(const std::string& agent, WarmPrompt prompt);
  // The agent is calling, so its earlier request needs no refresh.
  void in_use(const Account& account, const std::string& agent);
  // Returns those to repeat now, and forgets the leases that have ended. A prompt is due again only after
  // refreshed().
  [[nodiscard]] std::vector<WarmPrompt> take_due(const Ledger& ledger, std::int64_t now_ms);
  void refreshed(const Account& account, std::int64_t sent_ms);
  [[nodiscard]] bool empty() const { return authors_.empty(); }

 private:
  struct Author {
    std::string agent;
    std::optional<WarmPrompt> prompt = {};
    bool refreshing = false;
  };
  void drop_prompt(Author& author);

  std::map<Fence, Author> authors_;
  std::size_t bytes_ = 0;
};

}  // namespace ez::models
