// What a transport gives the core for one request.
#pragma once

#include <chrono>
#include <functional>
#include <string>
#include <vector>

#include "config/usual_budget.h"
#include "mcp/backend.h"

namespace ez::mcp {

class TaskStore;

struct Checkout {
  std::string repository;  // a path or an address
  std::vector<std::string> uncommitted;
};

struct Exchange {
  Backend* backend = nullptr;
  TaskStore* tasks = nullptr;                                   // null: the protocol's tasks are not offered
  std::string version;                                          // of ez
  std::string revision;                                         // of the protocol, if the transport names one
  std::string console_url;                                      // for links; may be empty
  std::string agent;                                            // for a start that names none; may be empty
  std::int64_t budget_microusd = config::kUsualBudgetMicrousd;  // the most that an agent may give a run
  bool is_budget_named = false;  // by the user; otherwise the server's defaults hold
  // Sends a JSON-RPC notification. May be empty.
  std::function<void(const Value&)> notify;
  // Sleeps. False as soon as nobody waits for the response any more.
  std::function<bool(std::chrono::milliseconds)> pause;
  // Finds the caller's repository; `named` may be empty. Without this function, calls have to name one.
  std::function<Result<Checkout>(const std::string& named)> locate;
};

}  // namespace ez::mcp
