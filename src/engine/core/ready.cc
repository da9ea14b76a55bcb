#include "core/ready.h"

#include "core/budget.h"
#include "core/merge_line.h"
#include "core/run_plan.h"
#include "core/selection.h"
#include "orchestration/rank.h"

namespace ez::core {
namespace {

constexpr std::uint8_t kParallelBit = 1;
constexpr std::uint8_t kConcurrencyBit = 2;
constexpr int kMaxPlaces = 3;

struct Place {
  std::uint8_t bit = 0;
  std::string key;
};

std::string task_line_key(const Run& run, const Task& task) {
  return "k\n" + run.workflow->namespace_name + "\n" + task.get().concurrency_key;
}

// The places that a task needs, in the order in which they are taken. The order is the same for all, so that
// waiting for one while holding those before it cannot lock up: who has the last one, a place under a key,
// waits for nothing but an agent. A task that waits for a run of its own holds its reserve all the while, and
// that run may need places under keys: where there are such tasks, the reserve comes before them. (Elsewhere
// it comes last, as in the logs of earlier versions.)
class Places {
 public:
  Places(const Run& run, const Task& task) {
    const orchestration::Task& definition = run.definition_of(task);
    if (definition.max_parallel != 0 && task.instance != kNoInstance)
      places_[count_++] = {kParallelBit, "p\n" + to_text(run.id) + "\n" + definition.id};
    const bool costs = needs_reserve(run, task);
    const bool reserve_first = run.definition().starts_runs;
    if (costs && reserve_first) places_[count_++] = {kBudgetBit, budget_key(run.id)};
    if (!task.get().concurrency_key.empty()) places_[count_++] = {kConcurrencyBit, task_line_key(run, task)};
    if (costs && !reserve_first) places_[count_++] = {kBudgetBit, budget_key(run.id)};
  }
  [[nodiscard]] const Place* begin() const { return places_; }
  [[nodiscard]] const Place* end() const { return places_ + count_; }

 private:
  Place places_[kMaxPlaces];
  int count_ = 0;
};

// Age of a holder: the moment at which it first could run does not change while it holds a place.
ReadyKey holder_key(const Run& run, const Task& task, std::uint32_t index) {
  return {task.scheduled_ms, run.id, index};
}

void hold(State& state, const Place& place, const Run& run, const Task& task, std::uint32_t index) {
  Throttle& throttle = state.throttles[place.key];
  ++throttle.held;
  if (place.bit == kConcurrencyBit) throttle.holders.insert(holder_key(run, task, index));
}

ClassId ready_class(State& state, const Run& run, const Task& task) {
  if (task.waits_for_merger()) return state.merge_class(merge_need(run, task));
  if (has_defined_agent(task)) return run.workflow->classes[task.definition];
  const orchestration::AgentNeed need = agent_need(run, task);
  return state.class_of(need.type, need.capabilities);
}

std::set<ReadyKey>* selection_set(State& state, const Task& task) {
  if (task.state != TaskState::kReady || !task.get().selection) return nullptr;
  return is_unchosen(task) ? &state.unchosen : &state.chosen;
}

std::uint32_t limit_of(const orchestration::Task& definition, std::uint8_t bit) {
  return bit == kParallelBit ? definition.max_parallel : definition.concurrency->limit;
}

}  // namespace

void forget_if_empty(State& state, const std::string& key) {
  const auto found = state.throttles.find(key);
  if (found != state.throttles.end() && found->second.held == 0 && found->second.waiting.empty()) {
    state.throttles.erase(found);
  }
}

bool needs_places(const Run& run, const Task& task) {
  const orchestration::Task& definition = run.definition_of(task);
  return definition.concurrency.has_value() ||
         (definition.max_parallel != 0 && task.instance != kNoInstance) || needs_reserve(run, task);
}

ReadyKey ready_key(const Run& run, std::uint32_t index) {
  const Task& task = run.tasks[index];
  const auto priority = run.definition_of(task).priority.value_or(run.priority);
  return {task.ready_ms + orchestration::priority_handicap_ms(priority), run.id, index};
}

ReadyKey serve_key(const Run& run, std::uint32_t index) {
  const Task& task = run.tasks[index];
  const orchestration::Task& definition = run.definition_of(task);
  // Nothing of this changes while the task waits; a deadline that was moved counts as it was written.
  const std::int64_t deadline =
      run.definition().deadline_ms == 0 ? 0 : run.created_ms + run.definition().deadline_ms;
  orchestration::RankInput input{task.ready_ms, definition.priority.value_or(run.priority),
                                 definition.depth_below, deadline};
  if (run.plan) add_plan(input, run, task);
  return {orchestration::rank_ms(input), run.id, index};
}

MergeNeed merge_need(const Run& run, const Task& task) {
  MergeNeed need{agent_need(run, task).type, run.definition_of(task).agent.capabilities, false};
  if (need.author == serving_type("merge")) need = {};
  need.trial = place_of(task).trial();
  return need;
}

std::optional<ClassId> find_merge_class(const State& state, const Run& run, const Task& task) {
  const auto found = state.class_ids.find(class_key(merge_need(run, task)));
  return found == state.class_ids.end() ? std::nullopt : std::optional(found->second);
}

void push_ready(State& state, const Run& run, std::uint32_t index) {
  const Task& task = run.tasks[index];
  const ReadyKey key = serve_key(run, index);
  if (auto* watched = selection_set(state, task)) watched->insert(key);
  if (!is_unchosen(task)) insert_ready(state, ready_class(state, run, task), *run.workflow, key);
}

void erase_ready(State& state, const Run& run, std::uint32_t index) {
  const Task& task = run.tasks[index];
  const ReadyKey key = serve_key(run, index);
  if (auto* watched = selection_set(state, task)) watched->erase(key);
  if (!is_unchosen(task)) erase_ready(state, ready_class(state, run, task), *run.workflow, key);
}

Admission acquire_places(State& state, Run& run, Task& task, std::uint32_t index) {
  if (!needs_places(run, task)) return Admission::kTaken;
  for (const Place& place : Places(run, task)) {
    if ((task.held & place.bit) != 0) continue;
    if (place.bit == kBudgetBit) {
      // Reserves differ in size: who asks for little does not pass those who stand in line for more.
      const auto line = state.throttles.find(place.key);
      const bool first = line == state.throttles.end() || line->second.waiting.empty() ||
                         ready_key(run, index) < *line->second.waiting.begin();
      if (!first || !reserve_fits(run, task)) {
        state.throttles[place.key].waiting.insert(ready_key(run, index));
        return Admission::kInLine;
      }
      take_reserve(run, task);
      task.held |= kBudgetBit;
      continue;
    }
    Throttle& throttle = state.throttles[place.key];
    if (throttle.held >= limit_of(run.definition_of(task), place.bit)) {
      using orchestration::WhenFull;
      const WhenFull policy =
          place.bit == kConcurrencyBit ? run.definition_of(task).concurrency->when_full : WhenFull::kWait;
      if (policy == WhenFull::kCancelNewest) return Admission::kCancelled;
      if (policy == WhenFull::kReject) return Admission::kRejected;
      throttle.waiting.insert(ready_key(run, index));
      return policy == WhenFull::kCancelOldest ? Admission::kClearing : Admission::kInLine;
    }
    hold(state, place, run, task, index);
    task.held |= place.bit;
  }
  return Admission::kTaken;
}

void leave_line(State& state, const Run& run, std::uint32_t index, std::vector<std::string>& freed) {
  const Task& task = run.tasks[index];
  if (!needs_places(run, task)) return;
  for (const Place& place : Places(run, task)) {
    if ((task.held & place.bit) != 0) continue;
    if (const auto found = state.throttles.find(place.key); found != state.throttles.end()) {
      const bool stood = found->second.waiting.erase(ready_key(run, index)) > 0;
      if (stood && !found->second.waiting.empty()) freed.push_back(place.key);
      forget_if_empty(state, place.key);
    }
  }
}

void release_places(State& state, Run& run, Task& task, std::uint32_t index,
                    std::vector<std::string>& freed) {
  if (!needs_places(run, task)) return;
  leave_line(state, run, index, freed);
  for (const Place& place : Places(run, task)) {
    if ((task.held & place.bit) == 0) continue;
    if (place.bit == kBudgetBit) {
      drop_reserve(run, task);
      freed.push_back(place.key);
      continue;
    }
    const auto found = state.throttles.find(place.key);
    EZ_CHECK(found != state.throttles.end() && found->second.held > 0,
             "a place was given back that nobody held");
    --found->second.held;
    found->second.holders.erase(holder_key(run, task, index));
    if (found->second.waiting.empty()) {
      forget_if_empty(state, place.key);
    } else {
      freed.push_back(place.key);
    }
  }
  task.held = 0;
}

void derive_places(State& state, const Run& run, std::uint32_t index) {
  const Task& task = run.tasks[index];
  if (task.held != 0) {
    for (const Place& place : Places(run, task)) {
      if (place.bit != kBudgetBit && (task.held & place.bit) != 0) hold(state, place, run, task, index);
    }
  }
  if (run.state != RunState::kRunning) return;
  if (task.state == TaskState::kReady || task.waits_for_merger()) push_ready(state, run, index);
  // With a timer it waits for its rate, not in a line.
  if (task.state == TaskState::kThrottled && task.due_ms == 0) {
    for (const Place& place : Places(run, task)) {
      if ((task.held & place.bit) != 0) continue;
      state.throttles[place.key].waiting.insert(ready_key(run, index));
      break;
    }
  }
}

void underive_places(State& state, const Run& run, std::uint32_t index, std::vector<std::string>& keys) {
  const Task& task = run.tasks[index];
  const bool active = run.state == RunState::kRunning;
  if (active && (task.state == TaskState::kReady || task.waits_for_merger())) erase_ready(state, run, index);
  const bool in_line = active && task.state == TaskState::kThrottled && task.due_ms == 0;
  if (task.held == 0 && !in_line) return;
  for (const Place& place : Places(run, task)) {
    const auto found = state.throttles.find(place.key);
    if (found == state.throttles.end()) continue;
    keys.push_back(place.key);
    if ((task.held & place.bit) == 0) {
      found->second.waiting.erase(ready_key(run, index));
    } else if (place.bit != kBudgetBit) {
      --found->second.held;
      found->second.holders.erase(holder_key(run, task, index));
    }
  }
}

bool has_room(const State& state, const std::string& key, const Run& run, const Task& task) {
  if (key[0] == 'b') return reserve_fits(run, task);
  const std::uint8_t bit = key[0] == 'p' ? kParallelBit : kConcurrencyBit;
  const auto found = state.throttles.find(key);
  return found == state.throttles.end() || found->second.held < limit_of(run.definition_of(task), bit);
}

std::string run_line_key(const Run& run) {
  return "r\n" + run.workflow->namespace_name + "\n" + run.concurrency_key;
}

namespace {

ReadyKey run_rank(const Run& run) {
  return {run.created_ms + orchestration::priority_handicap_ms(run.priority), run.id, kRunTimer};
}

}  // namespace

void derive_run_place(State& state, const Run& run) {
  if (run.concurrency_key.empty() || is_terminal(run.state)) return;
  if (run.admitted) {
    Throttle& throttle = state.throttles[run_line_key(run)];
    ++throttle.held;
    throttle.holders.insert({run.created_ms, run.id, kRunTimer});
  } else if (run.state == RunState::kQueued) {
    enter_run_line(state, run);
  }
}

bool has_run_room(const State& state, const Run& run) {
  const auto found = state.throttles.find(run_line_key(run));
  return found == state.throttles.end() || found->second.held < run.definition().concurrency->limit;
}

void take_run_place(State& state, Run& run) {
  Throttle& throttle = state.throttles[run_line_key(run)];
  ++throttle.held;
  throttle.holders.insert({run.created_ms, run.id, kRunTimer});
  throttle.waiting.erase(run_rank(run));
  run.admitted = true;
}

void enter_run_line(State& state, const Run& run) {
  state.throttles[run_line_key(run)].waiting.insert(run_rank(run));
}

void leave_run_place(State& state, Run& run, std::vector<std::string>& freed) {
  if (run.concurrency_key.empty()) return;
  const std::string key = run_line_key(run);
  const auto found = state.throttles.find(key);
  if (found == state.throttles.end()) return;
  if (run.admitted) {
    --found->second.held;
    found->second.holders.erase({run.created_ms, run.id, kRunTimer});
  } else {
    found->second.waiting.erase(run_rank(run));
  }
  run.admitted = false;
  if (found->second.waiting.empty()) {
    forget_if_empty(state, key);
  } else {
    freed.push_back(key);
  }
}

const ReadyKey* oldest_holder(const State& state, const Run& run, std::uint32_t index) {
  const std::string key = index == kRunTimer ? run_line_key(run) : task_line_key(run, run.tasks[index]);
  const auto found = state.throttles.find(key);
  if (found == state.throttles.end() || found->second.holders.empty()) return nullptr;
  return &*found->second.holders.begin();
}

bool waits_at_full_key(const State& state, const Run& run, std::uint32_t index) {
  if (index == kRunTimer) return run.state == RunState::kQueued && !has_run_room(state, run);
  const Task& task = run.tasks[index];
  if (task.state != TaskState::kThrottled || (task.held & kConcurrencyBit) != 0) return false;
  const std::string key = task_line_key(run, task);
  const auto found = state.throttles.find(key);
  return found != state.throttles.end() && found->second.waiting.contains(ready_key(run, index)) &&
         !has_room(state, key, run, task);
}

}  // namespace ez::core
