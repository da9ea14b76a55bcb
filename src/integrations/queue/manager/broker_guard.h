// BrokerGuard: the common guard (base/call_guard.h) around what is published to one broker. What it refuses
// stays in the log. The time limits are the backend's own. Internal to manager/.
//
// Thread-safe. It outlives the bus, which answers every call before it ends.
#pragma once

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/call_guard.h"
#include "queue/bus.h"

namespace ez::queue {

class BrokerGuard {
 public:
  static constexpr std::uint32_t kPlaces = 16'384;  // a call holds no thread

  explicit BrokerGuard(std::string name, std::uint32_t places = kPlaces, Clock& clock = system_clock())
      : guard_({.kind = "broker",
                .name = std::move(name),
                .max_calls = places,
                .breaker = {5, 100, 1'000},
                .unreachable = Code::QueueUnreachable},
               clock) {}

  // As Bus::publish, of at least one message. The call counts for the namespace of the first.
  void publish(Bus& bus, std::vector<Message> messages, PublishCallback done) {
    auto begun = guard_.begin(tenant_of(messages.front().topic));
    if (!begun.ok()) return done(std::vector<Result<Receipt>>(messages.size(), begun.error()));
    bus.publish(std::move(messages),
                [call = std::make_shared<std::optional<CallGuard::Call>>(std::move(*begun)),
                 tell = std::move(done)](std::vector<Result<Receipt>> receipts) {
                  if (std::all_of(receipts.begin(), receipts.end(), is_unanswered)) {
                    (*call)->failed(receipts.front().error().message());
                  } else {
                    (*call)->succeeded();
                  }
                  call->reset();  // the bus may keep this function for longer
                  tell(std::move(receipts));
                });
  }

  // Checks count as calls: a broker that has no route gets no others that could open or close the breaker.
  void checked(const Status& answer) {
    if (!answer.ok() && guard_.figures().open) return;
    auto call = guard_.begin();
    if (!call.ok()) return;
    answer.ok() ? call->succeeded() : call->failed(answer.error().message());
  }

 private:
  static std::string_view tenant_of(std::string_view topic) {
    const std::size_t slash = topic.find('/');
    return slash == std::string_view::npos ? "default" : topic.substr(0, slash);
  }
  static bool is_unanswered(const Result<Receipt>& receipt) {
    if (receipt.ok()) return false;
    return receipt.error().code() == Code::QueueUnreachable || receipt.error().code() == Code::OutcomeUnknown;
  }

  CallGuard guard_;
};

}  // namespace ez::queue
