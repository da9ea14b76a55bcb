#include "models/gateway/warm_prompts.h"

#include <algorithm>
#include <utility>

namespace ez::models {

int refreshes_that_pay(const Price& price, const Usage& usage) {
  constexpr std::int64_t kMostRefreshes = 4;
  constexpr std::int64_t kOneInSoManyGoesOn = 5;  // an assumption about authors after a check or review
  Usage hit;
  hit.input_tokens = usage.input_tokens;
  Usage miss = hit;
  hit.cache_read_tokens = miss.cache_write_tokens = usage.total_input() - usage.input_tokens;
  const std::int64_t refresh = cost_microusd(price, hit);
  if (refresh == 0) return 0;
  const std::int64_t expected_saving = (cost_microusd(price, miss) - refresh) / kOneInSoManyGoesOn;
  return static_cast<int>(std::clamp<std::int64_t>(expected_saving / refresh, 0, kMostRefreshes));
}

void WarmPrompts::drop_prompt(Author& author) {
  if (author.prompt) bytes_ -= author.prompt->request.body.size();
  author.prompt.reset();
  author.refreshing = false;
}

void WarmPrompts::keep(const std::string& agent, WarmPrompt prompt) {
  Author& author = authors_.try_emplace(prompt.request.account->info.fence, Author{agent}).first->second;
  if (author.agent != agent) return;
  drop_prompt(author);
  if (prompt.refreshes_left == 0 || bytes_ + prompt.request.body.size() > kMaxBytes) return;
  bytes_ += prompt.request.body.size();
  author.prompt = std::move(prompt);
}

void WarmPrompts::in_use(const Account& account, const std::string& agent) {
  const auto found = authors_.find(account.info.fence);
  if (found != authors_.end() && found->second.agent == agent) drop_prompt(found->second);
}

std::vector<WarmPrompt> WarmPrompts::take_due(const Ledger& ledger, std::int64_t now_ms) {
  std::vector<WarmPrompt> due;
  for (auto at = authors_.begin(); at != authors_.end();) {
    Author& author = at->second;
    const bool has_ended = ledger.known(at->first) == nullptr;
    const std::int64_t age_ms = author.prompt ? now_ms - author.prompt->sent_ms : 0;
    if (has_ended || (age_ms > kTooLateMs && !author.refreshing)) {
      drop_prompt(author);
    } else if (age_ms >= kDueMs && !std::exchange(author.refreshing, true)) {
      due.push_back(*author.prompt);
    }
    at = has_ended ? authors_.erase(at) : std::next(at);
  }
  return due;
}

void WarmPrompts::refreshed(const Account& account, std::int64_t sent_ms) {
  const auto found = authors_.find(account.info.fence);
  if (found == authors_.end() || !std::exchange(found->second.refreshing, false)) return;
  WarmPrompt& prompt = *found->second.prompt;
  prompt.sent_ms = sent_ms;
  if (--prompt.refreshes_left == 0) drop_prompt(found->second);
}

}  // namespace ez::models
