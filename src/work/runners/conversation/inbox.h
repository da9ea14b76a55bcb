// An attempt's line to the server: about once a second it says how its agent is doing and fetches what people
// have said (POST /v1/work/conversation). Thread-safe; it has a thread of its own.
#pragma once

#include <chrono>
#include <condition_variable>
#include <deque>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

#include "base/cancellation.h"
#include "base/result.h"
#include "base/value.h"

namespace ez::agents {

// Thread-safe.
class ConversationPort {
 public:
  virtual ~ConversationPort() = default;
  [[nodiscard]] virtual Result<Value> exchange(const Value& report, const Cancellation& cancel) = 0;
};

class Inbox {
 public:
  struct Server {
    bool talks = false;        // it has the endpoint, and this is no guest
    bool away = false;         // it did not answer last time
    std::int64_t outages = 0;  // grows whenever it is away or another one
    std::int64_t calls = 0;    // of models
    std::int64_t under_way = 0;
    bool held = false;                                          // a further call waits
    std::optional<std::int64_t> spare_microusd{};               // until a call is refused; nullopt: no budget
    std::optional<std::chrono::milliseconds> until_deadline{};  // of the run
  };
  // When the gateway holds the agent's calls of models back.
  enum class Hold { kNever, kForMessages, kAlways };
  // Guests share their lease with other agents, whose calls the gateway cannot tell apart. They get what
  // people tell, and whether the server is away. The reviewer of a job is a guest that gets no messages.
  enum class Role { kOwner, kGuest, kReviewer };

  // `port` may be null; `key`: of the lease; `heard`: messages up to that number are known.
  Inbox(ConversationPort* port, std::string key, std::int64_t heard, Role role);
  ~Inbox();

  // Now, on this thread.
  Server exchange();
  [[nodiscard]] Server server() const;
  // As the server words one; those without a number are ez's own.
  void put(Value message);
  [[nodiscard]] std::optional<Value> take();
  [[nodiscard]] bool empty() const;

  // The server knows it when this returns, unless it is away.
  Server set_hold(Hold hold);
  // What the agent does instead of working; it is named once `after` has passed. Empty: it works.
  void set_silence(std::string reason, std::chrono::milliseconds after = {});
  void set_taken_by(std::string person);

 private:
  [[nodiscard]] bool holds() const;  // with the lock
  [[nodiscard]] Value report() const;
  void poll();

  ConversationPort* const port_;
  const std::string key_;
  const bool guest_;
  const bool takes_messages_;
  Cancellation closed_;
  std::mutex exchange_mutex_;  // so that reports arrive in order
  mutable std::mutex mutex_;
  std::condition_variable changed_;
  std::deque<Value> messages_;
  std::int64_t fetched_;
  std::int64_t heard_;
  Hold hold_ = Hold::kNever;
  std::string silence_;
  std::chrono::steady_clock::time_point silent_from_;
  std::string taken_by_;
  Server server_;
  std::int64_t server_id_ = 0;
  std::thread thread_;
};

}  // namespace ez::agents
