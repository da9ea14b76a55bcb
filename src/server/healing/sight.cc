#include "healing/sight.h"

#include <algorithm>

#include "core/run_plan.h"
#include "core/selection.pb.h"

namespace ez::healing {
namespace {

constexpr std::size_t kSampleOfQueue = 128;
constexpr std::size_t kSampleOfClass = 2'048;

// The first tasks of a queue stand for all of it.
void sample_queue(const core::State& state, const std::set<core::ReadyKey>& queue, std::size_t count,
                  std::int64_t now_ms, fleet::Backlog& backlog) {
  auto key = queue.begin();
  for (std::size_t i = 0; i < count; ++i, ++key) {
    const core::Run* run = state.find_run(key->run);
    if (run == nullptr || key->task >= run->tasks.size()) continue;
    const core::Task& task = run->tasks[key->task];
    backlog.oldest_wait_ms = std::max(backlog.oldest_wait_ms, now_ms - task.ready_ms);
    orchestration::RankInput path;
    path.deadline_ms = run->deadline_ms;
    if (run->plan) core::add_plan(path, *run, task);
    if (path.deadline_ms == 0) continue;
    backlog.deadlines.push_back({path.deadline_ms - now_ms, run->definition_of(task).depth_below,
                                 path.below_ms < 0 ? -1 : path.own_ms, path.below_ms,
                                 static_cast<double>(queue.size()) / static_cast<double>(count)});
  }
}

fleet::Backlog backlog_of(const core::State& state, const core::AbilityClass& ability, std::int64_t now_ms) {
  fleet::Backlog backlog{core::serving_type(ability.type), ability.capabilities};
  // Speculation uses the slots that are free; no worker is started for it.
  if (state.agent_types[ability.agents].paused || ability.merge.trial) return backlog;
  std::size_t sample_left = kSampleOfClass;
  for (const auto& [id, lane] : ability.lanes) {
    const core::Namespace& name_space = state.namespaces[id];
    if (name_space.paused || name_space.is_full()) continue;
    std::uint64_t ready = 0;
    for (const auto& [first, queue_id] : lane.heads) {
      const std::set<core::ReadyKey>& queue = lane.queues.at(queue_id);
      const std::size_t count = std::min({queue.size(), kSampleOfQueue, sample_left});
      sample_queue(state, queue, count, now_ms, backlog);
      sample_left -= count;
      ready += queue.size();
    }
    if (name_space.max_running != 0) ready = std::min(ready, name_space.max_running - name_space.running);
    backlog.ready += static_cast<std::int64_t>(ready);
  }
  return backlog;
}

}  // namespace

StateSight look_at(const core::State& state, bool demand, std::int64_t now_ms) {
  StateSight seen;
  seen.sight.agents.reserve(state.agents.size());
  for (const auto& [id, agent] : state.agents) {
    seen.sight.agents.push_back({id.value, agent.name, agent.type, agent.running});
    if (!demand) continue;
    for (const auto& offer : agent.offers) seen.models[agent.type].insert(offer->model());
  }
  if (!demand) return seen;
  std::vector<fleet::Backlog>& backlogs = seen.sight.backlogs;
  for (const core::AbilityClass& ability : state.classes)
    backlogs.push_back(backlog_of(state, ability, now_ms));
  for (const auto& [fence, lease] : state.leases) {
    const core::Run* run = lease.cancelled || lease.merge ? nullptr : state.find_run(lease.run);
    if (run == nullptr || lease.task >= run->tasks.size()) continue;
    const core::ClassId ability = run->workflow->classes[run->tasks[lease.task].definition];
    if (ability < backlogs.size()) ++backlogs[ability].running;
  }
  std::erase_if(backlogs, [](const fleet::Backlog& backlog) { return backlog.ready + backlog.running == 0; });
  for (const auto& [key, sum] : state.cost_totals) {
    if (key.replayed) continue;
    seen.tokens[key.provider + "/" + key.model] +=
        static_cast<std::int64_t>(sum.input_tokens + sum.cache_write_tokens + sum.output_tokens);
  }
  return seen;
}

}  // namespace ez::healing
