// The worker: registers with a control plane, takes work, runs it, and delivers results.
//
// Threads. `capacity` slots run items. One thread asks for work with a long poll whenever slots are free, and
// carries finished results with the same request; one thread delivers results that finish while that poll
// waits; one thread holds the heartbeat long poll, which brings cancels and says which leases are unknown
// (their work is killed and its result dropped). start() and stop() are called by the owner; stop() from any
// thread.
//
// Promises. A result is sent again, with growing pauses, until the control plane answers accepted, duplicate
// or stale. When it refuses a request for good, each result of it is sent alone; one that is refused alone
// becomes a failure of its task that says why, and when even that is refused its lease expires. So no result
// holds up another. AGENT_NOT_FOUND leads to a new registration. stop() ends every lease explicitly: work
// that does not end within `stop_wait` is killed and reported as failed with SHUTTING_DOWN, which a retry
// helps; results are delivered within `deliver_wait`, or the lease expires at the control plane.
//
// Bounds. Running items and undelivered results together never exceed capacity; at most kMaxResultsPerCall
// results a request.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/result.h"
#include "config/subscriptions.h"
#include "protocol/worker_calls.h"
#include "sandbox/process.h"
#include "workplace/job/artifacts.h"
#include "workplace/job/log_spool.h"

namespace ez::agents {

inline constexpr std::size_t kMaxResultsPerCall = 64;
inline constexpr std::chrono::milliseconds kLeaveWait{5'000};  // for the answer to a draining worker's poll

struct Registration {
  std::string name;
  std::string type = "exec";
  std::vector<std::string> capabilities;
  std::int64_t capacity = 1;
  std::vector<std::pair<std::string, std::string>> labels;
  std::vector<std::string> models = {};  // that the server may choose from
  bool own_account = false;              // they are not called through the gateway
  bool bids = false;                     // in auctions
  std::vector<Fence> leases = {};        // of an earlier worker of this name, which this one goes on with
  bool merges = false;  // it takes merges whatever its type, and candidates of the merge queue
  config::SubscriptionTerms subscription = {};  // with own_account
  bool metered = false;                         // it spends only through the gateway or a subscription
};
struct Registered {
  std::string agent;                   // "a7"
  std::int64_t heartbeat_ms = 10'000;  // leases are lost when nothing is heard for longer
  std::string session;
};

using protocol::Acceptance;
using protocol::Cancel;
using protocol::HeartbeatReply;
using protocol::WorkReply;
using protocol::WorkRequest;

// The worker API of a server, or an in-process engine. Every method may be called from several threads at
// once and blocks at most wait_ms plus a transport's own time limit. Errors that say retry() are repeated by
// the worker.
class ControlPlane : public virtual ArtifactPort {
 public:
  [[nodiscard]] virtual Result<Registered> register_agent(const Registration& registration) = 0;
  [[nodiscard]] virtual Result<WorkReply> work(const WorkRequest& request) = 0;
  [[nodiscard]] virtual Result<HeartbeatReply> heartbeat(const std::string& agent,
                                                         const std::vector<Fence>& leases,
                                                         std::int64_t wait_ms) = 0;
  // The log of an item's attempt. The port is used while the item runs, by one thread.
  [[nodiscard]] virtual std::unique_ptr<LogPort> log_of(const protocol::WorkItem& item) = 0;
  // Ends waits of work() and heartbeat() early, now and for calls that come later with wait_ms > 0 or
  // `leaving`; the worker drains or stops.
  virtual void interrupt() = 0;
  // Transfers of artifacts no longer wait for a server that is away; the worker kills its work.
  virtual void abandon_transfers() {}
};

class Worker {
 public:
  // Runs one item to its result; ExecRunner::run in production.
  using Runner =
      std::function<protocol::TaskResult(const protocol::WorkItem&, LogPort&, const Cancellation&)>;
  struct Options {
    Registration registration;
    std::chrono::milliseconds poll_wait{30'000};
    std::chrono::milliseconds first_pause{100};  // after a failed call; doubles up to longest_pause
    std::chrono::milliseconds longest_pause{5'000};
    std::chrono::milliseconds stop_wait{0};  // that running work may still take after stop()
    std::chrono::milliseconds deliver_wait{10'000};
    std::function<void(std::string_view)>
        report;  // lines for the operator: a lost server; any thread; may be empty
    // The same about one task: a lost lease, a refused result.
    std::function<void(std::string_view run, std::string_view task, std::string_view)> report_task;
    std::vector<protocol::WorkItem> interrupted;  // by the death of an earlier worker of this name
    // Once for each item that ran; may be empty. `taken`: the server has its result.
    std::function<void(Fence, bool taken)> settled;
  };
  // The control plane outlives the worker.
  Worker(Options options, ControlPlane& plane, Runner runner);
  ~Worker();  // stops
  Worker(const Worker&) = delete;
  Worker& operator=(const Worker&) = delete;

  // Registers (retrying while the server cannot be reached, until stop()) and works in the background.
  void start();
  // Asks for no more work, and returns at once. What runs or is on its way here goes on and is delivered.
  // Idempotent.
  void drain();
  // Ends cleanly; returns when every thread has ended. Idempotent.
  void stop();
  // The agent's id now; empty before the first registration.
  [[nodiscard]] std::string agent() const;
  [[nodiscard]] std::size_t running() const;
  // Whether anything runs, has a result that the control plane has not answered, or may still arrive during
  // a drain.
  [[nodiscard]] bool holds_work() const;

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace ez::agents
