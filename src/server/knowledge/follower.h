// Follower: brings what the engine tells into the graph. It never holds the engine up: whatever it missed,
// through a crash, a store that was away or a rush, it reads again from the live runs and from history.
#pragma once

#include "engine/change_listener.h"
#include "knowledge/graph.h"

namespace ez::engine {
class Engine;
}

namespace ez::knowledge {

class Follower final : public engine::ChangeListener {
 public:
  // `wake` is called on the engine's loop when there is something for advance().
  Follower(engine::Engine& engine, Graph& graph, std::size_t max_tasks, std::function<void()> wake)
      : engine_(engine), graph_(graph), max_tasks_(max_tasks), wake_(std::move(wake)) {}

  // Told of a run whose end, or a task's end, went into the graph from that time on. Set before listen().
  using Learned = std::function<void(const core::Run&, std::int64_t from_ms)>;
  void on_learned(Learned told) { on_learned_ = std::move(told); }
  // Off while the engine replays its log, and from when the server stops.
  void listen(bool on) { listening_ = on; }
  // Learns and links all that has happened. One thread.
  [[nodiscard]] Status advance();
  // Since the start, or since a failure.
  [[nodiscard]] bool behind() const { return behind_; }
  // Tasks change so fast that learning would slow their runs down. Nothing is queued meanwhile.
  [[nodiscard]] bool in_rush() const;

  void finished(const Cow<core::Run>& run) override;
  void changed(const core::State& state, std::span<const core::RunEvent> events,
               std::uint64_t first_id) override;
  [[nodiscard]] bool full() const override { return false; }
  [[nodiscard]] Status flush() override { return {}; }

 private:
  struct News {
    Cow<core::Run> run;
    std::set<std::uint32_t> tasks{};  // none: all
  };

  void count_changes(std::size_t changes);
  // Both give the time up to which all is learned.
  [[nodiscard]] Result<std::int64_t> catch_up();
  [[nodiscard]] Result<std::int64_t> learn_news();
  [[nodiscard]] Status read_history(const std::string& name_space, const std::string& workflow);
  [[nodiscard]] Status learn(const std::vector<News>& all);

  engine::Engine& engine_;
  Graph& graph_;
  const std::size_t max_tasks_;
  const std::function<void()> wake_;
  Learned on_learned_;
  std::atomic<bool> listening_{false};
  std::atomic<bool> behind_{true};
  std::atomic<std::int64_t> rush_until_us_{0};
  std::int64_t counted_since_us_ = 0;  // the loop's
  std::size_t counted_ = 0;            // the loop's
  std::vector<Cow<core::Run>> ended_;  // the loop's: their changes are yet to be told
  std::int64_t marked_ms_ = 0;         // advance()'s: runs that ended before it are in the store
  std::mutex mutex_;
  std::map<RunId, News> queue_;
  bool dropped_ = false;  // the queue lacks something
  std::int64_t told_ms_ = 0;
};

}  // namespace ez::knowledge
