// Agents of other systems that a worker stands in for (docs/agents/auctions.md). Each is an agent type here:
// it is asked for bids, and what it delivers is laid into a workspace and checked like any other work.
#pragma once

#include <map>
#include <thread>

#include "agents/a2a/a2a_client.h"
#include "agents/attempt/attempt.h"
#include "agents/attempt/worker.h"

namespace ez::agents {

using A2aAgents = std::map<std::string, A2aClient>;  // by type
// Of NAME=URL; a token is taken from EZ_A2A_TOKEN_<NAME>.
[[nodiscard]] A2aAgents a2a_agents(const std::vector<std::string>& named, http::Web& web);

[[nodiscard]] std::unique_ptr<Attempt::Body> a2a_body(const A2aClient& remote);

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
