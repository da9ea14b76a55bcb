// What the calls of one gateway share. Internal to gateway/.
#pragma once

#include <atomic>
#include <deque>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "http/stream_client.h"
#include "models/cassette/cassette.h"
#include "models/gateway/conversations.h"
#include "models/gateway/gateway.h"
#include "models/gateway/metrics.h"
#include "models/gateway/reachability.h"
#include "models/gateway/refusal_memory.h"
#include "models/gateway/warm_prompts.h"

namespace ez::models {

class Call;

// A configuration with the state of its keys.
struct ProviderSet {
  ProviderSet(ModelsConfig given, telemetry::Redactor* redactor);
  [[nodiscard]] KeyPool& pool(const Provider& provider) const { return *pools.at(provider.name); }

  const ModelsConfig config;
  std::map<std::string, std::unique_ptr<KeyPool>, std::less<>> pools;
};

struct Gateway::Core {
  Core(GatewayOptions given, Bank& bank, Clock& given_clock, Random& given_random,
       telemetry::Registry& registry, telemetry::Redactor* given_redactor)
      : own(std::make_shared<ProviderSet>(std::move(given.config), given_redactor)),
        longest_silence(given.longest_silence),
        refresh_poll(given.refresh_poll),
        clock(given_clock),
        random(given_random),
        redactor(given_redactor),
        ledger(bank, [this] { flush_later(); }),
        metrics(registry) {}

  // Rows of many calls share a record of the log.
  void flush_later() {
    (void)http->post_after(kFlushEvery, [this] {
      if (ledger.flush()) flush_later();
    });
  }
  static constexpr std::chrono::milliseconds kFlushEvery{200};

  [[nodiscard]] std::shared_ptr<const ProviderSet> providers_of(std::string_view agent);

  // Of the HTTP client's thread: thousandths of a hedge that may be sent, and calls that are watched for one.
  std::int64_t hedge_credit = 0;
  std::uint32_t hedge_timers = 0;
  std::uint32_t silence_timers = 0;  // likewise, streams whose silence is watched
  RefusalMemory refusals;            // likewise
  Reachability reachability;         // likewise
  WarmPrompts warm_prompts;          // likewise
  bool polls_prompts = false;        // likewise
  // Likewise: the calls that wait for each budget, at most kMaxWaiters. No queue is empty.
  std::map<const BudgetPool*, std::deque<std::shared_ptr<Call>>> budget_queues;

  std::atomic<bool> stopped{false};
  const std::shared_ptr<const ProviderSet> own;
  std::mutex workers_mutex;
  std::map<std::string, std::shared_ptr<const ProviderSet>, std::less<>> of_workers;  // calls share them
  const std::chrono::milliseconds longest_silence;
  const std::chrono::milliseconds refresh_poll;
  Clock& clock;
  Random& random;
  telemetry::Redactor* const redactor;
  Ledger ledger;
  Conversations conversations;
  GatewayMetrics metrics;
  std::unique_ptr<CassetteFile> cassette;
  std::unique_ptr<http::StreamClient> http;  // last: its thread uses everything above
};

}  // namespace ez::models
