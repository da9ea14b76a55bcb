// Revocations: ends what came from an account or an API key that has ended, outside the identity store.
// Gateway keys and join tokens are removed, schedules and triggers are paused. Open requests are the
// transport's to end (http/gate.h).
//
// A sweep compares the sources of each (identity/sources.h) with the accounts and keys as they are. So the
// next sweep makes up for a crash, a change of leader, a full disk, or a request that was under way.
//
// Thread-safe; a sweep waits for the engine and the disk. One thread of its own sweeps every 15 seconds.
#pragma once

#include <functional>
#include <mutex>
#include <thread>

#include "api/context.h"
#include "base/cancellation.h"
#include "identity/sources.h"

namespace ez::core {
struct Schedule;
}

namespace ez::api {

class Revocations {
 public:
  // They have an identity, and outlive it.
  explicit Revocations(const Services& services) : services_(services) {}
  ~Revocations() { stop(); }

  // Sweeps once before it returns.
  void start();
  void stop();

  // Makes the change and sweeps. Gives what came from the source that it has ended (the schema Ended), or
  // null when it has ended none. Errors: those of the change.
  [[nodiscard]] Result<Value> after(const identity::Caller& caller,
                                    const std::function<Result<identity::Withdrawn>()>& change);

  // The log knows the account that set a schedule; this keeps the API key. Waits for the engine and the disk.
  [[nodiscard]] Status note_schedule(const core::Schedule& schedule, const identity::Sources& sources);
  // Whether it came from an account or a key that has ended. Does not wait.
  [[nodiscard]] bool is_orphaned(const core::Schedule& schedule) const;

 private:
  void sweep_alone();

  const Services& services_;
  std::mutex sweeping_;
  Cancellation stop_;
  std::jthread thread_;
};

// Of what the caller makes now. Does not wait.
[[nodiscard]] identity::Sources sources_of_caller(const Context& context, const Deferred& answer);
// Answers a request that has ended some access, and ends the open requests that depended on it. They get
// nothing of what happens after that answer.
void answer_revocation(Context& context, Deferred& answer, int status, const Value& body);

}  // namespace ez::api
