#include "knowledge/follower.h"

#include <algorithm>

#include "base/clock.h"
#include "base/future.h"
#include "core/stored_workflow.h"
#include "engine/engine.h"
#include "knowledge/run_facts.h"

namespace ez::knowledge {
namespace {

constexpr std::size_t kMaxQueuedRuns = 10'000;
constexpr std::size_t kLearnedAtOnce = 128;
constexpr std::int64_t kMarkEveryMs = 10'000;
constexpr std::size_t kChangesOfRush = 1'000;  // within one window
constexpr std::int64_t kRushWindowUs = 1'000'000;
constexpr char kLearnedMark[] = "learned_until_ms";

struct EngineNow {
  std::int64_t at_ms = 0;
  std::vector<Cow<core::Run>> runs;
  std::set<std::pair<std::string, std::string>> workflows;
};

EngineNow engine_now(const core::State& state) {
  EngineNow now;
  now.at_ms = state.now_ms;
  for (const auto& [name, versions] : state.workflows) {
    for (const auto& version : versions) {
      if (version->feeds_knowledge) now.workflows.insert(name);
    }
  }
  state.each_run([&now](const Cow<core::Run>& run) {
    if (uses_knowledge(run->definition())) now.runs.push_back(run);
    return true;
  });
  return now;
}

}  // namespace

void Follower::finished(const Cow<core::Run>& run) {
  if (listening_ && uses_knowledge(run->definition())) ended_.push_back(run);
}

bool Follower::in_rush() const { return system_clock().monotonic_us() < rush_until_us_; }

void Follower::count_changes(std::size_t changes) {
  const std::int64_t now_us = system_clock().monotonic_us();
  if (now_us - counted_since_us_ > kRushWindowUs || counted_ >= kChangesOfRush) {
    counted_since_us_ = now_us;
    counted_ = 0;
  }
  counted_ += changes;
  if (counted_ >= kChangesOfRush) rush_until_us_ = now_us + kRushWindowUs;
}

void Follower::changed(const core::State& state, std::span<const core::RunEvent> events, std::uint64_t) {
  if (!listening_) return;
  std::unique_lock lock(mutex_, std::defer_lock);
  if (!ended_.empty()) lock.lock();
  for (const Cow<core::Run>& run : ended_) {
    if (!dropped_) queue_[run->id] = {run};
  }
  std::size_t changes = ended_.size();
  ended_.clear();
  const core::Run* run = nullptr;
  for (const core::RunEvent& event : events) {
    if (event.task == core::kNoInstance) continue;
    if (run == nullptr || run->id != event.run) run = state.find_run(event.run);
    if (run == nullptr || event.task >= run->tasks.size() ||
        !uses_knowledge(run->definition_of(run->tasks[event.task])))
      continue;
    if (!lock.owns_lock()) lock.lock();
    ++changes;
    if (dropped_) continue;
    queue_[event.run].run = state.share_run(event.run);
    queue_[event.run].tasks.insert(event.task);
  }
  if (!lock.owns_lock()) return;
  count_changes(changes);
  if (dropped_) return;
  told_ms_ = state.now_ms;
  dropped_ = in_rush() || queue_.size() > kMaxQueuedRuns;
  if (dropped_) queue_.clear();
  lock.unlock();
  wake_();
}

Status Follower::learn(const std::vector<News>& all) {
  std::map<std::string, std::vector<TaskFacts>> batches;  // by namespace
  std::set<const core::Run*> with_ends;
  const std::int64_t from_ms = system_clock().now_ms();
  for (const News& news : all) {
    std::vector<TaskFacts>& batch = batches[news.run->workflow->namespace_name];
    for (std::uint32_t index = 0; index < news.run->tasks.size(); ++index) {
      if (!news.tasks.empty() && !news.tasks.contains(index)) continue;
      if (auto facts = facts_of(*news.run, index)) {
        if (on_learned_ && facts->state != "open") with_ends.insert(&*news.run);
        batch.push_back(std::move(*facts));
      }
      if (batch.size() == kLearnedAtOnce) EZ_TRY(graph_.learn(std::exchange(batch, {})));
    }
  }
  for (const auto& [name_space, batch] : batches) EZ_TRY(graph_.learn(batch));
  for (const core::Run* run : with_ends) on_learned_(*run, from_ms);
  return graph_.trim(max_tasks_);
}

Status Follower::read_history(const std::string& name_space, const std::string& workflow) {
  storage::HistoryFilter filter;
  filter.namespace_name = name_space;
  filter.workflow = workflow;
  filter.finished_from_ms = marked_ms_;
  storage::HistoryPage page;
  do {
    EZ_ASSIGN(page, engine_.history().list(filter, kLearnedAtOnce, page.next_cursor));
    std::vector<News> runs;
    for (const storage::HistoryRow& row : page.rows) {
      const auto run = future_of<Cow<core::Run>>([&](auto done) { engine_.find_run(row.id, done); }).get();
      if (!run.ok() && (run.error().retry() || run.error().code() == Code::OutcomeUnknown))
        return run.error();
      if (run.ok()) runs.push_back({*run});  // one that is gone or damaged teaches nothing
    }
    EZ_TRY(learn(runs));
  } while (!page.next_cursor.empty());
  return {};
}

// A run goes from the state through the projector into history. Looking in that order misses none.
Result<std::int64_t> Follower::catch_up() {
  EZ_ASSIGN(const Value marks, graph_.store().marks());
  marked_ms_ = marks.int_or(kLearnedMark, 0);
  const auto look = [this](auto done) {
    engine_.read([this, done](const core::State& state) {
      {
        const std::lock_guard lock(mutex_);
        queue_.clear();
        dropped_ = false;
        told_ms_ = state.now_ms;
      }
      done(engine_now(state));
    });
  };
  EZ_ASSIGN(const EngineNow now, future_of<EngineNow>(look).get());
  for (const auto& runs : {now.runs, engine_.projector().recent(SIZE_MAX)}) {
    std::vector<News> news;
    for (const Cow<core::Run>& run : runs) news.push_back({run});
    EZ_TRY(learn(news));
  }
  for (const auto& [name_space, workflow] : now.workflows) EZ_TRY(read_history(name_space, workflow));
  return now.at_ms;
}

Result<std::int64_t> Follower::learn_news() {
  std::unique_lock lock(mutex_);
  const bool missed = behind_ || dropped_;
  std::map<RunId, News> queued = std::exchange(queue_, {});
  const std::int64_t until_ms = told_ms_;
  lock.unlock();
  if (missed) return catch_up();
  std::vector<News> news;
  for (auto& [id, each] : queued) news.push_back(std::move(each));
  EZ_TRY(learn(news));
  return until_ms;
}

Status Follower::advance() {
  if (!graph_.loaded()) {
    behind_ = true;
    EZ_TRY(graph_.load());
  }
  const Result<std::int64_t> learned = learn_news();
  behind_ = !learned.ok();
  if (!learned.ok()) return learned.error();
  const std::int64_t until_ms = *learned;
  EZ_TRY(graph_.link());
  if (until_ms < marked_ms_ + kMarkEveryMs) return {};
  EZ_TRY(graph_.store().set_mark(kLearnedMark, until_ms));
  marked_ms_ = until_ms;
  return {};
}

}  // namespace ez::knowledge
