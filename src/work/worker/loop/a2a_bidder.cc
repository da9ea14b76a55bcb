#include "worker/loop/a2a_bidder.h"

#include <algorithm>

#include "prompts/prompts.h"

namespace ez::agents {
namespace {

constexpr std::chrono::seconds kA2aBidTime{60};

}  // namespace

A2aBidder::A2aBidder(const A2aClient& remote, const Worker& worker, ServerCalls& server,
                     std::function<void(std::string_view)> report)
    : remote_(remote), worker_(worker), server_(server), report_(std::move(report)), thread_([this] {
        run();
      }) {}

void A2aBidder::run() {
  constexpr std::chrono::milliseconds kBetweenRounds{100};
  constexpr std::chrono::milliseconds kAfterFailure{5'000};
  for (auto pause = kBetweenRounds; !stop_.wait_for(pause);) {
    const std::string agent = worker_.agent();
    const Status answered = agent.empty() ? Status() : answer_offers("/v1/agents/" + agent);
    if (!answered.ok() && !stop_.cancelled()) report_(answered.error().to_string());
    pause = answered.ok() ? kBetweenRounds : kAfterFailure;
  }
}

Status A2aBidder::answer_offers(const std::string& agent_path) {
  EZ_ASSIGN(const Value offers, server_.call(agent_path + "/offers?wait_ms=10000", {}, stop_));
  Status last_failure;
  for (const Value& offer : list_at(offers, "items")) {
    if (Status answered = answer_offer(agent_path, offer); !answered.ok()) last_failure = std::move(answered);
  }
  return last_failure;
}

Status A2aBidder::answer_offer(const std::string& agent_path, const Value& offer) {
  const auto reply =
      remote_.ask(prompts::text("team/bids"), Value::Map{{"offer", offer}}, kA2aBidTime, stop_);
  // One that cannot be reached is asked again.
  if (!reply.ok() && reply.error().code() != Code::AgentFailed) return reply.error();
  const Status ended = reply.ok() ? reply->ending.status() : Status(reply.error());
  if (!ended.ok()) report_(ended.error().to_string());
  const Value said = ended.ok() ? a2a_data(reply->parts) : Value();
  Value answer(Value::Map{{"run", offer.string_or("run", "")}, {"task", offer.string_or("task", "")}});
  if (said.find("price_microusd") != nullptr) {
    Value bid = answer;
    for (const char* key : {"price_microusd", "time_ms", "chance_percent"}) {
      // The numbers of A2A's data are doubles.
      const Value& number = member_at(said, key);
      bid.set(key, number.is_double()
                       ? Value(static_cast<std::int64_t>(std::clamp(number.as_double(), -1.0, 1e18)))
                       : number);
    }
    const auto placed = server_.call(agent_path + "/bids", bid, stop_);
    if (placed.ok()) return {};
    if (placed.error().retry()) return placed.error();
    report_("a bid is not taken: " + placed.error().to_string());
  }
  answer.set("decline", true);
  const auto declined = server_.call(agent_path + "/bids", answer, stop_);
  return declined.ok() || declined.error().code() == Code::WrongState ? Status() : declined.error();
}

}  // namespace ez::agents
