// The stdio transport: one JSON-RPC message a line, on the process's standard input and output.
//
// Each call that may block has its own thread. Calls beyond kMaxCalls are refused, and nothing is queued.
#pragma once

#include <atomic>
#include <condition_variable>
#include <list>
#include <mutex>
#include <thread>

#include "base/cancellation.h"
#include "mcp/exchange.h"

namespace ez::mcp {

class StdioTransport {
 public:
  // Returns when the input ends, the output breaks or a signal asks to stop. Waits end at once then, and
  // other calls get a moment before `abort_calls` is called. It sets `notify` and `pause` of the exchange.
  // Call it before any other thread starts.
  void serve(const Exchange& exchange, const std::function<void()>& abort_calls);

  // For the threads of calls.
  [[nodiscard]] std::string client() const;
  // Asks the client for its folders. Empty when it has none, or does not answer.
  [[nodiscard]] std::vector<std::string> roots();

 private:
  static constexpr std::size_t kMaxCalls = 64;

  struct Call {
    Value id;
    Cancellation cancellation;
    bool done = false;  // guarded by mutex_
    std::thread thread;
  };

  void take_bytes(std::string_view bytes, const Exchange& exchange);
  void take_line(const Exchange& exchange);
  void observe(const Value& message);
  void begin_call(const Value& message, const Exchange& shared);
  void end_calls(const std::function<void()>& abort_calls);
  void send(const Value& message);

  std::string line_;
  bool line_too_long_ = false;
  std::list<Call> calls_;  // only serve()'s thread changes the list
  std::atomic<bool> closing_{false};
  std::mutex output_mutex_;

  mutable std::mutex mutex_;  // guards the rest
  std::condition_variable changed_;
  std::string client_;
  bool has_roots_ = false;
  std::int64_t roots_asked_ = 0;  // ids of requests
  std::int64_t roots_answered_ = 0;
  Value::List roots_;
};

}  // namespace ez::mcp
