// A client of one agent that speaks A2A 1.0 over JSON-RPC: a message in, the parts of its answer out.
#pragma once

#include "base/outage.h"
#include "base/value.h"
#include "http/web.h"
#include "runners/llm/ending.h"

namespace ez::agents {

struct A2aReply {
  Value::List parts;
  AgentEnding ending;  // by the task's status
};

// Thread-safe.
class A2aClient {
 public:
  // `url`: where /.well-known/agent-card.json is below. `token` may be empty. `web` outlives it.
  A2aClient(http::Web& web, std::string url, std::string token)
      : web_(web), url_(std::move(url)), token_(std::move(token)) {}

  struct Start {
    Outage& outage;  // set if one has kept the task from beginning
    std::function<void()> on_accepted;
  };
  // Follows the task that the message begins to its end, and cancels it when giving up. Errors: AGENT_FAILED,
  // COMMAND_TIMEOUT, TASK_CANCELLED, those of http::Web.
  [[nodiscard]] Result<A2aReply> ask(const std::string& text, const Value& data,
                                     std::chrono::milliseconds patience, const Cancellation& cancel,
                                     const Start* start = nullptr) const;

 private:
  [[nodiscard]] Result<Value> fetch(const std::string& url, const Value& body,
                                    std::chrono::milliseconds timeout, const Cancellation* cancel,
                                    Outage* outage = nullptr) const;
  // The interface of its card that is spoken here.
  [[nodiscard]] Result<Value> find_interface(const Cancellation& cancel, Outage* outage = nullptr) const;
  [[nodiscard]] Result<Value> call(const Value& interface, std::string_view method, Value params,
                                   std::chrono::milliseconds timeout, const Cancellation* cancel,
                                   Outage* outage = nullptr) const;

  http::Web& web_;
  const std::string url_;
  const std::string token_;
};

// The text parts, a line each.
[[nodiscard]] std::string a2a_text(const Value::List& parts);
// The last data part, or else the text when that is JSON; null: neither.
[[nodiscard]] Value a2a_data(const Value::List& parts);

}  // namespace ez::agents
