// Bids for an agent of another system that a worker stands in for (docs/agents/selection.md).
#pragma once

#include <thread>

#include "runners/a2a/a2a_client.h"
#include "worker/calls/server_calls.h"
#include "worker/loop/worker.h"

namespace ez::agents {

// While it lives, a thread carries the worker's offers to the agent and its bids back. All that it is given
// outlives it.
class A2aBidder {
 public:
  A2aBidder(const A2aClient& remote, const Worker& worker, ServerCalls& server,
            std::function<void(std::string_view)> report);
  ~A2aBidder() { stop_.cancel(); }

 private:
  void run();
  [[nodiscard]] Status answer_offers(const std::string& agent_path);
  [[nodiscard]] Status answer_offer(const std::string& agent_path, const Value& offer);

  const A2aClient& remote_;
  const Worker& worker_;
  ServerCalls& server_;
  const std::function<void(std::string_view)> report_;
  Cancellation stop_;
  std::jthread thread_;
};

}  // namespace ez::agents
