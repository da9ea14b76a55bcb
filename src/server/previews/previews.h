// Previews: those that people have opened, who may enter them, and the runs and tunnels behind them.
//
//   stopped ─ request ─▶ waiting ─ a worker claims it ─▶ starting ─ first tunnel ─▶ running
//      ▲                    └────────── its run fails ──────┴─▶ failed ◀───────────────┤
//      └─────────────────────────────── idle, or its slot is needed ───────────────────┘
//
// All of it is in memory. After a restart no preview is known, so workers are refused and end their runs.
// Thread-safe; one thread of its own talks to the engine, and only borrow() waits.
#pragma once

#include <condition_variable>
#include <deque>
#include <map>
#include <mutex>
#include <thread>

#include "http/gate.h"
#include "http/tunnel.h"
#include "previews/source.h"

namespace ez::engine {
class Engine;
}

namespace ez::previews {

inline constexpr std::string_view kEntrance = "/.ez/enter";

enum class State : std::uint8_t { kStopped, kWaiting, kStarting, kRunning, kFailed };

// All outlive the previews.
struct Ports {
  engine::Engine& engine;
  const security::Authenticator& authenticator;
  const security::Authorizer& authorizer;
  const security::Authority* authority;  // null: no TLS
  Clock& clock;
};

// A person's access to one preview. It holds as long as the credential with which it was asked for.
struct Pass {
  std::shared_ptr<const Source> source;
  http::Admission admission;
  bool secure = false;  // the browser speaks TLS, perhaps to a proxy
};

class Previews {
 public:
  Previews(Ports ports, Settings settings);
  ~Previews() { stop(); }
  void stop();  // before the engine does; idempotent
  [[nodiscard]] const Settings& settings() const { return settings_; }

  // For the API. Views are the schema Preview of the OpenAPI document.

  // Gives the view with a ticket, renews the lifetime and forgets a failure. `url`: Settings::url_for().
  // Errors: CONCURRENCY_FULL.
  [[nodiscard]] Result<Value> open(Source source, std::string url, http::Admission by, bool start_now);
  [[nodiscard]] Value::List list(const std::function<bool(const Source&)>& wanted) const;
  // Ends them with their passes.
  Value::List close(const std::function<bool(const Source&)>& wanted);

  // For workers, by the preview's own run. False: no preview has that run (any more).
  [[nodiscard]] bool claim(RunId run);
  [[nodiscard]] std::string host_of(RunId run);
  // A tunnel to its product: a new one, or one that was borrowed. `own_host`: as in HostNames.
  void offer(RunId run, http::Tunnel tunnel, std::string own_host);

  // For the gateway.

  // A new pass's secret, for a ticket that is not spent; empty otherwise.
  [[nodiscard]] std::string redeem(const std::string& name, std::string_view ticket);
  // Null when there is none, or its owner may no longer read the run.
  [[nodiscard]] std::shared_ptr<const Pass> find_pass(const std::string& name, std::string_view secret) const;
  [[nodiscard]] bool is_credential(std::string_view token) const;

  struct Borrowed {
    State state;
    RunId run = {};
    std::optional<http::Tunnel> tunnel = {};  // none: not in that time
    std::string own_host = {};
  };
  // Starts the product when it is stopped. Errors: CONCURRENCY_FULL, WRONG_STATE, and why it has failed.
  [[nodiscard]] Result<Borrowed> borrow(const Pass& pass, std::chrono::milliseconds patience);
  // `used` keeps it from being idle. False: that run is over.
  bool note_use(RunId run, bool used);

 private:
  struct Entry {
    std::string digest;  // of the secret
    std::int64_t made_ms;
    std::shared_ptr<const Pass> pass;
  };
  struct Preview {
    std::shared_ptr<const Source> source;
    std::string url, opened_by, own_host;
    State state = State::kStopped;
    RunId run;                 // its own, or the last one
    std::uint64_t launch = 0;  // not 0: its run has been asked for, under this number
    std::optional<Error> failure;
    bool gave_way = false;  // its next run waits behind the tasks
    std::int64_t used_ms = 0, expires_ms = 0, launched_ms = 0;
    std::deque<Entry> tickets, passes;  // the oldest give way
    std::vector<http::Tunnel> tunnels;  // that carry nothing now
    [[nodiscard]] bool active() const { return state != State::kStopped && state != State::kFailed; }
  };

  [[nodiscard]] static Value view_of(const Preview& preview);
  [[nodiscard]] bool holds(const Pass& pass) const;
  // These three with the lock.
  [[nodiscard]] Preview* of_run(RunId run);
  [[nodiscard]] Status start(Preview& preview);
  void halt(Preview& preview, std::optional<Error> failure = {});

  // The thread's (keeper.cc).
  void keep();
  void launch_wanted();
  [[nodiscard]] Status launch(const Source& source, const std::string& principal, std::uint64_t number,
                              bool yields);
  void notice_ends(const std::vector<RunId>& runs);
  void give_way(const std::vector<RunId>& runs);
  [[nodiscard]] std::vector<RunId> retire_unused();

  const Ports ports_;
  const Settings settings_;
  mutable std::mutex mutex_;
  std::condition_variable changed_;  // a state, or the tunnels
  std::condition_variable to_do_;    // for the thread
  std::map<std::string, Preview, std::less<>> previews_;
  std::vector<RunId> to_cancel_;
  std::uint64_t launches_ = 0;
  bool wanted_ = false, stopping_ = false;
  std::thread keeper_;
};

}  // namespace ez::previews
