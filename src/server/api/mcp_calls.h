// The MCP requests that are under way at /mcp. The protocol's core blocks, so each has a thread of its own,
// and none takes a thread from another route. Thread-safe.
//
// Flow control. Waits and other calls are counted apart, so a run can be cancelled while all waits are
// taken. Nothing is queued: a call beyond a limit is refused.
#pragma once

#include <atomic>
#include <functional>
#include <list>
#include <mutex>
#include <stop_token>
#include <string>
#include <thread>

#include "api/agent_starts.h"
#include "base/result.h"
#include "mcp/task_store.h"

namespace ez::api {

class McpCalls {
 public:
  static constexpr int kMaxOfKind = 256;
  static constexpr int kMaxOfKindAndPrincipal = 32;

  struct Call {
    std::string principal;
    std::string key;  // for cancel(); may be empty
    bool waits = false;
    std::stop_source stop;
  };

  ~McpCalls() { stop(); }

  // `work` returns soon after call.stop is requested. Errors: OVERLOADED, SHUTTING_DOWN.
  [[nodiscard]] Status start(Call call, std::function<void()> work);
  void cancel(const std::string& principal, const std::string& key);
  // Cancels all calls and waits for them. Idempotent.
  void stop();
  [[nodiscard]] bool stopping() const { return stopping_; }
  [[nodiscard]] mcp::TaskStore& tasks() { return tasks_; }
  [[nodiscard]] AgentStarts& starts() { return starts_; }

 private:
  struct Entry {
    Call call;
    std::atomic<bool> done{false};
    std::jthread thread;
  };

  mcp::TaskStore tasks_;
  AgentStarts starts_;
  std::atomic<bool> stopping_{false};
  std::mutex mutex_;
  std::list<Entry> entries_;
};

}  // namespace ez::api
