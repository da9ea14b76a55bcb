// top: runs, agents, queues and cost of a server on the whole terminal; elsewhere one plain snapshot.
#include <unistd.h>

#include <condition_variable>
#include <deque>
#include <mutex>
#include <thread>

#include "base/clock.h"
#include "base/json.h"
#include "base/stop_signals.h"
#include "cli/commands/commands.h"
#include "cli/full_screen.h"
#include "cli/keys.h"
#include "cli/text.h"
#include "cli/top_look.h"
#include "cli/top_view.h"

namespace ez::cli {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds kTopTick{1'000};  // the clock goes on although nothing happens
constexpr std::size_t kMaxOrders = 16;   // keys faster than the server: more are dropped

// Looks at the server again and again on a thread of its own, and does what the person orders, so that keys
// never wait.
class TopFeed {
 public:
  TopFeed(Api& api, std::string server, milliseconds interval, StopSignals& signals)
      : api_(api), server_(std::move(server)), interval_(interval), signals_(signals), thread_([this] {
          work();
        }) {}
  ~TopFeed() {
    {
      std::lock_guard lock(mutex_);
      stopping_ = true;
    }
    api_.cancel();
    changed_.notify_all();
    thread_.join();
  }
  TopFeed(const TopFeed&) = delete;
  TopFeed& operator=(const TopFeed&) = delete;

  void want(const TopLook& look, bool now) {
    std::lock_guard lock(mutex_);
    if (look == look_ && !now) return;
    look_ = look;
    asked_ = true;
    changed_.notify_all();
  }
  void order(const TopWish& wish) {
    std::lock_guard lock(mutex_);
    if (orders_.size() < kMaxOrders) orders_.push_back(wish);
    changed_.notify_all();
  }
  // What was seen last, and what became of an order since the last call (empty: nothing).
  std::shared_ptr<const TopData> seen(std::string& message) {
    std::lock_guard lock(mutex_);
    if (!message_.empty()) message = std::exchange(message_, "");
    return data_;
  }

 private:
  void work() {
    std::unique_lock lock(mutex_);
    while (!stopping_) {
      const TopLook look = look_;
      const std::shared_ptr<const TopData> before = data_;
      std::deque<TopWish> orders = std::exchange(orders_, {});
      asked_ = false;
      lock.unlock();
      std::string message;
      for (const TopWish& wish : orders) message = carry_out(wish);
      auto data = std::make_shared<const TopData>(look_again(api_, server_, look, *before));
      lock.lock();
      data_ = std::move(data);
      if (!message.empty()) message_ = message;
      signals_.wake();
      changed_.wait_for(lock, interval_, [this] { return stopping_ || asked_ || !orders_.empty(); });
    }
  }

  std::string carry_out(const TopWish& wish) {
    const auto answer =
        api_.post(run_target(wish.run, "/" + wish.verb), Value(Value::Map{{"comment", Value("by ez top")}}));
    if (!answer.ok()) return answer.error().to_string();
    return wish.run + " is now " + std::string(answer->string_or("state", "unknown")) + ".";
  }

  Api& api_;
  const std::string server_;
  const milliseconds interval_;
  StopSignals& signals_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::shared_ptr<const TopData> data_ = std::make_shared<const TopData>();
  TopLook look_;
  std::deque<TopWish> orders_;
  std::string message_;
  bool asked_ = false;
  bool stopping_ = false;
  std::thread thread_;  // last: it uses all of the above
};

Result<int> watch(Api& api, const std::string& server, milliseconds interval) {
  StopSignals signals;
  TopState state;
  TopFeed feed(api, server, interval, signals);
  EZ_ASSIGN(const std::unique_ptr<FullScreen> screen, FullScreen::enter());
  while (true) {
    const std::shared_ptr<const TopData> data = feed.seen(state.message);
    const FrameLimits limits = FullScreen::limits();
    screen->draw(draw_top(state, *data, system_clock().now_ms(), limits));
    const auto keys = screen->wait_for_keys(signals, kTopTick);
    if (!keys) return kExitInterrupted;
    bool now = false;
    for (const KeyPress& key : *keys) {
      const TopWish wish = press_key(state, *data, key, top_page(limits));
      if (wish.kind == TopWish::Kind::kQuit) return kExitOk;
      if (wish.kind == TopWish::Kind::kControl) {
        feed.order(wish);
        state.message = wish.verb + " " + wish.run + " …";
      }
      now = now || wish.kind == TopWish::Kind::kLook;
    }
    feed.want({state.finished, state.open_run}, now);
  }
}

Value snapshot_value(const TopData& data) {
  return Value(Value::Map{{"server", Value(data.server)},
                          {"status", data.status},
                          {"runs", Value(data.runs)},
                          {"agents", Value(data.agents)},
                          {"namespaces", Value(data.namespaces)},
                          {"topics", Value(data.topics)},
                          {"costs", data.costs}});
}

Result<int> top(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const std::int64_t interval_ms, arguments.number("interval-ms", 1'000, 100, 3'600'000));
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const config::Endpoint endpoint, Session::endpoint(arguments));
  const bool json = arguments.has("json");
  const bool live = is_live_terminal() && ::isatty(STDIN_FILENO) == 1;
  if (live && !json && !arguments.has("once")) return watch(*api, endpoint.url, milliseconds(interval_ms));
  EZ_TRY(api->get("/v1/status"));  // a caller whom the server refuses gets an error
  EZ_ASSIGN(const TopData data, look_at(*api, endpoint.url, {arguments.has("all"), ""}, {}));
  if (!data.failure.empty()) session.err << "The snapshot is incomplete: " << printable(data.failure) << "\n";
  if (json) {
    session.out << to_json(snapshot_value(data)) << "\n";
  } else {
    session.out << top_snapshot(data, system_clock().now_ms());
  }
  return kExitOk;
}

}  // namespace

Command top_command() {
  return {"top",
          "Watch runs, agents, queues and cost on the whole terminal; press ? for its keys",
          "  ez top\n  ez top --namespace '*' --interval-ms 5000\n  ez top --once\n  ez top --json\n",
          {{"--interval-ms", "N", "how often the server is asked, in milliseconds (1000)"},
           {"--once", "", "print one plain snapshot; also where output is no terminal"},
           {"-a,--all", "", "in a snapshot: finished runs too"},
           {"--json", "", "the snapshot as JSON"}},
          {},
          true,
          top,
          WhenIdle::kStart};
}

}  // namespace ez::cli
